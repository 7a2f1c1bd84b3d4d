// The core options of a sandbox node: Figure 2 of the Raft paper, with switches for safety rules and extensions.
// The `fsync-before-reply` switch is not here, because it acts on the node's disk.
import type {
  EditableRule,
  RuleCondition,
  RuleDecision,
  SafetyRule,
  SandboxRules,
} from '../../engine/protocol/control/stepping.ts';
import type { ViolationHandler } from '../../engine/raft/assert.ts';
import type { Extensions } from '../../engine/raft/extensions.ts';
import type { RaftOptions, RaftVariant } from '../../engine/raft/options.ts';
import { type LogTerms, RAFT_SAFETY_RULES, type SafetyRules } from '../../engine/raft/safety-rules.ts';
import type { CompiledEdits } from './rule-language/compile-rule.ts';

/** Called when a node does something that the paper's rule would have prevented. */
export type BypassListener = (rule: SafetyRule) => void;

export interface EditOptions {
  /** Called for every decision. An edit applies only while the rule's switch is on. */
  edits?: () => CompiledEdits;
  onDecision?: (decision: RuleDecision) => void;
}

const EMPTY_LOG: LogTerms = { lastIndex: 0, lastTerm: 0, termAt: () => null };

/**
 * Returns the overrides for one incarnation of a sandbox node. `rules` is called for every decision, so switches can
 * change while the node runs. `reportViolation` receives each distinct violation once, as text for display.
 */
export function sandboxRaftOptions(
  rules: () => SandboxRules,
  reportViolation: (message: string) => void,
  onBypass: BypassListener,
  editOptions: EditOptions = {},
): Partial<RaftOptions> {
  return {
    safetyRules: switchedSafetyRules(rules, onBypass, editOptions),
    extensions: switchedExtensions(rules),
    explainVote: voteExplainer(onBypass, editOptions),
    onViolation: reportOnce(reportViolation),
    // One entry per AppendEntries.
    messageBytesMax: 0,
    // No grace period or back-off is added to the election timeout.
    leaderPatienceTicks: 0,
  };
}

/** Returns the paper's safety rules as changed by the switches and edits. */
export function switchedSafetyRules(
  rules: () => SandboxRules,
  onBypass: BypassListener,
  { edits, onDecision }: EditOptions = {},
): SafetyRules {
  const paper = RAFT_SAFETY_RULES;
  type Decide = (log: LogTerms, first: number, second: number) => boolean;
  const changed =
    (rule: EditableRule, original: Decide): Decide =>
    (log, first, second) => {
      if (!rules()[rule]) return true;
      const edit = edits?.()[rule];
      if (edit === undefined) return original(log, first, second);
      const conditions: RuleCondition[] = [];
      const result = edit({ log, first, second }, onDecision && conditions);
      onDecision?.({ rule, conditions, result, paperResult: original(log, first, second) });
      return result;
    };
  const reportingBypass = (rule: EditableRule, original: Decide): Decide => {
    const decide = changed(rule, original);
    return (log, first, second) => {
      const result = decide(log, first, second);
      if (result && !original(log, first, second)) onBypass(rule);
      return result;
    };
  };
  const logMatches = reportingBypass('consistency-check', paper.logMatches);
  const mayVoteFor = changed('one-vote', (_log, votedFor, candidateId) =>
    paper.mayVoteFor(votedFor, candidateId),
  );
  return {
    // Whatever the rule is, a log has no gaps.
    logMatches: (log, prevLogIndex, prevLogTerm) =>
      prevLogIndex <= log.lastIndex && logMatches(log, prevLogIndex, prevLogTerm),
    // Another rule can still reject the vote, so these two report a bypass only when it is granted.
    mayVoteFor: (votedFor, candidateId) => mayVoteFor(EMPTY_LOG, votedFor, candidateId),
    isCandidateUpToDate: changed('election-restriction', paper.isCandidateUpToDate),
    mayCommit: reportingBypass('current-term-commit', paper.mayCommit),
    // A lease proves nothing in a sandbox, where the user fires the timers.
    mustConfirmLeadership: () => {
      const isOn = rules()['read-confirmation'];
      if (!isOn) onBypass('read-confirmation');
      return isOn;
    },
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

/** Attributes a vote to the switch or edit that decided it. */
function voteExplainer(onBypass: BypassListener, { edits }: EditOptions): RaftVariant['explainVote'] {
  return (why, request, votedFor, log) => {
    const { code } = why.cause;
    const { 'one-vote': voteEdit, 'election-restriction': logEdit } = edits?.() ?? {};
    if ((code === 'alreadyVoted' && voteEdit) || (code === 'logBehind' && logEdit))
      return { ...why, cause: { code: 'editRejected' } };
    if (code !== 'voteGranted' && code !== 'preVoteGranted') return why;
    const isBehind = !RAFT_SAFETY_RULES.isCandidateUpToDate(log, request.lastLogIndex, request.lastLogTerm);
    if (code === 'voteGranted') {
      if (isBehind) onBypass('election-restriction');
      if (!RAFT_SAFETY_RULES.mayVoteFor(votedFor, request.from)) {
        onBypass('one-vote');
        return { cause: voteEdit ? { code: 'editAllowed' } : { code: 'oneVoteOff', votedFor }, rule: 'E3' };
      }
    }
    return isBehind
      ? { cause: { code: logEdit ? 'editAllowed' : 'electionRestrictionOff' }, rule: 'E5' }
      : why;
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
