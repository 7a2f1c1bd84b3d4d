// Decides whether a disk or link fault is still in effect.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { FaultAction } from '../../analysis/model/fault-result.ts';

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
