// Step mode, in which Raft time is stopped and every peer message is held until the user decides, and the rules that a
// sandbox can turn off. Plain data.
import type { MessageType, NodeId } from '../../raft/types.ts';

export const SAFETY_RULES = [
  'one-vote',
  'consistency-check',
  'election-restriction',
  'current-term-commit',
  'fsync-before-reply',
  'read-confirmation',
] as const;
export const EXTENSIONS = ['pre-vote', 'check-quorum', 'fast-failover', 'leader-noop'] as const;
export type SandboxRule = (typeof SAFETY_RULES)[number] | (typeof EXTENSIONS)[number];
export type SandboxRules = Readonly<Record<SandboxRule, boolean>>;

/** The rules of Figure 2 of the Raft paper. */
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
};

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

/** One message by its ID, the oldest on a link, or all that are held now. */
export type MessageChoice = { id: number } | { from: NodeId; to: NodeId } | 'all';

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
  | { type: 'duplicate'; id: number }
  /** Holds one future message while the others flow. Null cancels the holds that have not caught a message yet. */
  | { type: 'hold'; next: NextMessage | null }
  | { type: 'settle' }
  | { type: 'timeout'; nodeId: NodeId }
  | { type: 'rule'; rule: SandboxRule; isOn: boolean }
  | { type: 'sandboxReset' };

/** What one node did in response to a delivery or a timeout. */
export interface StepOutcome {
  nodeId: NodeId;
  /** Null for a timeout. */
  message: HeldMessage | null;
  /** Complete sentences, such as `n2 voted for n5 in term 3.` */
  text: string;
  /** The rule that decided it, such as `One vote per term (§5.2)`. */
  rule: string | null;
}

export interface StepView {
  /** Oldest first. */
  held: readonly HeldMessage[];
  /** The outcomes of the latest command that had any. */
  outcomes: readonly StepOutcome[];
  /** Console reads and writes that cannot finish yet, such as `set x 1`. */
  pending: readonly string[];
  /** Null outside a sandbox. */
  rules: SandboxRules | null;
  /** What the checkers have found since the last reset. `allowedBy`: the safety rules that were off by then. */
  violations: readonly { rule: string; message: string; allowedBy: readonly SandboxRule[] }[];
  /** The messages that will be held. Present only for the programs of `quorumlab lab`, whose timers keep running. */
  holds?: { all: boolean; next: readonly NextMessage[] };
}
