// The core options of a sandbox node: Figure 2 of the Raft paper, with switches for safety rules and extensions.
// The `fsync-before-reply` switch is not here, because it acts on the node's disk.
import type { SandboxRules } from '../protocol/control/stepping.ts';
import type { ViolationHandler } from '../raft/assert.ts';
import type { Extensions } from '../raft/extensions.ts';
import { PRODUCTION_VARIANT, type RaftOptions, type RaftVariant } from '../raft/options.ts';
import { RAFT_SAFETY_RULES, type SafetyRules } from '../raft/safety-rules.ts';

/**
 * Returns the overrides for one incarnation of a sandbox node. `rules` is called for every decision, so switches can
 * change while the node runs. `reportViolation` receives each distinct violation once, as text for display.
 */
export function sandboxRaftOptions(
  rules: () => SandboxRules,
  reportViolation: (message: string) => void,
): Partial<RaftOptions> {
  return {
    safetyRules: switchedSafetyRules(rules),
    extensions: switchedExtensions(rules),
    explainGrantedVote,
    onViolation: reportOnce(reportViolation),
    // One entry per AppendEntries.
    messageBytesMax: 0,
    // No grace period or back-off is added to the election timeout.
    leaderPatienceTicks: 0,
  };
}

function switchedSafetyRules(rules: () => SandboxRules): SafetyRules {
  const paper = RAFT_SAFETY_RULES;
  return {
    // Even without the check, a log has no gaps.
    logMatches: (log, prevLogIndex, prevLogTerm) =>
      rules()['consistency-check']
        ? paper.logMatches(log, prevLogIndex, prevLogTerm)
        : prevLogIndex <= log.lastIndex,
    mayVoteFor: (votedFor, candidateId) => !rules()['one-vote'] || paper.mayVoteFor(votedFor, candidateId),
    isCandidateUpToDate: (log, lastLogIndex, lastLogTerm) =>
      !rules()['election-restriction'] || paper.isCandidateUpToDate(log, lastLogIndex, lastLogTerm),
    mayCommit: (log, majorityIndex, currentTerm) =>
      !rules()['current-term-commit'] || paper.mayCommit(log, majorityIndex, currentTerm),
    // A lease proves nothing in a sandbox, where the user fires the timers.
    mustConfirmLeadership: () => rules()['read-confirmation'],
  };
}

function switchedExtensions(rules: () => SandboxRules): Extensions {
  return {
    get preVote() {
      return rules()['pre-vote'];
    },
    get checkQuorum() {
      return rules()['check-quorum'];
    },
    get fastFailover() {
      return rules()['fast-failover'];
    },
    get leaderNoop() {
      return rules()['leader-noop'];
    },
    get pipelining() {
      return rules().pipelining;
    },
    get heartbeatMessages() {
      return rules()['heartbeat-messages'];
    },
    get forwarding() {
      return rules().forwarding;
    },
    get rejectionHints() {
      return rules()['rejection-hints'];
    },
    preVoteTieBreak: false,
    preVoteRetry: false,
    earlyConcession: false,
    knownLeaderCheck: false,
    firstProbeDelay: false,
    committedPrefixShortcut: false,
    termOrderCheck: false,
    divergenceFence: false,
  };
}

/** Names the switch that allowed a vote which the paper's rules forbid. */
const explainGrantedVote: RaftVariant['explainGrantedVote'] = (request, votedFor, log) => {
  if (!RAFT_SAFETY_RULES.mayVoteFor(votedFor, request.from)) {
    return { cause: { code: 'oneVoteOff', votedFor }, rule: 'E3' };
  }
  if (!RAFT_SAFETY_RULES.isCandidateUpToDate(log, request.lastLogIndex, request.lastLogTerm)) {
    return { cause: { code: 'electionRestrictionOff' }, rule: 'E5' };
  }
  return PRODUCTION_VARIANT.explainGrantedVote(request, votedFor, log);
};

function reportOnce(report: (message: string) => void): ViolationHandler {
  const reported = new Set<string>();
  return ({ kind, message }) => {
    if (reported.has(message)) return;
    reported.add(message);
    report(
      `${kind === 'assertion' ? 'assertion failed: ' : ''}${message}. A production node would stop here`,
    );
  };
}
