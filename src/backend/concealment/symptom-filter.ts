// Turns the items of the full recording into those that the window receives while a lesson hides a cause. It removes all
// actions, and reports each exit and silence as if no command were known.

import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action, ActionRequest } from '../../analysis/model/action.ts';
import type { ClusterItem, ClusterView } from '../../analysis/model/cluster-view.ts';
import { isDown } from '../../analysis/model/process-state.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { SilenceWatch } from '../../cluster/local/silence-watch.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { eventSymptoms, lessonSymptoms, processSymptoms, statusSymptoms, writeSymptoms } from './symptoms.ts';

export class SymptomFilter {
  readonly #emit: (item: ClusterItem) => void;
  readonly #shownLineCount: number;
  /** The last process that was emitted for each node. */
  readonly #processes = new Map<NodeId, ProcessView>();
  readonly #silences = new Map<NodeId, SilenceWatch>();
  #lastActionId: number;

  /** `view` is the first view that the window receives. */
  constructor(view: ClusterView, emit: (item: ClusterItem) => void) {
    this.#emit = emit;
    this.#shownLineCount = view.lesson?.lines.length ?? 0;
    this.#lastActionId = view.feed.findLast((item) => item.source === 'action')?.action.id ?? 0;
    for (const { process } of view.nodes) {
      this.#processes.set(process.nodeId, process);
      if (process.state === 'running') this.#silenceOf(process.nodeId).restart();
    }
  }

  /** A new type of item must be listed here, so that none reaches the window by default. */
  take(item: ClusterItem): void {
    switch (item.type) {
      case 'process':
        this.#takeProcess(item.process);
        break;
      case 'status':
        this.#emit({ ...item, status: statusSymptoms(item.status) });
        this.#endSilence(item.status.nodeId);
        break;
      case 'event': {
        const event = eventSymptoms(item.event);
        if (event !== null) this.#emit({ ...item, event });
        break;
      }
      case 'lesson':
        this.#emit({ ...item, lesson: item.lesson && lessonSymptoms(item.lesson, this.#shownLineCount) });
        break;
      case 'typedWrite':
        this.#emit({ ...item, write: writeSymptoms(item.write) });
        break;
      case 'sample':
      case 'workload':
      case 'keyTtl':
      case 'judgement':
      case 'operations':
      case 'watch':
      case 'firstRequest':
      case 'nodeGone':
        this.#emit(item);
        break;
      // The results are decided again from the symptoms.
      case 'failover':
      case 'faultResult':
      case 'outages':
      case 'dataLoss':
      // These describe commands or their effects.
      case 'clusterAction':
      case 'userAction':
      case 'experiment':
      case 'memberChange':
      case 'namedRequest':
      case 'step':
      case 'cuts':
      case 'call':
      case 'cluster':
      case 'view':
        break;
      default:
        item satisfies never;
    }
  }

  close(): void {
    for (const silence of this.#silences.values()) silence.stop();
  }

  #takeProcess(report: ProcessView): void {
    const { nodeId } = report;
    const shown = this.#processes.get(nodeId);
    const process = processSymptoms(report, shown);
    if (process.state !== 'running') this.#silenceOf(nodeId).stop();
    else if (shown?.silentSince !== undefined) process.silentSince = shown.silentSince;
    if (sameJson(process, shown)) return;
    const { exit } = process;
    const hasExited = shown !== undefined && !isDown({ process: shown }) && isDown({ process });
    if (hasExited && exit !== null)
      this.#showFault(process, { kind: 'exit', nodeIds: [nodeId], code: exit.code, signal: exit.signal });
    else this.#show(process);
  }

  #silenceOf(nodeId: NodeId): SilenceWatch {
    const silence =
      this.#silences.get(nodeId) ?? new SilenceWatch((since) => this.#beginSilence(nodeId, since));
    this.#silences.set(nodeId, silence);
    return silence;
  }

  #beginSilence(nodeId: NodeId, since: number): void {
    const shown = this.#processes.get(nodeId);
    if (shown === undefined) return;
    this.#showFault({ ...shown, silentSince: since }, { kind: 'silence', nodeIds: [nodeId], since });
  }

  #endSilence(nodeId: NodeId): void {
    const shown = this.#processes.get(nodeId);
    if (shown?.state !== 'running') return;
    this.#silenceOf(nodeId).restart();
    const { silentSince, ...process } = shown;
    if (silentSince !== undefined) this.#show(process);
  }

  /** The action begins first, so that its incident starts from the state before the fault. */
  #showFault(process: ProcessView, request: ActionRequest): void {
    const action: Action = {
      ...request,
      id: ++this.#lastActionId,
      at: wallClockMs(),
      outcome: 'running',
    };
    this.#emit({ type: 'clusterAction', action });
    this.#show(process);
    this.#emit({ type: 'clusterAction', action: { ...action, outcome: 'done' } });
  }

  #show(process: ProcessView): void {
    this.#processes.set(process.nodeId, process);
    this.#emit({ type: 'process', process });
  }
}
