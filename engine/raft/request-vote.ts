// The receiver of RequestVote in Figure 2 of the Raft paper (§5.2, §5.4.1).
// Each `refuse` function returns the reason to withhold the vote, or null if it has no objection.
import type { Core } from './core.ts';
import { backOff, logEndOf } from './elections.ts';
import { hasLeft } from './quorum.ts';
import type { NodeId, PreVote, RequestVote, TransitionReason } from './types.ts';

/** Responds to a vote request. If the request has a later term, step.ts has already adopted it. */
export function handleRequestVote(core: Core, message: RequestVote): void {
  // 1. step.ts has rejected a candidate of an earlier term. [E1]

  // 2. Grant the vote if no other candidate has it and the candidate's log is up to date. [E3] [E5]
  const refusal =
    refuseIneligible(core, message.from) ?? // Extension
    refuseSecondVote(core, message.from) ??
    refuseRivalOfLeader(core, message.from) ?? // Extension
    refuseOutdatedLog(core, message);
  const voteGranted = refusal === null;
  const reason = refusal ?? { cause: { code: 'voteGranted' }, rule: 'E3' };
  const why = core.options.explainVote(reason, message, core.persistent.votedFor, core.log);
  if (voteGranted) grantVote(core, message.from);

  emitVote(core, message, voteGranted, why);
  const { lostIndex } = core;
  const loss = lostIndex > Math.min(message.lastLogIndex, core.log.lastIndex) && { lostIndex };
  core.sendAfterSync({ type: 'RequestVoteResponse', to: message.from, voteGranted, ...loss });
}

function grantVote(core: Core, candidate: NodeId): void {
  core.resetElectionTimer();
  if (core.persistent.votedFor === candidate) return;
  core.persistent.votedFor = candidate;
  core.disk.hardStateDirty = true;
  backOff(core);
}

function refuseSecondVote(core: Core, candidate: NodeId): TransitionReason | null {
  const { votedFor } = core.persistent;
  if (core.options.safetyRules.mayVoteFor(votedFor, candidate)) return null;
  return { cause: { code: 'alreadyVoted', votedFor }, rule: 'E3' };
}

export function refuseOutdatedLog(
  core: Core,
  { lastLogIndex, lastLogTerm }: PreVote | RequestVote,
): TransitionReason | null {
  if (core.options.safetyRules.isCandidateUpToDate(core.log, lastLogIndex, lastLogTerm)) return null;
  const candidateLogEnd = { index: lastLogIndex, term: lastLogTerm };
  return { cause: { code: 'logBehind', candidateLogEnd, logEnd: logEndOf(core) }, rule: 'E5' };
}

/** Withholds the vote if this node is joining or has lost data, or if the candidate was removed from the cluster. */
export function refuseIneligible(core: Core, candidate: NodeId): TransitionReason | null {
  if (core.hasNoConfiguration) return { cause: { code: 'voterNotMember' }, rule: 'M9' };
  if (core.isRefetching) {
    if (core.rejoin !== null) return { cause: { code: 'dataLost' }, rule: 'E14' };
    const fromIndex = core.log.stableIndex + 1;
    return { cause: { code: 'entriesLost', fromIndex, toIndex: core.repair.refetchIndex }, rule: 'E11' };
  }
  if (!hasLeft(core.committedConfiguration, candidate)) return null;
  // No node needs its vote or its log, and a member that lost its data directory relies on this rejection. [M7] [E14]
  return { cause: { code: 'candidateRemoved', candidate }, rule: 'M7' };
}

function refuseRivalOfLeader({ leaderId, options }: Core, candidate: NodeId): TransitionReason | null {
  if (leaderId === 0 || leaderId === candidate || !options.extensions.knownLeaderCheck) return null;
  return { cause: { code: 'termHasLeader', leaderId }, rule: 'E4' };
}

export function emitVote(
  core: Core,
  { type, term, from: candidate, lastLogIndex, lastLogTerm }: PreVote | RequestVote,
  granted: boolean,
  why: TransitionReason,
): void {
  const candidateLogEnd = { index: lastLogIndex, term: lastLogTerm };
  const logs = { logEnd: logEndOf(core), candidateLogEnd };
  core.emit({ type: 'voteCast', term, candidate, preVote: type === 'PreVote', granted, ...logs, ...why });
}
