// Decides when a fault has begun, and whether it is still in effect.
import type { ProcessState, ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { FaultAction, InjectedFault } from '../../analysis/model/fault-result.ts';

/** An incident follows an unresponsive node as it follows a paused one. */
export function effectiveState({ state, silentSince }: ProcessView): ProcessState {
  return silentSince === undefined ? state : 'paused';
}

/** An observed fault is noticed late, so it is dated to the node's last report. */
export function startOf({ nodeId, observed }: FaultAction, view: ClusterView, now: number): number {
  const node = view.nodes.find(({ process }) => process.nodeId === nodeId);
  if (observed === undefined || !node?.status || effectiveState(node.process) !== 'running') return now;
  return Math.min(now, Math.max(node.status.at, node.process.at));
}

/** Returns the time for which leaders may have been silent before the stopwatch began to measure their failovers. */
export function unnoticedMs(faults: readonly InjectedFault[], { failovers }: ClusterView): number {
  return faults
    .filter(({ observed, wasLeader }) => observed === 'silence' && wasLeader)
    .reduce((totalMs, { nodeId, at, endedAt }) => {
      const gap = failovers.find((each) => each.fromLeader === nodeId && each.lastAcknowledgedAt > at);
      return (
        totalMs + (gap && gap.lastAcknowledgedAt < (endedAt ?? Infinity) ? gap.lastAcknowledgedAt - at : 0)
      );
    }, 0);
}

/** A disk or link fault replaces an active one with the same ID on the same node. */
export function isReplaced(old: FaultAction, next: FaultAction): boolean {
  return old.nodeId === next.nodeId && 'fault' in old && 'fault' in next && old.fault.id === next.fault.id;
}

export function isListedIn(
  view: Pick<ClusterView, 'nodes'>,
  action: Extract<FaultAction, { kind: 'disk' | 'link' | 'partition' }>,
): boolean {
  if (action.kind !== 'partition') {
    const node = view.nodes.find(({ process }) => process.nodeId === action.nodeId);
    return (
      (action.kind === 'disk' ? node?.disk : node?.links)?.some(({ id }) => id === action.fault.id) ?? false
    );
  }
  const sideOf = (nodeId: NodeId): number => action.groups.findIndex((group) => group.includes(nodeId));
  const crosses = (from: number, to: number): boolean => from !== to && from !== -1 && to !== -1;
  return view.nodes.some(({ process, links }) =>
    links.some(({ peer, effect }) => effect.kind === 'cut' && crosses(sideOf(process.nodeId), sideOf(peer))),
  );
}
