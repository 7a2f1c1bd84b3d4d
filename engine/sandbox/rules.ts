// The core options of a sandbox node: Figure 2 of the Raft paper, with switches for safety rules and extensions.
// The `fsync-before-reply` switch is not here, because it acts on the node's disk.
import type { SafetyRule, SandboxRules } from '../protocol/control/stepping.ts';
import type { ViolationHandler } from '../raft/assert.ts';
import type { Extensions } from '../raft/extensions.ts';
import { PRODUCTION_VARIANT, type RaftOptions, type RaftVariant } from '../raft/options.ts';
import { RAFT_SAFETY_RULES, type SafetyRules } from '../raft/safety-rules.ts';

/** Called when a node does something that the rule would have prevented. */
export type BypassListener = (rule: SafetyRule) => void;

/**
 * Returns the overrides for one incarnation of a sandbox node. `rules` is called for every decision, so switches can
 * change while the node runs. `reportViolation` receives each distinct violation once, as text for display.
 */
export function sandboxRaftOptions(
  rules: () => SandboxRules,
  reportViolation: (message: string) => void,
  onBypass: BypassListener,
): Partial<RaftOptions> {
  return {
    safetyRules: switchedSafetyRules(rules, onBypass),
    extensions: switchedExtensions(rules),
    explainGrantedVote: grantedVoteExplainer(onBypass),
    onViolation: reportOnce(reportViolation),
    // One entry per AppendEntries.
    messageBytesMax: 0,
    // No grace period or back-off is added to the election timeout.
    leaderPatienceTicks: 0,
  };
}

function switchedSafetyRules(rules: () => SandboxRules, onBypass: BypassListener): SafetyRules {
  const paper = RAFT_SAFETY_RULES;
  const bypass = (rule: SafetyRule): boolean => {
    if (rules()[rule]) return false;
    onBypass(rule);
    return true;
  };
  return {
    // Even without the check, a log has no gaps.
    logMatches: (log, prevLogIndex, prevLogTerm) =>
      paper.logMatches(log, prevLogIndex, prevLogTerm) ||
      (prevLogIndex <= log.lastIndex && bypass('consistency-check')),
    // Another rule can still reject the vote, so these two report a bypass only when it is granted.
    mayVoteFor: (votedFor, candidateId) => !rules()['one-vote'] || paper.mayVoteFor(votedFor, candidateId),
    isCandidateUpToDate: (log, lastLogIndex, lastLogTerm) =>
      !rules()['election-restriction'] || paper.isCandidateUpToDate(log, lastLogIndex, lastLogTerm),
    mayCommit: (log, majorityIndex, currentTerm) =>
      paper.mayCommit(log, majorityIndex, currentTerm) || bypass('current-term-commit'),
    // A lease proves nothing in a sandbox, where the user fires the timers.
    mustConfirmLeadership: () => !bypass('read-confirmation'),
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
    // Version 1 links depend on this. It has no switch, so it follows the four that are on in those links.
    get firstVoteResponseOnly() {
      return this.pipelining && this.heartbeatMessages && this.forwarding && this.rejectionHints;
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
function grantedVoteExplainer(onBypass: BypassListener): RaftVariant['explainGrantedVote'] {
  return (request, votedFor, log) => {
    const isBehind = !RAFT_SAFETY_RULES.isCandidateUpToDate(log, request.lastLogIndex, request.lastLogTerm);
    if (isBehind) onBypass('election-restriction');
    if (!RAFT_SAFETY_RULES.mayVoteFor(votedFor, request.from)) {
      onBypass('one-vote');
      return { cause: { code: 'oneVoteOff', votedFor }, rule: 'E3' };
    }
    if (isBehind) return { cause: { code: 'electionRestrictionOff' }, rule: 'E5' };
    return PRODUCTION_VARIANT.explainGrantedVote(request, votedFor, log);
  };
}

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
