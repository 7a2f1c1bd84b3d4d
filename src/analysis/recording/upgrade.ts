// Converts what earlier releases recorded to the current form. No other module knows the earlier forms. A field that an
// earlier release did not record, and that cannot be derived, stays optional in the model.
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem, ClusterView, FeedItem, NodeView, RateSample } from '../model/cluster-view.ts';
import { exitCause } from '../model/exit-cause.ts';
import { foreignStatus } from '../model/external-nodes.ts';
import type { FaultResult } from '../model/fault-result.ts';
import { isKeyTtl } from '../model/key-ttl.ts';
import type { LessonView } from '../model/lesson-view.ts';
import { isDown } from '../model/process-state.ts';
import { type TapeLine, withChanges } from '../model/recording-line.ts';
import { type AnswerResult, gradeChoice } from '../model/work-summary.ts';
import { withOutageLengths } from '../reducer/failover-outages.ts';
import { initialView } from '../reducer/reduce.ts';
import { departureOf, withAccount } from '../timeline/fault-account.ts';
import { OldActions, type OldPartition, withInferredActions } from './old-actions.ts';
import { FailoverIncidents } from './old-failovers.ts';
import { addCause } from './old-reasons.ts';
import { OldResults, upgradeFault } from './old-results.ts';
import { changedSilences } from './old-silences.ts';
import type { Fields } from './row-object.ts';
import { isTypedWrite } from './typed-write-shape.ts';

type OldDamage = { nodeId: NodeId; index: number; state: 'undetected' | 'repairing' };
type OldResult = FaultResult & { needsWrites?: boolean; damage?: readonly OldDamage[] };

const EMPTY = initialView({ clusterId: '', at: 0, processes: [] });
/** Supplies the metrics that an earlier release did not sample. */
const EMPTY_SAMPLE: RateSample = {
  at: 0,
  intervalMs: 0,
  writesPerSecond: 0,
  readsPerSecond: 0,
  writeP50Ms: 0,
  writeP99Ms: 0,
  lag: [],
  sync: [],
};

/** Upgrades the event and the frame of a line in place. Throws if the frame is not a cluster view. */
export function upgradeLine(line: Fields): void {
  addCause(line.event);
  if (line.frame === undefined) return;
  const view = { ...EMPTY, ...(line.frame as ClusterView) };
  for (const item of Array.isArray(view.feed) ? view.feed : []) addCause(item?.event);
  view.nodes = view.nodes.map((node) => {
    const complete = (status: NodeStatus | null): NodeStatus | null =>
      status ? withChanges(foreignStatus(status.nodeId, node.process, []), status) : null;
    return { ...node, status: complete(node.status), lastWords: complete(node.lastWords) };
  });
  view.samples = view.samples.map((sample) => ({ ...EMPTY_SAMPLE, ...sample }));
  if (view.faultResult) view.faultResult = upgradeResult(view.faultResult);
  if (Array.isArray(view.results))
    view.results = view.results.map((result) => ({ ...result, faults: result.faults.map(upgradeFault) }));
  view.lesson &&= withSummary(view.lesson);
  if (!isKeyTtl(view.keyTtl)) delete view.keyTtl;
  if (view.writes !== undefined)
    view.writes = Array.isArray(view.writes) ? view.writes.filter(isTypedWrite) : [];
  if (view.faults === undefined) Object.assign(view, accountOf(view));
  Object.assign(view, withInferredActions(view));
  line.frame = { ...view, ...withOutageLengths(view) };
}

/** A frame once had only the nodes' reports of faults. */
function accountOf({ feed: reports, nodes }: ClusterView): Pick<ClusterView, 'faults' | 'feed'> {
  const actions = new OldActions();
  const feed = reports.map((item) => actions.takeFeedItem(item));
  const { faults } = withAccount(feed);
  if (faults.length === 0) return { feed };
  const lasts = new Map(feed.flatMap((item) => (item.source === 'process' ? [[item.nodeId, item.at]] : [])));
  const departures = [...lasts]
    .filter(([nodeId]) => !nodes.some(({ process }) => process.nodeId === nodeId))
    .flatMap(([nodeId, at]) => departureOf(faults, nodeId, at))
    .map((item, position): FeedItem => ({ ...item, id: (feed.at(-1)?.id ?? 0) + position + 1 }));
  return withAccount([...feed, ...departures]);
}

/** The answers of a finished lesson were once listed only in its transcript. */
function withSummary(lesson: LessonView): LessonView {
  if (!lesson.ended || lesson.summary !== undefined) return lesson;
  const answers = lesson.lines
    .filter((line) => line.kind === 'question')
    .map(({ ask, options, chosen, answer }, step): AnswerResult => {
      const correct = answer?.option ?? null;
      return { step, ask, options, chosen, correct, result: gradeChoice(chosen, correct) };
    });
  // A run without a reader has no answers to grade.
  return answers.some(({ chosen }) => chosen !== null)
    ? { ...lesson, summary: { answers, goals: [] } }
    : lesson;
}

