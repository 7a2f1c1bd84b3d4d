// Converts the results of earlier releases. Those before 0.12.0 were recorded without a phase, and after the reports that they
// cover. It is part of upgrade.ts.
import type { LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { KillPointReport } from '../../../engine/protocol/control/kill-point.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { conclude, type Measurements } from '../incident/conclusion.ts';
import type { ClusterItem, ClusterView } from '../model/cluster-view.ts';
import {
  electionsOf,
  type FaultResult,
  type InjectedFault,
  type WonElection,
} from '../model/fault-result.ts';
import { leaderOf } from '../model/leader.ts';
import { sameJson } from '../reducer/reduce.ts';

type Nodes = () => ClusterView['nodes'];

type OldFault = InjectedFault & {
  observed?: 'silence' | { code: number | null; signal: string | null };
  killPoint?: KillPointReport;
};

/** Until 0.13.0, a result had its own kinds of faults: an observed fault was a kill or a pause, and a link fault had one link. */
export function upgradeFault({ observed, killPoint, ...fault }: OldFault): InjectedFault {
  if (killPoint) return { ...fault, kind: 'killAt', point: killPoint.point, index: killPoint.index };
  if (observed === 'silence') return { ...fault, kind: 'silence' };
  if (observed) return { ...fault, ...observed, kind: 'exit' };
  if (fault.kind !== 'link' || !('fault' in fault)) return fault;
  const { fault: link, ...rest } = fault;
  return { ...rest, links: [{ nodeId: fault.nodeId, fault: link as LinkFault }] };
}

export class OldResults {
  /** The last result as it was recorded. Null if it has a phase. */
  #measured: Measurements | null = null;
  #shown: FaultResult | undefined;
  /** The last win that each node has reported. */
  readonly #wins = new Map<NodeId, WonElection>();

  /** Returns the item or its replacement, followed by the result if the item has changed that. */
  take(item: ClusterItem, at: number, nodes: Nodes): ClusterItem[] {
    if (item.type === 'cluster') this.#measured = null;
    if (item.type === 'faultResult') {
      const { faultResult } = item;
      this.#measured = faultResult?.phase === undefined ? faultResult : null;
      if (this.#measured === null) return [item];
      this.#shown = this.#conclude(this.#measured, at, nodes());
      return [{ type: 'faultResult', faultResult: this.#shown }];
    }
    const event = item.type === 'event' ? item.event.event : undefined;
    if (item.type === 'event' && event?.type === 'roleChanged' && event.to === 'leader') {
      const winner = item.event.nodeId;
      this.#wins.set(winner, { winner, term: event.term, at: item.event.at });
    }
    const changesNode = item.type === 'status' || item.type === 'process' || event?.type === 'roleChanged';
    if (this.#measured?.endedAt !== null || !changesNode) return [item];
    const faultResult = this.#conclude(this.#measured, at, nodes());
    if (sameJson(faultResult, this.#shown)) return [item];
    this.#shown = faultResult;
    return [item, { type: 'faultResult', faultResult }];
  }

  /** Adds the election of the current leader, which the recorded result can lack until the next acknowledged write. */
  #conclude(measured: Measurements, at: number, nodes: ClusterView['nodes']): FaultResult {
    const leader = leaderOf({ nodes })?.status;
    if (!leader || measured.endedAt !== null) return conclude(measured, { at, nodes });
    const { nodeId } = leader;
    const term = leader.raft.currentTerm;
    const win = this.#wins.get(nodeId);
    const wonAt = win?.term === term ? win.at : undefined;
    // A leader's status can precede the report of its win.
    const isNew = wonAt === undefined ? term > (measured.setup?.term ?? term) : wonAt >= measured.startedAt;
    const isMissing = isNew && electionsOf(measured).every((election) => election.term < term);
    const missing = isMissing ? [{ kind: 'leaderElected', nodeId, term, at: wonAt ?? at } as const] : [];
    return conclude({ ...measured, observations: [...measured.observations, ...missing] }, { at, nodes });
  }
}
