// Decides whether Kill leader can start now.

import type { NodeId } from '../../engine/raft/types.ts';
import { isKill } from '../analysis/model/action.ts';
import type { ClusterView, FailoverSeries } from '../analysis/model/cluster-view.ts';
import { leaderOf } from '../analysis/model/leader.ts';
import { followedLeader } from '../analysis/model/membership.ts';
import { type Obstacle, quorumState } from '../analysis/model/quorum.ts';

export const ROUNDS_DEFAULT = 10;
export const ROUNDS_MAX = 50;

export function seriesOf({ experiment }: ClusterView): FailoverSeries | undefined {
  return experiment !== null && 'series' in experiment ? experiment.series : undefined;
}

/** Returns a node that the user has killed and not restarted. */
export function killedNode({ faultResult }: ClusterView): NodeId | undefined {
  return faultResult?.faults.find((fault) => isKill(fault) && fault.endedAt === null)?.nodeId;
}

/** Returns why a series cannot start or continue. One killed node is no obstacle, because the series restarts it. */
export function seriesRefusal(view: ClusterView): string | null {
  if (view.lesson !== null) return 'Failovers are not measured during a lesson. Close the lesson first.';
  const active = view.faultResult?.faults.filter(({ endedAt }) => endedAt === null) ?? [];
  const hasKilled = killedNode(view) !== undefined;
  if (active.length > (hasKilled ? 1 : 0) || view.nodes.some(({ process }) => process.damage))
    return 'Another fault is active and would distort the measurement. Choose Heal all first.';
  return hasKilled ? null : killLeaderRefusal(view);
}

/** Returns why Kill leader cannot show a failover now and what to do first, or null if it can. */
export function killLeaderRefusal(view: Pick<ClusterView, 'nodes'>): string | null {
  const leader = (leaderOf(view) ?? followedLeader(view))?.process;
  if (leader?.isElsewhere)
    return `n${leader.nodeId} is the leader, and Quorumlab did not start it. Kill its process yourself to watch the election.`;
  const { obstacle } = quorumState(view, leader === undefined ? [] : [leader.nodeId]);
  if (leader === undefined)
    return obstacle === null
      ? 'The cluster has no leader yet. Wait for the election.'
      : 'The cluster has no quorum. Heal the cluster first.';
  if (obstacle === null) return null;
  const step = stepAgainst(obstacle, view, leader.nodeId);
  return `The cluster would have no quorum without n${leader.nodeId}. Before you kill the leader, ${step}.`;
}

function stepAgainst(obstacle: Obstacle, { nodes }: Pick<ClusterView, 'nodes'>, leaderId: NodeId): string {
  if (obstacle.kind === 'links') return 'heal the network';
  const nodeId = obstacle.nodeIds.find((id) => id !== leaderId);
  if (nodeId === undefined) return 'add nodes until there are three voters';
  const node = nodes.find(({ process }) => process.nodeId === nodeId);
  if (obstacle.kind === 'disks')
    return node?.disk.length
      ? `remove the disk fault from n${nodeId}`
      : `wait until n${nodeId}'s disk accepts writes`;
  if (obstacle.kind === 'diverged') return `repair n${nodeId} with Heal all`;
  if (obstacle.kind === 'lostEntries') return `wait until n${nodeId} has repaired its log`;
  const { state, silentSince } = node?.process ?? {};
  if (state === 'starting') return `wait until n${nodeId} has started`;
  if (state === 'paused' || silentSince !== undefined) return `resume n${nodeId}`;
  return `${state === 'running' ? 'reconnect' : 'restart'} n${nodeId}`;
}
