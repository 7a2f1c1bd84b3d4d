// The candidate's side of an election: the timeout, requesting votes and counting them. Raft paper §5.2, with a pre-vote
// round first (thesis §9.6). The voter's side is in request-vote.ts and pre-vote.ts.
import type { Core } from './core.ts';
import { sendHeartbeats } from './heartbeats.ts';
import { isPromised } from './lease.ts';
import { isVoter, voteResult } from './quorum.ts';
import { appendNoop } from './replication.ts';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.ts';
import type { LogEnd, NodeId, Reason, RequestVoteResponse, Role, TransitionReason } from './types.ts';

const RETRY_CAUSES: Partial<Record<Role, Reason>> = {
  preCandidate: { code: 'preVoteRoundTimeout' },
  candidate: { code: 'voteRoundTimeout' },
};

/** An election gets at most so many times the patience on top of its timeout. */
const BACK_OFF_MAX = 16;

/** Advances the election timer of a non-leader by one tick. [E2] */
export function tickElection(core: Core): void {
  core.election.elapsedTicks += 1;
  if (core.election.elapsedTicks < core.campaignAfterTicks || !core.mayCampaign) return;
  if (isPromised(core, core.id)) return;
  if (core.fastFailover.lostLeaderId !== 0) {
    startPreVote(core, {
      cause: { code: 'leaderConnectionClosed', leaderId: core.fastFailover.lostLeaderId },
      rule: 'E9',
    });
    return;
  }
  startPreVote(core, {
    cause: RETRY_CAUSES[core.role] ?? { code: 'electionTimeout' },
    rule: 'E2',
  });
}

/** Asks the voters whether they would vote for this node, before it raises its term. [E6] */
export function startPreVote(core: Core, why: TransitionReason): void {
  if (!core.mayCampaign || isPromised(core, core.id)) return;
  // A fenced node must not depose a leader whose history differs but that has a majority. [L12]
  if (!core.options.extensions.preVote && !core.divergence.isFenced) {
    startElection(core, false, why);
    return;
  }
  becomePreCandidate(core, why);
  if (why.cause.code === 'leaderConnectionClosed' && core.options.extensions.preVoteRetry) {
    core.preVoteRetry.start(why.cause.leaderId);
  }
  const logEnd = logEndOf(core);
  core.emit({
    type: 'electionStarted',
    term: core.persistent.currentTerm + 1,
    preVote: true,
    logEnd,
    ...why,
  });
  requestVotes(core);
}

/** Starts an election: increments the term and votes for this node. [E1] [E3] */
export function startElection(core: Core, isTransfer: boolean, why: TransitionReason): void {
  if (!core.mayCampaign) return;
  becomeCandidate(core, isTransfer, why);
  backOff(core);
  const logEnd = logEndOf(core);
  core.emit({ type: 'electionStarted', term: core.persistent.currentTerm, preVote: false, logEnd, ...why });
  requestVotes(core);
}

/**
 * This node has just voted. If the election before brought no leader, a vote may take longer to reach some disk than anybody
 * waits for it, and every further one would fail alike: so each gets twice as long as the last. [E2]
 */
export function backOff(core: Core): void {
  const failed = core.election.votesWithoutLeader++;
  if (failed === 0) return;
  core.election.timeoutTicks += core.options.leaderPatienceTicks * Math.min(2 ** (failed - 1), BACK_OFF_MAX);
}

function requestVotes(core: Core): void {
  for (const to of core.voterPeers()) requestVote(core, to);
  if (core.role === 'preCandidate') recordVote(core, core.id, true);
}

/** Counts the candidate's own vote once it is durable. A sole voter wins with it. [E3] */
export function countOwnVote(core: Core): void {
  if (
    core.role !== 'candidate' ||
    core.disk.stableTerm !== core.persistent.currentTerm ||
    core.election.votes.has(core.id)
  )
    return;
  // The others are asked only now, and their disks may be as slow as this one was.
  if (core.options.leaderPatienceTicks > 0) core.election.timeoutTicks += 2 * core.election.elapsedTicks;
  recordVote(core, core.id, true);
}

export function requestVote(core: Core, to: NodeId): void {
  const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = core.log;
  if (core.role === 'preCandidate') {
    const term = core.persistent.currentTerm + 1;
    core.send({ type: 'PreVote', to, term, lastLogIndex, lastLogTerm });
    return;
  }
  const leadershipTransfer = core.transfer.isSuccessor;
  // This node's own vote and its new term must be durable before anybody hears of them. [E3]
  core.sendAfterSync({ type: 'RequestVote', to, lastLogIndex, lastLogTerm, leadershipTransfer });
}

export function logEndOf({ log }: Core): LogEnd {
  return { index: log.lastIndex, term: log.lastTerm };
}

export function handleRequestVoteResponse(core: Core, message: RequestVoteResponse): void {
  if (core.role !== 'candidate') return;
  // A log that reaches the lost index may hold other entries than the lost ones, so it also gets a loss entry. [W18]
  // A rejection may describe the shorter log of an earlier campaign, and every quorum has a voter that knows of the loss.
  if (message.voteGranted && message.lostIndex !== undefined)
    core.lostIndex = Math.max(core.lostIndex, message.lostIndex, core.log.lastIndex + 1);
  // An earlier rejection may have answered a request of an earlier term.
  if (message.voteGranted && !core.options.extensions.firstVoteResponseOnly)
    core.election.votes.delete(message.from);
  recordVote(core, message.from, message.voteGranted);
}

export function recordVote(core: Core, from: number, granted: boolean): void {
  if (!isVoter(core.configuration, from) || core.election.votes.has(from)) return;
  core.election.votes.set(from, granted);
  countVotes(core);
}

/** Wins with a majority. Concedes as soon as no majority is possible, unless the voters will be asked again. [E4] [E9] */
function countVotes(core: Core): void {
  const result = voteResult(
    core.configuration,
    (id) => core.election.votes.get(id),
    core.options.safetyRules,
  );
  if (result === 'lost') {
    if (core.preVoteRetry.isActive) return;
    if (core.role === 'candidate' && !core.options.extensions.earlyConcession) return;
    const rule = core.role === 'preCandidate' ? 'E6' : 'E4';
    becomeFollower(core, 0, { cause: { code: 'rejectedByMajority' }, rule });
  } else if (result === 'won' && core.role === 'preCandidate') {
    startElection(core, false, { cause: { code: 'preVoteWon' }, rule: 'E6' });
  } else if (result === 'won') {
    becomeLeader(core);
    sendHeartbeats(core);
    if (core.options.extensions.leaderNoop) appendNoop(core);
  }
}
