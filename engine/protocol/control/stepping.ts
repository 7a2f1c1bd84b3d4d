// Step mode, in which Raft time is stopped and every peer message is held until the user decides, and the rules that a
// sandbox can turn off. Plain data.
import type { MessageType, NodeId } from '../../raft/types.ts';
import type { KeyspaceStatus } from './node-status.ts';

/** The safety rules that can be edited but have no switch. */
export const EDIT_ONLY_RULES = [
  'quorum',
  'stale-term',
  'vote-reset',
  'persistence',
  'truncation',
  'follower-commit',
] as const;
export const EDITABLE_RULES = [
  'one-vote',
  'consistency-check',
  'election-restriction',
  'current-term-commit',
  ...EDIT_ONLY_RULES,
] as const;
export const SAFETY_SWITCHES = [
  'one-vote',
  'consistency-check',
  'election-restriction',
  'current-term-commit',
  'fsync-before-reply',
  'read-confirmation',
] as const;
export const SAFETY_RULES = [...SAFETY_SWITCHES, ...EDIT_ONLY_RULES] as const;
/** The extensions that change how messages flow. The kind of a sandbox decides whether they start on or off. */
export const OPTIMIZATIONS = ['pipelining', 'heartbeat-messages', 'forwarding', 'rejection-hints'] as const;
export const EXTENSIONS = [
  'pre-vote',
  'check-quorum',
  'fast-failover',
  'leader-noop',
  'sessions',
  'empty-heartbeats',
  ...OPTIMIZATIONS,
] as const;
export const SWITCHES = [...SAFETY_SWITCHES, ...EXTENSIONS] as const;
export type Switch = (typeof SWITCHES)[number];
export type SafetyRule = (typeof SAFETY_RULES)[number];
export type SandboxRule = SafetyRule | (typeof EXTENSIONS)[number];
export type SandboxRules = Readonly<Record<Switch, boolean>>;
export type EditableRule = (typeof EDITABLE_RULES)[number];
/** The source text of the edited rules. The switch of an edited rule is on. */
export type RuleEdits = Readonly<Partial<Record<EditableRule, string>>>;

export function hasSwitch(rule: SandboxRule): rule is Switch {
  return rule in DEFAULT_RULES;
}

/** A rule without a switch is always on. */
export function isRuleOn(rules: SandboxRules, rule: SandboxRule): boolean {
  return !hasSwitch(rule) || rules[rule];
}

export type RuleValue = boolean | number;

/** An expression that an edited rule evaluated, such as `lastLogIndex >= myLastIndex` with the values `1 >= 2`. */
export interface RuleCondition {
  expression: string;
  values: string;
  result: RuleValue;
}

/** One evaluation of an edited rule. */
export interface RuleDecision {
  rule: EditableRule;
  /** The test of each `if` on the path, and then the returned expression. */
  conditions: readonly RuleCondition[];
  result: RuleValue;
  /** The result of the paper's rule for the same inputs. */
  paperResult: RuleValue;
}

/** The rules of Figure 2 of the Raft paper, and the client sessions of §8. */
export const DEFAULT_RULES: SandboxRules = {
  'one-vote': true,
  'consistency-check': true,
  'election-restriction': true,
  'current-term-commit': true,
  'fsync-before-reply': true,
  'read-confirmation': true,
  'pre-vote': false,
  'check-quorum': false,
  'fast-failover': false,
  'leader-noop': false,
  sessions: true,
  'empty-heartbeats': false,
  pipelining: false,
  'heartbeat-messages': false,
  forwarding: false,
  'rejection-hints': false,
};

/**
 * The values of `sandbox` in a lesson or link. `paper` starts with DEFAULT_RULES, and `true` also has the OPTIMIZATIONS on.
 * `legacy-paper` and `legacy` have the same switches, and keep the node behavior on which documents of 0.10 depend.
 */
export const SANDBOX_KINDS = ['paper', true, 'legacy-paper', 'legacy'] as const;
export type SandboxKind = (typeof SANDBOX_KINDS)[number];

/** Returns the legacy kind that has the same switches. */
export function legacyKind(kind: SandboxKind): SandboxKind {
  return kind === 'paper' || kind === 'legacy-paper' ? 'legacy-paper' : 'legacy';
}

