// The core options of a sandbox node: Figure 2 of the Raft paper, with switches for safety rules and extensions.
// `fsync-before-reply` and `persistence` act on the node's disk.
import {
  type EditableRule,
  isRuleOn,
  type RuleCondition,
  type RuleDecision,
  type RuleValue,
  type SafetyRule,
  type SandboxRules,
} from '../../engine/protocol/control/stepping.ts';
import type { ViolationHandler } from '../../engine/raft/assert.ts';
import type { Extensions } from '../../engine/raft/extensions.ts';
import type { RaftOptions, RaftVariant } from '../../engine/raft/options.ts';
import { type LogTerms, RAFT_SAFETY_RULES, type SafetyRules } from '../../engine/raft/safety-rules.ts';
import type { MessageType } from '../../engine/raft/types.ts';
import type { CompiledEdits } from './rule-language/compile-rule.ts';
import type { RuleInputs } from './rule-language/expressions.ts';

/** Called when a node does something that the paper's rule would have prevented. */
export type BypassListener = (rule: SafetyRule) => void;

export interface EditOptions {
  /** Called for every decision. An edit applies only while the rule's switch is on. */
  edits?: () => CompiledEdits;
  onDecision?: (decision: RuleDecision) => void;
  /** Called when a follower deletes entries and appends none, which the disk would not learn otherwise. */
  onCut?: (lastIndex: number) => void;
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
  { edits, onDecision, onCut }: EditOptions = {},
): SafetyRules {
  const paper = RAFT_SAFETY_RULES;
  /** `inputsOf` turns the core's arguments into the inputs that RULE_DEFINITIONS names. */
  function changed<Arguments extends unknown[], Result extends RuleValue>(
    rule: EditableRule,
    original: (...given: Arguments) => Result,
    inputsOf: (...given: Arguments) => RuleInputs,
  ): (...given: Arguments) => Result {
    return (...given) => {
      const [edit, paperResult] = [edits?.()[rule], original(...given)];
      const isOn = isRuleOn(rules(), rule);
      if (isOn && edit === undefined) return paperResult;
      const conditions: RuleCondition[] = [];
      const result = isOn && edit ? edit(inputsOf(...given), onDecision && conditions) : true;
      if (isOn) onDecision?.({ rule, conditions, result, paperResult });
      if (isBypass(rule, result, paperResult)) onBypass(rule);
      return result as Result;
    };
  }
  const logMatches = changed('consistency-check', paper.logMatches, withLog);
  const mustTruncate = changed('truncation', paper.mustTruncate, withLog);
  return {
    acceptsTerm: changed('stale-term', paper.acceptsTerm, ofMessage),
    // Whatever the rule is, a log has no gaps.
    logMatches: (log, prevLogIndex, prevLogTerm) =>
      prevLogIndex <= log.lastIndex && logMatches(log, prevLogIndex, prevLogTerm),
    mustTruncate: (log, hasConflict, prevLogIndex, lastNewIndex) => {
      const result = mustTruncate(log, hasConflict, prevLogIndex, lastNewIndex);
      if (result && !hasConflict) onCut?.(lastNewIndex);
      return result;
    },
    followerCommitIndex: changed('follower-commit', paper.followerCommitIndex, withLog),
    mayVoteFor: changed('one-vote', paper.mayVoteFor, withoutLog),
    isCandidateUpToDate: changed('election-restriction', paper.isCandidateUpToDate, withLog),
    clearsVote: changed('vote-reset', paper.clearsVote, ofMessage),
    isQuorum: changed('quorum', paper.isQuorum, withoutLog),
    mayCommit: changed('current-term-commit', paper.mayCommit, withLog),
    // A lease proves nothing in a sandbox, where the user fires the timers.
    mustConfirmLeadership: () => {
      const isOn = rules()['read-confirmation'];
      if (!isOn) onBypass('read-confirmation');
      return isOn;
    },
  };
}

function withLog(log: LogTerms, ...values: RuleValue[]): RuleInputs {
  return { log, values };
}

function withoutLog(...values: RuleValue[]): RuleInputs {
  return { log: EMPTY_LOG, values };
}

function ofMessage(term: number, currentTerm: number, type: MessageType): RuleInputs {
  return withoutLog(term, currentTerm, type.endsWith('Response'), type.includes('Vote'));
}

/** Returns whether a result permits something that the paper's rule prevents. */
function isBypass(rule: EditableRule, result: RuleValue, paperResult: RuleValue): boolean {
  // Another rule can still reject the vote, so `voteExplainer` reports these two when it is granted.
  if (rule === 'one-vote' || rule === 'election-restriction') return false;
  return rule === 'truncation' ? result !== paperResult : result > paperResult;
}

/** The parts of Figure 2's persistent state that survive a restart. */
export type SavedParts = Readonly<Record<'currentTerm' | 'votedFor' | 'log', boolean>>;

export function savedParts({ persistence }: CompiledEdits): SavedParts {
  const isSaved = (part: number): boolean =>
    persistence?.(withoutLog(part === 0, part === 1, part === 2)) !== false;
  return { currentTerm: isSaved(0), votedFor: isSaved(1), log: isSaved(2) };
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
    get emptyHeartbeats() {
      return rules()['empty-heartbeats'];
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
    lastIndexRequest: false,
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
