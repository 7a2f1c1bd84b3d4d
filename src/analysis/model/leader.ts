// Who leads, judged from what running nodes said about themselves. Never from what others say about them.
import type { ClusterView, NodeView } from './cluster-view.ts';
import { isUnresponsive } from './process-state.ts';

/** Returns the current leader: the latest claimant, unless it is unresponsive or a majority of its voters is in a later term. */
export function leaderOf(view: Pick<ClusterView, 'nodes'>): NodeView | null {
  const claimant = latestClaimant(view);
  if (!claimant?.status || isUnresponsive(claimant)) return null;
  const { configuration, currentTerm } = claimant.status.raft;
  const voters =
    configuration.voters.length > 0 ? configuration.voters : view.nodes.map(({ process }) => process.nodeId);
  const ahead = view.nodes
    .filter(({ process }) => process.state === 'running' && voters.includes(process.nodeId))
    .filter(({ status }) => (status?.raft.currentTerm ?? 0) > currentTerm);
  return ahead.length > voters.length / 2 ? null : claimant;
}

/** Returns the running node in the leader role with the highest term. Commands and lessons address it even if it is stale. */
export function latestClaimant(view: Pick<ClusterView, 'nodes'>): NodeView | null {
  let leader: NodeView | null = null;
  for (const node of view.nodes) {
    if (node.process.state !== 'running' || node.status?.raft.role !== 'leader') continue;
    const term = leader?.status?.raft.currentTerm ?? -1;
    if (node.status.raft.currentTerm > term) leader = node;
  }
  return leader;
}
