// The state of a node's replication links, for INFO and ROLE.
import type { FollowerProgress, NodeStatus } from '../../protocol/control/node-status.ts';
import type { NodeId } from '../../raft/types.ts';

function isConnected({ links }: NodeStatus, id: NodeId): boolean {
  return links.some(({ peer, connected }) => peer === id && connected);
}

/** Returns the followers that are connected to this leader and have responded within the last election timeout. */
export function connectedFollowers(status: NodeStatus): FollowerProgress[] {
  return status.raft.progress.filter(({ id, recentActive }) => recentActive && isConnected(status, id));
}

/** Returns whether this follower is connected to a leader and has heard from it within `silenceMsMax`. */
export function isLeaderLinkUp(status: NodeStatus, silenceMsMax: number): boolean {
  const { leaderId, electionElapsedMs } = status.raft;
  return isConnected(status, leaderId) && electionElapsedMs <= silenceMsMax;
}