/** Returns the rules at the start and after a reset. Stored lessons and links depend on them. */
export function initialRules(kind: SandboxKind): SandboxRules {
  if (kind === 'paper' || kind === 'legacy-paper') return DEFAULT_RULES;
  return { ...DEFAULT_RULES, ...Object.fromEntries(OPTIMIZATIONS.map((rule) => [rule, true])) };
}

export interface HeldMessage {
  /** Counted from 1, in the order in which the messages were held. */
  id: number;
  from: NodeId;
  to: NodeId;
  type: MessageType;
  term: number;
  /** The other fields under the paper's names, in display order. `entries` is text such as `[2@4]` (index@term). */
  fields: Readonly<Record<string, number | boolean | string>>;
}

/** Names a message by its meaning. Unlike an ID, this does not depend on how many messages were sent before. */
export interface MessageName {
  from: NodeId;
  to: NodeId;
  /** By default, any type matches. */
  messageType?: MessageType | undefined;
  /** The position among the matching messages, from 1 for the oldest, which is the default. */
  position?: number | undefined;
}

export type OneMessage = { id: number } | MessageName;

/** One message, or all that are held now. */
export type MessageChoice = OneMessage | 'all';

/** Repairing a log takes two rounds per entry when each AppendEntries carries one. */
export const SETTLE_ROUNDS_MAX = 200;

export const HOLDABLE_TYPES = [
  'AppendEntries',
  'AppendEntriesResponse',
  'RequestVote',
  'RequestVoteResponse',
] as const satisfies readonly MessageType[];

/** Selects the next message of a type on one direction of a link. */
export interface NextMessage {
  from: NodeId;
  to: NodeId;
  type: (typeof HOLDABLE_TYPES)[number];
}

export type StepCommand =
  | { type: 'step'; isOn: boolean }
  | { type: 'deliver'; messages: MessageChoice }
  | { type: 'drop'; messages: MessageChoice }
  | { type: 'duplicate'; message: OneMessage }
  /** Holds one future message while the others flow. Null cancels the holds that have not caught a message yet. */
  | { type: 'hold'; next: NextMessage | null }
  | { type: 'settle' }
  | { type: 'timeout'; nodeId: NodeId }
  /** `expression` replaces an editable rule, and requires `isOn`. A command without one discards the rule's edit. */
  | { type: 'rule'; rule: SandboxRule; isOn: boolean; expression?: string }
  | { type: 'sandboxReset' };

/** The most important thing that happened in an outcome. `commit` is a leader's decision, not a follower's learning of it. */
export type StepEffect =
  | { kind: 'commit'; fromIndex: number; toIndex: number }
  | { kind: 'overwrite' | 'leader' | 'stepDown' | 'vote' | 'voteRefused' | 'append' | 'lost' };

/** What one node did in response to a delivery or a timeout. */
export interface StepOutcome {
  nodeId: NodeId;
  /** Null for a timeout. */
  message: HeldMessage | null;
  /** Complete sentences, such as `n2 voted for n5 in term 3.` */
  text: string;
  /** The rule that decided it, such as `One vote per term (§5.2)`. */
  rule: string | null;
  effect?: StepEffect;
  /** The edited rules that the node evaluated. `text` includes them. */
  decisions?: readonly RuleDecision[];
  /** The assertion of the core that failed. Only a sandbox node continues after one. */
  assertion?: string;
}

export interface StepEntry {
  index: number;
  term: number;
  /** A short form of the command, such as `x←1` or `no-op`. */
  command: string;
  isSynced: boolean;
}

/** The newest entries of a node. For a node that is down, they are the entries that it had when it last ran. */
export interface StepLog {
  nodeId: NodeId;
  /** The last index that a snapshot has replaced, or 0. */
  snapshotIndex: number;
  /** The state machine at `snapshotIndex`, if a node has reported it. */
  snapshotState?: KeyspaceStatus;
  entries: readonly StepEntry[];
}

/** A move of the scheduler behind Play. */
export interface PlayedMove {
  /** The console line, such as `deliver 3` or `timeout n1`. */
  line: string;
  /** The virtual time of the move, in milliseconds since the last reset. */
  atMs: number;
}

