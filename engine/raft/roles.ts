// The transitions between roles and what each one resets: Raft paper figure 4, with pre-candidates before candidates
// (thesis §9.6). When a node changes its role is decided in elections.ts.
import type { Core } from './core.ts';
import { failReads } from './reads.ts';
import { LeaderState } from './state/figure-2.ts';
import type { Message, NodeId, Role, TransitionReason } from './types.ts';

/**
 * Applies the term of a message. A later term clears the vote and makes this node a follower of `leaderId`. The rule for
 * the vote is consulted for every term, because a sandbox can edit it. [E1] [E3]
 */
export function adoptTerm(
  core: Core,
  { term, type }: Message,
  leaderId: NodeId,
  why: TransitionReason,
): void {
  if (core.options.safetyRules.clearsVote(term, core.persistent.currentTerm, type)) {
    core.persistent.votedFor = 0;
    core.disk.hardStateDirty = true;
  }
  if (term <= core.persistent.currentTerm) return;
  // If this leader was handing over, a later term means that the successor has campaigned.
  endTransfer(core, true);
  core.persistent.currentTerm = term;
  core.disk.hardStateDirty = true;
  // The old leader will not reply. Only the log shows whether it accepted the forwarded entries.
  core.forwarding.pending = null;
  becomeFollower(core, leaderId, why);
}

/** Becomes a follower in the current term. `leaderId` is 0 if unknown. */
export function becomeFollower(core: Core, leaderId: NodeId, why: TransitionReason): void {
  const term = core.persistent.currentTerm;
  endTransfer(core, false);
  const wasFollowing = core.role === 'follower';
  leaveRole(core);
  core.resetElectionTimer();
  changeRole(core, 'follower', leaderId, why);
  if (wasFollowing && leaderId !== 0) core.emit({ type: 'leaderChanged', term, leaderId, rule: 'E4' });
}

/** Becomes a pre-candidate without changing the term or vote. [E6] */
export function becomePreCandidate(core: Core, why: TransitionReason): void {
  leaveRole(core);
  core.resetElectionTimer();
  core.transfer.isSuccessor = false;
  changeRole(core, 'preCandidate', 0, why);
}

/** Increments the term and votes for this node. Both are durable before any message reports them. [E1] [E3] */
export function becomeCandidate(core: Core, isTransfer: boolean, why: TransitionReason): void {
  leaveRole(core);
  core.persistent.currentTerm += 1;
  core.persistent.votedFor = core.id;
  core.disk.hardStateDirty = true;
  core.forwarding.pending = null;
  core.resetElectionTimer();
  core.transfer.isSuccessor = isTransfer;
  changeRole(core, 'candidate', 0, why);
}

/** Becomes the leader of `currentTerm`. [E4] */
export function becomeLeader(core: Core): void {
  if (core.role !== 'candidate') core.violate(`a ${core.role} cannot become leader`);
  const votes = [...core.election.votes].filter(([, granted]) => granted).map(([id]) => id);
  leaveRole(core);
  core.resetElectionTimer();
  core.heartbeats.elapsedTicks = 0;
  for (const id of core.peers()) core.leader.progress.set(id, core.newProgress(id));
  core.membership.catchUpIndex = core.log.lastIndex;
  core.membership.catchUpIndexNext = core.log.lastIndex;
  core.lease.begin();
  changeRole(core, 'leader', core.id, { cause: { code: 'electionWon', votes }, rule: 'E4' });
  core.emit({
    ...{ type: 'leaderElected', term: core.persistent.currentTerm, leaderId: core.id, votes, rule: 'E4' },
    firstIndex: core.log.lastIndex + 1,
  });
}

/** Leader: ends the leadership transfer. `completed` is true if the successor has campaigned. */
export function endTransfer(core: Core, completed: boolean): void {
  if (core.transfer.target === 0) return;
  const target = core.transfer.target;
  const progress = core.leader.progress.get(target);
  if (progress !== undefined && !completed) progress.refusedAtTick = core.tickCount;
  core.transfer.target = 0;
  core.transfer.elapsedTicks = 0;
  core.emit({ type: 'transferEnded', term: core.persistent.currentTerm, target, completed, rule: 'E10' });
}

/** Drops everything that belongs to the old role. */
function leaveRole(core: Core): void {
  core.election.votes = new Map();
  core.leader = new LeaderState();
  core.membership.dismissAtTick = 0;
  core.lease.end();
  // The host would send the snapshot in the current term, which this node may not lead. [E4]
  core.outbox.snapshotsWanted = [];
  failReads(core);
}

function changeRole(core: Core, to: Role, leaderId: NodeId, why: TransitionReason): void {
  const from = core.role;
  core.role = to;
  core.leaderId = leaderId;
  if (leaderId !== 0) core.election.votesWithoutLeader = 0;
  if (from === to) return;
  core.emit({ type: 'roleChanged', term: core.persistent.currentTerm, from, to, leaderId, ...why });
}