function upgradeResult(result: OldResult): OldResult {
  // Before each fault had a trigger, the incident only stated that one of them waited for a write.
  const awaitsWrite = result.needsWrites && !result.faults.some(({ awaits }) => awaits);
  return {
    ...result,
    faults: result.faults
      .map(upgradeFault)
      .map((fault) =>
        awaitsWrite && fault.kind === 'disk' && fault.endedAt === null
          ? { ...fault, awaits: 'write' }
          : fault,
      ),
    // A lost data directory had the cause `unusableData`.
    observations: result.observations.map((each) =>
      each.kind === 'exited' && each.cause === 'unusableData' ? { ...each, cause: exitCause(each) } : each,
    ),
  };
}

/** Upgrades the items of one recording, in order. Damage was once listed in the incident instead of its node's process. */
export class ItemUpgrade {
  /** As recorded. */
  readonly #processes = new Map<NodeId, ProcessView>();
  readonly #statuses = new Map<NodeId, NodeStatus>();
  readonly #failovers = new FailoverIncidents();
  readonly #results = new OldResults();
  readonly #actions = new OldActions();
  #damage: readonly OldDamage[] = [];

  /** Returns the items that complete the frame. */
  continueFrom(frame: ClusterView): ClusterItem[] {
    this.#actions.continueFrom(frame);
    for (const { process, status } of frame.nodes) {
      // An old frame lacks the silence that has been inferred.
      if (this.#processes.get(process.nodeId)?.silentSince === undefined)
        this.#processes.set(process.nodeId, process);
      if (status !== null) this.#statuses.set(process.nodeId, status);
    }
    const { faultResult, at } = frame;
    const old: ClusterItem[] =
      faultResult && !faultResult.phase ? [{ type: 'faultResult', faultResult }] : [];
    return this.#conclude(
      [...this.#moveDamage(faultResult), ...old, ...this.#failovers.continueFrom(frame)],
      at,
    );
  }

  /** Reads the lines that no longer have an item. */
  takeLine({ partitionBegun }: TapeLine & { partitionBegun?: OldPartition }): void {
    if (Array.isArray(partitionBegun?.groups)) this.#actions.beginPartition(partitionBegun);
  }

  /** `at` is the time of the item's line. */
  take(item: ClusterItem, at: number): ClusterItem[] {
    const upgraded = this.#upgrade(item).flatMap((each) => this.#actions.take(each, at));
    return this.#conclude([...upgraded, ...this.#failovers.take(item, at)], at);
  }

  #conclude(items: readonly ClusterItem[], at: number): ClusterItem[] {
    const nodes = (): NodeView[] =>
      [...this.#processes.values()].map((process) => {
        const last = this.#statuses.get(process.nodeId);
        const status = last?.process.pid === process.pid && !isDown({ process }) ? last : null;
        const { disk = [], links = process.links ?? [] } = status?.faults ?? {};
        return { process, status, lastWords: status ? null : (last ?? null), disk, links, recovery: [] };
      });
    return items.flatMap((item) => this.#results.take(item, at, nodes));
  }

  #upgrade(item: ClusterItem): ClusterItem[] {
    if (item.type === 'cluster') this.#damage = [];
    if (item.type === 'nodeGone') this.#processes.delete(item.nodeId);
    if (item.type === 'event') this.#followRole(item.event);
    if (item.type === 'process') {
      this.#processes.set(item.process.nodeId, item.process);
      return [this.#withDamage(item.process)];
    }
    if (item.type === 'status') {
      this.#statuses.set(item.status.nodeId, item.status);
      const changed = changedSilences(item.status, this.#statuses, this.#processes.values());
      return [item, ...changed.flatMap((process) => this.#upgrade({ type: 'process', process }))];
    }
    if (item.type === 'sample') return [{ ...item, sample: { ...EMPTY_SAMPLE, ...item.sample } }];
    if (item.type === 'lesson') return [{ ...item, lesson: item.lesson && withSummary(item.lesson) }];
    if (item.type !== 'faultResult') return [item];
    const faultResult = item.faultResult && upgradeResult(item.faultResult);
    return [{ ...item, faultResult }, ...this.#moveDamage(faultResult)];
  }

  /** The view shows a change of role before the node's next status. */
  #followRole({ nodeId, event }: NodeEvent): void {
    const status = this.#statuses.get(nodeId);
    if (status === undefined || event.type !== 'roleChanged' || event.term < status.raft.currentTerm) return;
    const { to: role, term: currentTerm, leaderId } = event;
    this.#statuses.set(nodeId, { ...status, raft: { ...status.raft, role, currentTerm, leaderId } });
  }

  #moveDamage(result: OldResult | null | undefined): ClusterItem[] {
    const before = this.#damage;
    this.#damage = result?.damage?.filter(({ nodeId }) => !this.#processes.get(nodeId)?.damage) ?? [];
    const changed = new Set(
      [...before, ...this.#damage].flatMap(({ nodeId }) => this.#processes.get(nodeId) ?? []),
    );
    return [...changed].map((process) => this.#withDamage(process));
  }

  #withDamage(process: ProcessView): ClusterItem {
    const entry = this.#damage.find(({ nodeId }) => nodeId === process.nodeId);
    if (entry === undefined) return { type: 'process', process };
    const damage = {
      cause: 'corruption',
      isDetected: entry.state === 'repairing',
      index: entry.index,
    } as const;
    return { type: 'process', process: { damage, ...process } };
  }
}