/** An event that a move caused. Moves are counted from 1. */
export interface MoveMarker {
  move: number;
  kind: 'election' | 'commit' | 'violation';
  /** The winner and the term of an election. */
  nodeId?: NodeId;
  term?: number;
  /** The highest commit index after a commit. */
  index?: number;
}

/** The number of moves that a replay has executed, and the number at which it ends. */
export interface ReplayProgress {
  done: number;
  total: number;
}

/** The list of moves of a sandbox, and the state of its scheduler. */
export interface MovesView {
  /** The number of moves in effect. */
  count: number;
  canUndo: boolean;
  canRedo: boolean;
  /** A jump can reach the moves from `floor` to `total`, which includes undone moves. Absent in older recordings. */
  history?: { total: number; floor: number; markers: readonly MoveMarker[] };
  /** The virtual time in milliseconds since the last reset. */
  timeMs: number;
  /** One for each running node. `remaining` is the fraction of the timer that is left at `timeMs`, from 0 to 1. */
  timers: readonly { nodeId: NodeId; kind: 'election' | 'heartbeat'; atMs: number; remaining: number }[];
  /** The move that Play makes next. Null if nothing is due. */
  due: PlayedMove | null;
  /** The number of deliveries that are due at about the same time, starting with `due`. Absent below 2. */
  concurrent?: number;
}

/** The result of a read or write that was pending. */
export interface FinishedRequest {
  /** Counted from 1 since the last reset, in the order in which the requests finished. */
  number: number;
  line: string;
  ok: boolean;
  /** The reply as the console shows it. */
  text: string;
}

export type RequestResult =
  /** `lost`: the connection closed before a reply arrived. `unknown`: the node replied that the write may still commit. */
  | { kind: 'pending' | 'lost' | 'unknown' }
  | { kind: 'ok' | 'error'; text: string }
  | { kind: 'redirect'; leaderId: NodeId | null };

/** A console line that the client has sent to a node. */
export interface ClientRequest {
  /** Increases in the order of sending. */
  number: number;
  nodeId: NodeId;
  line: string;
  /** The identity by which the state machine recognizes a repeated write (§8). */
  identity?: { clientId: number; serial: number };
  result: RequestResult;
}

export interface StepView {
  /** Oldest first. */
  held: readonly HeldMessage[];
  /** The outcomes of the latest command that had any. */
  outcomes: readonly StepOutcome[];
  /** What the latest move did, if it had no outcomes. `outcomes` is then from an earlier move. */
  action?: string;
  /** Set while a command is delivering messages or firing a timer. The view is then the state between two rounds. */
  isMoving?: true;
  /** Set if the latest move caused a violation. */
  hasNewViolation?: true;
  /** Present only in a sandbox. */
  logs?: readonly StepLog[];
  /** Set from a `logs` command until the next reset. */
  hasGivenLogs?: true;
  /** Console reads and writes that cannot finish yet, such as `set x 1`. */
  pending: readonly string[];
  /** The latest results of requests that were pending, oldest first. Absent if there are none. */
  finished?: readonly FinishedRequest[];
  /** The pending requests and the latest finished ones. The request that was sent or finished last is at the end. */
  requests?: readonly ClientRequest[];
  /** Present only in a sandbox. */
  moves?: MovesView;
  /** Null outside a sandbox. */
  rules: SandboxRules | null;
  /** Absent if no rule is edited. */
  edits?: RuleEdits;
  /** What the checkers have found since the last reset. */
  violations: readonly {
    rule: string;
    message: string;
    /** The operations that prove a stale read, oldest first. */
    operations?: readonly ViolatingOperation[];
    /** The safety rules that had allowed something by then which the paper forbids. */
    allowedBy: readonly SandboxRule[];
    /** The part of `allowedBy` that was edited and not turned off. Absent if it is empty. */
    edited?: readonly SandboxRule[];
  }[];
  /** The messages that will be held. Present only for the programs of `quorumlab lab`, whose timers keep running. */
  holds?: { all: boolean; next: readonly NextMessage[] };
}

/** `from` and `to` are the positions of the call and its reply in the history. */
export interface ViolatingOperation {
  client: string;
  /** Such as `get x → 1`. */
  words: string;
  from: number;
  to: number;
}
