// How far a follower is behind the leader.
import { profileOf, reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { FollowerProgress } from '../../../engine/protocol/control/node-status.ts';
import type { ClusterView } from './cluster-view.ts';
import { leaderOf } from './leader.ts';

/**
 * The number of entries that the follower lacks, or null when that is unknown. A new leader knows nothing of a follower that
 * has not answered it yet, perhaps because it is dead. Then the follower's own last status counts.
 */
export function entriesBehind(view: Pick<ClusterView, 'nodes'>, follower: FollowerProgress): number | null {
  if (follower.matchIndex > 0) return follower.lagEntries;
  const node = view.nodes.find(({ process }) => process.nodeId === follower.id);
  const said = node?.status ?? node?.lastWords ?? null;
  const leader = leaderOf(view)?.status ?? null;
  if (said === null || leader === null) return follower.state === 'snapshot' ? follower.lagEntries : null;
  // Like `matchIndex`, this omits entries that await an fsync. Otherwise the lag would rise again with the first reply.
  const { lastIndex, lastIncludedIndex } = said.raft;
  const hasSyncedIndex = reports(said, 'log') && !profileOf(said).isPartial;
  const stored = hasSyncedIndex
    ? Math.min(lastIndex, Math.max(said.disk.syncedIndex, lastIncludedIndex))
    : lastIndex;
  // What it has beyond the leader's entries of its last term will be replaced.
  const nextTermAt = leader.raft.logTerms.find(([, term]) => term > said.raft.lastLogTerm)?.[0];
  const shared =
    said.raft.lastLogTerm === 0 ? stored : Math.min(stored, (nextTermAt ?? Number.POSITIVE_INFINITY) - 1);
  return Math.max(0, leader.raft.lastIndex - shared);
}
