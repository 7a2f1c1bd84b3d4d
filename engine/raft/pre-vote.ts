// Pre-vote: a node increments its term only after a majority has indicated that it would vote for it. Thesis §9.6.
// elections.ts starts the round.
import { hasLiveLeader } from './check-quorum.ts';
import type { Core } from './core.ts';
import { recordVote, requestVote } from './elections.ts';
import { isPromised } from './lease.ts';
import { emitVote, refuseIneligible, refuseOutdatedLog } from './request-vote.ts';
import { becomeFollower } from './roles.ts';
import type { NodeId, PreVote, PreVoteResponse, TransitionReason } from './types.ts';

/** Responds to a pre-vote without changing `currentTerm` or `votedFor`. [E6] */
export function handlePreVote(core: Core, message: PreVote): void {
  const refusal =
    refuseStaleTerm(core, message) ??
    refuseIneligible(core, message.from) ??
    refuseWhileLed(core, message.from) ??
    refuseOutdatedLog(core, message);
  const voteGranted = refusal === null;
  const why = refusal ?? { cause: { code: 'preVoteGranted' }, rule: 'E6' };
  emitVote(
    core,
    message,
    voteGranted,
    core.options.explainVote(why, message, core.persistent.votedFor, core.log),
  );
  if (voteGranted && core.options.extensions.preVoteTieBreak) yieldTo(core, message);
  const term = voteGranted ? message.term : core.persistent.currentTerm;
  core.send({ type: 'PreVoteResponse', to: message.from, term, voteGranted });
  if (!voteGranted) askAgain(core, message.from);
}

function refuseStaleTerm(core: Core, { term }: PreVote): TransitionReason | null {
  return term <= core.persistent.currentTerm ? { cause: { code: 'staleTerm', term }, rule: 'E6' } : null;
}

function refuseWhileLed(core: Core, candidate: NodeId): TransitionReason | null {
  if (isPromised(core, candidate)) return { cause: { code: 'leaseActive' }, rule: 'R6' };
  if (!hasLiveLeader(core)) return null;
  if (core.role === 'leader') return { cause: { code: 'stillLeader' }, rule: 'E7' };
  return { cause: { code: 'leaderActive', leaderId: core.leaderId }, rule: 'E7' };
}

/** Repeats the request to the voters that rejected it, if a retry is due. [E9] */
export function tickPreVoteRetry(core: Core): void {
  if (!core.preVoteRetry.takeDue(core.tickCount)) return;
  for (const peer of core.voterPeers()) askAgain(core, peer);
}

/** Repeats the request to a voter that rejected it, because the voter may have lost the leader since then. [E9] */
function askAgain(core: Core, peer: NodeId): void {
  if (core.role !== 'preCandidate' || core.election.votes.get(peer) !== false) return;
  core.election.votes.delete(peer);
  requestVote(core, peer);
}

/**
 * Two nodes that ask for pre-votes at the same time would split the vote. The one with the more up-to-date log goes on, or that
 * with the smaller id if the logs are level; the other becomes a follower again. [E12]
 */
function yieldTo(core: Core, message: PreVote): void {
  if (core.role !== 'preCandidate') return;
  const isLevel = message.lastLogIndex === core.log.lastIndex && message.lastLogTerm === core.log.lastTerm;
  if (isLevel && core.id < message.from) return;
  becomeFollower(core, 0, {
    cause: { code: 'yielded', to: message.from },
    rule: 'E12',
  });
}

/** Counts a pre-vote response. A rejection from a later term has already made this node a follower; see step.ts. */
export function handlePreVoteResponse(core: Core, message: PreVoteResponse): void {
  if (core.role !== 'preCandidate') return;
  if (message.voteGranted && message.term !== core.persistent.currentTerm + 1) return;
  if (!message.voteGranted) core.preVoteRetry.recordRejection(message.from, core.tickCount);
  recordVote(core, message.from, message.voteGranted);
}
