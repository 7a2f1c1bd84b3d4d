// Kills and freezes nodes without the app's knowledge, and checks property 15.
import { sleep } from '../../../engine/client/timer.ts';
import { assess } from '../../../src/analysis/model/assessment.ts';
import { quorumState } from '../../../src/analysis/model/quorum.ts';
import type { NodeProcess } from '../../../src/cluster/local/node-launcher.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import type { HeadlessWindow } from './headless-window.ts';

export type OutsideFault = 'kill' | 'freeze';

const KINDS = { kill: 'exit', freeze: 'silence' };
/** The time within which the window must show each fault. */
const NOTICE_MS = { kill: 300, freeze: 4000 };
/** A fault is dated to the node's last report, which can be this much older. */
const REPORT_MS = 600;

export class OutsideFaults {
  readonly #processes = new Map<number, NodeProcess>();
  readonly #faults: { fault: OutsideFault; nodeId: number; at: number }[] = [];

  /** Call this when a node starts. */
  add(nodeId: number, process: NodeProcess): NodeProcess {
    this.#processes.set(nodeId, process);
    return process;
  }

  /** The nodes must be running and reporting. Resolves when the window must have noticed the fault. */
  async strike(window: HeadlessWindow, fault: OutsideFault, nodeIds: readonly number[]): Promise<void> {
    const at = wallClockMs();
    for (const nodeId of nodeIds) {
      this.#faults.push({ fault, nodeId, at });
      const process = this.#processes.get(nodeId);
      if (fault === 'kill') process?.kill();
      else await process?.pause(async () => {});
    }
    window.transcript.push(`${performance.now()} ms: ${fault} ${nodeIds} from outside`);
    await sleep(NOTICE_MS[fault]);
    const { view } = window;
    for (const nodeId of nodeIds) {
      const isUnresponsive = assess(view).problems.some(
        (problem) => problem.kind === 'unresponsive' && problem.nodeId === nodeId,
      );
      window.assert(15, fault === 'kill' || isUnresponsive, `n${nodeId} is frozen, but not unresponsive`);
      const isReported = view.faultResult?.faults.some(
        (each) =>
          each.nodeId === nodeId && each.kind === KINDS[fault] && each.at >= at - REPORT_MS && !each.endedAt,
      );
      window.assert(15, isReported === true, `no incident reports the ${fault} of n${nodeId}`);
    }
    const hasQuorum = quorumState(view).obstacle === null;
    window.assert(15, !hasQuorum || nodeIds.length < view.nodes.length / 2, 'a lost majority has a quorum');
  }

  /** Continues frozen nodes. The result must outlast the recovery. */
  async thaw(window: HeadlessWindow, nodeIds: readonly number[]): Promise<void> {
    for (const nodeId of nodeIds) this.#processes.get(nodeId)?.resume();
    await sleep(NOTICE_MS.freeze);
    const isSilent = window.view.nodes.some(
      ({ process }) => nodeIds.includes(process.nodeId) && process.silentSince !== undefined,
    );
    window.assert(15, !isSilent, 'a node that continues is still unresponsive');
    window.assert(15, stripOf(window.view).kind === 'fault', 'the freeze left no result');
  }

  /** No command and no injected fault may count as an outside fault. */
  check(window: HeadlessWindow): void {
    for (const { nodeId, kind, at } of window.view.faultResult?.faults ?? []) {
      if (!Object.values(KINDS).includes(kind)) continue;
      const isReal = this.#faults.some(
        (each) => KINDS[each.fault] === kind && each.nodeId === nodeId && Math.abs(each.at - at) <= REPORT_MS,
      );
      window.assert(15, isReal, `n${nodeId} is falsely reported: ${kind}`);
    }
  }
}
