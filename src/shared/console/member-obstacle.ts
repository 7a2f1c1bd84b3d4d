// Predicts why the leader would reject a membership change. [M3] [M5] [M8]

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { forecastRemoval, majorityOf } from '../../analysis/model/membership.ts';
import { isIdle, mayLackData, quorumState, reaches } from '../../analysis/model/quorum.ts';
import type { Mode } from '../mode.ts';

/** Names the moves that the leader of a sandbox needs before it accepts any change. */
export function prematureChange(view: ClusterView): string | null {
  const status = latestClaimant(view)?.status;
  if (status == null) return 'No leader can accept the change. Elect one first.';
  const { raft, nodeId } = status;
  if (raft.leadTransferee !== 0)
    return `n${nodeId} is transferring its leadership. Deliver the held messages first.`;
  if (raft.lastLogTerm !== raft.currentTerm || raft.commitIndex < (raft.logTerms.at(-1)?.[0] ?? 0))
    return `n${nodeId} has not committed an entry in term ${raft.currentTerm} yet. Write a value and settle first.`;
  if (raft.configurationIndex > raft.commitIndex || raft.configuration.votersOutgoing.length > 0)
    return 'Another membership change is in progress. Deliver the held messages first.';
  return null;
}

/** Without `removed` and `promoted`, the change adds a learner. */
export function memberObstacle(
  mode: Mode,
  view: ClusterView,
  removed?: NodeId,
  promoted?: NodeId,
): string | null {
  const isSandbox = mode.cluster === 'sandbox';
  const reason =
    (removed && !promoted ? forecastRemoval(view, removed).refusal : null) ??
    (isSandbox ? prematureChange(view) : null);
  if (reason !== null) return reason;
  const leader = latestClaimant(view);
  if (!leader?.status || (!isSandbox && quorumState(view).obstacle !== null))
    return 'The cluster cannot commit a membership change now. It needs a leader and a quorum.';
  const { configuration, progress, commitIndex } = leader.status.raft;
  const { voters, learners } = configuration;
  if (isSandbox && removed && ![...voters, ...learners].includes(removed))
    return `n${removed} is not a member.`;
  // The leader of a sandbox learns about a fault only from the messages that the user delivers.
  const isImpaired = (node: NodeView): boolean =>
    isSandbox
      ? Boolean(node.status?.alarms.some((alarm) => alarm !== 'noQuorum'))
      : isIdle(node, leader) || !reaches(leader, node);
  const unable = view.nodes
    .filter((node) => node.process.state !== 'running' || isImpaired(node))
    .map(({ process }) => process.nodeId);
  const isBehind =
    isSandbox && progress.some(({ id, matchIndex }) => id === promoted && matchIndex < commitIndex);
  if (promoted && (isBehind || unable.includes(promoted))) return `n${promoted} has not caught up.`;
  if (!promoted && !voters.some((id) => id === removed)) return null;
  const after = [...voters.filter((id) => id !== removed), ...(promoted ? [promoted] : [])];
  const hasMajorityWithout = (excluded: readonly NodeId[]): boolean =>
    after.filter((id) => !excluded.includes(id)).length >= majorityOf(after.length);
  if (!hasMajorityWithout(unable))
    return 'Too few healthy voters would remain for a quorum. Choose Heal all first.';
  if (hasMajorityWithout(view.nodes.filter(mayLackData).map(({ process }) => process.nodeId))) return null;
  return 'Too few voters with intact data would remain to start the cluster again. Choose Heal all first.';
}
