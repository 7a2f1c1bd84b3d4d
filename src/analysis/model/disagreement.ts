// Whether a node sees another leader than the cluster has.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from './cluster-view.ts';
import { leaderOf } from './leader.ts';
import { followedLeader } from './membership.ts';

/**
 * The leader that a node believes in, when that is not the cluster's: its own id when it wrongly thinks that it leads, 0 when it
 * knows none. Null when it agrees, campaigns, or does not answer.
 */
export function otherLeaderOf(
  view: Pick<ClusterView, 'nodes'>,
  { process, status }: NodeView,
): NodeId | null {
  const leader = leaderOf(view) ?? followedLeader(view);
  if (leader === null || status === null || process.state !== 'running') return null;
  const { role, leaderId } = status.raft;
  if (role === 'candidate' || role === 'preCandidate') return null;
  const believed = role === 'leader' ? process.nodeId : leaderId;
  return believed === leader.process.nodeId ? null : believed;
}
