// Handing leadership over: the successor catches up, then is told to campaign at once. Raft thesis §3.10.
import type { Core } from './core.ts';
import { startElection } from './elections.ts';
import type { Progress } from './progress.ts';
import { voteResult } from './quorum.ts';
import { replicationPolicy } from './replication-policy.ts';
import { becomeFollower, endTransfer } from './roles.ts';
import type { NodeId } from './types.ts';

export type TransferRefusal = 'notLeader' | 'notVoter' | 'alreadyLeader';

/**
 * Leader: transfers leadership to `target` or, if 0, to the active voter with the longest log. Proposals are rejected
 * meanwhile. [E10]
 */
export function transferLeadership(core: Core, target: NodeId): TransferRefusal | null {
  if (core.role !== 'leader') return 'notLeader';
  if (target === core.id) return 'alreadyLeader';
  const successor = target === 0 ? bestSuccessor(core) : target;
  if (successor === 0) {
    becomeFollower(core, 0, {
      cause: { code: 'noSuccessor' },
      rule: 'E10',
    });
    return null;
  }
  // `voters` only: one in `votersOutgoing` is being removed and would have to hand over again.
  if (!core.configuration.voters.includes(successor)) return 'notVoter';
  // Asking again for the same successor must not restart the time limit, or the transfer might never end.
  if (core.transfer.target === successor) return null;
  endTransfer(core, false);
  core.transfer.target = successor;
  // The successor may campaign at any time from now on, and followers vote for it whatever they promised. [R6]
  core.lease.forfeit();
  core.transfer.elapsedTicks = 0;
  core.emit({ type: 'transferStarted', term: core.persistent.currentTerm, target: successor, rule: 'E10' });
  continueTransfer(core, successor);
  return null;
}

/** Returns the active voter with the longest log, preferring the most likely to win, or 0 if there is none. */
export function bestSuccessor(core: Core): NodeId {
  let best: Progress | null = null;
  for (const progress of core.leader.progress.values()) {
    if (!core.configuration.voters.includes(progress.id) || progress.state === 'snapshot') continue;
    if (!core.isActive(progress.id)) continue;
    if (best === null || isBetter(progress, best)) best = progress;
  }
  return best?.id ?? 0;
}

function isBetter(one: Progress, other: Progress): boolean {
  // A few entries are sent sooner than a backlog is applied. [E15]
  const unburdened = one.hasBacklog ? other : one;
  if (one.hasBacklog !== other.hasBacklog && unburdened.state === 'replicate') return unburdened === one;
  if (one.matchIndex !== other.matchIndex) return one.matchIndex > other.matchIndex;
  // One that was asked and did not take over may be unable to: its disk is full too, say. [E13]
  if (one.refusedAtTick !== other.refusedAtTick) return one.refusedAtTick < other.refusedAtTick;
  return one.heardAtTick > other.heardAtTick;
}

/**
 * Leader: returns whether a majority has durable entries that this node's slow disk has not written. With fewer, a
 * successor would still depend on this disk. Followers with stalled disks do not count. With `isOneEnough`, the best
 * successor suffices, since it may reach nodes that this one cannot. [W11]
 */
export function isOvertaken(core: Core, isOneEnough: boolean): boolean {
  const isAhead = (id: NodeId) => {
    const progress = core.leader.progress.get(id);
    if (progress === undefined || !core.isActive(id) || progress.matchIndex <= core.log.stableIndex)
      return false;
    const isLevel = progress.matchIndex === core.log.lastIndex;
    return isLevel || core.tickCount - progress.matchedAtTick < core.options.electionTimeoutTicks[1];
  };
  return isOneEnough ? isAhead(bestSuccessor(core)) : voteResult(core.configuration, isAhead) === 'won';
}

/** Leader: asks the successor to campaign once it has the whole log. */
export function continueTransfer(core: Core, from: NodeId): void {
  if (core.role !== 'leader' || core.transfer.target !== from) return;
  const progress = core.leader.progress.get(from);
  if (progress === undefined) return;
  if (progress.matchIndex === core.log.lastIndex) core.send({ type: 'TimeoutNow', to: from });
  else replicationPolicy(core).sendEntries(core, progress);
}

/** Leader: aborts the transfer if it has not completed within an election timeout. [E10] */
export function tickTransfer(core: Core): void {
  if (core.transfer.target === 0) return;
  core.transfer.elapsedTicks += 1;
  if (core.transfer.elapsedTicks < core.options.electionTimeoutTicks[1]) return;
  endTransfer(core, false);
}

/** Follower: starts an election without a pre-vote, at the leader's request. [E10] */
export function handleTimeoutNow(core: Core): void {
  if (core.role !== 'follower' || core.divergence.isFenced) return;
  startElection(core, true, { cause: { code: 'leadershipTransferred' }, rule: 'E10' });
}
