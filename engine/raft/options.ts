// What a core is made with. Time is counted in ticks and randomness is passed in, so that a run can be repeated.
import { assert, throwViolation, type ViolationHandler } from './assert.ts';
import { ALL_EXTENSIONS, type Extensions } from './extensions.ts';
import type { LogView } from './log.ts';
import { type LogTerms, RAFT_SAFETY_RULES, type SafetyRules } from './safety-rules.ts';
import type {
  Configuration,
  ConfigurationCodec,
  Entry,
  EntryKind,
  NodeId,
  PreVote,
  RequestVote,
  TermSpan,
  TransitionReason,
} from './types.ts';

/** The variant of Raft that a core runs. A real node sets none of these options. */
export interface RaftVariant {
  extensions: Extensions;
  /** The paper's safety rules. */
  safetyRules: SafetyRules;
  /** Returns the reason to report for a vote, given the one under the paper's rules. `votedFor` is the earlier value. */
  explainVote: (
    why: TransitionReason,
    request: PreVote | RequestVote,
    votedFor: NodeId,
    log: LogTerms,
  ) => TransitionReason;
  /** Called when an invariant fails. The default throws, which stops the node. */
  onViolation: ViolationHandler;
}

export const PRODUCTION_VARIANT: Readonly<RaftVariant> = {
  extensions: ALL_EXTENSIONS,
  safetyRules: RAFT_SAFETY_RULES,
  explainVote: (why) => why,
  onViolation: throwViolation,
};

/** `same`: one history is a prefix of the other. `unknown`: they have no checksum at a common index. */
export type HistoryComparison = 'same' | 'different' | 'unknown';

export interface RaftOptions extends Partial<RaftVariant> {
  nodeId: NodeId;
  /** The configuration to use while neither the log nor a snapshot has one. It has no voters on a joining node. [M1] [M9] */
  configuration: Configuration;
  configurationCodec: ConfigurationCodec;
  /** The duration of a tick, used where nodes exchange durations. [R6] */
  tickIntervalMs: number;
  /** Election timeouts are drawn from [min, max). */
  electionTimeoutTicks: readonly [min: number, max: number];
  /**
   * The grace period added to the election timeout while the connection to the leader is open. Such a leader is
   * probably busy, because the connections of a dead process close immediately. Leases exclude it. [E2] [E7] [E8]
   */
  leaderPatienceTicks: number;
  heartbeatTicks: number;
  /** The heartbeat interval of an idle leader. It has no effect unless it exceeds `heartbeatTicks`. */
  idleHeartbeatTicks: number;
  /**
   * The interval at which voters campaign, in ID order, after the connection to the leader closes. It avoids split
   * votes. [E9]
   */
  leaderLostStaggerTicks: number;
  /** The maximum bytes of entries in one AppendEntries. A larger entry is sent alone, so 0 means one per message. */
  messageBytesMax: number;
  /** The maximum number of unacknowledged AppendEntries per follower. [L6] */
  inflightMessagesMax: number;
  inflightBytesMax: number;
  /** The maximum bytes of uncommitted entries proposed on this node. Further proposals are rejected. [L7] */
  uncommittedBytesMax: number;
  /** The maximum bytes of committed entries in one Ready. */
  committedBytesMax: number;
  /**
   * Enables lease reads, unless null. Returns fractional ticks from a monotonic clock that also runs while the process
   * is paused or the machine sleeps. A lease needs promises from a majority, and only nodes with this option give them.
   * [R5]
   */
  leaseClock: (() => number) | null;
  /**
   * Returns the checksum of all commands up to an index of the log, or null if the state has none. Without this option,
   * histories are compared only by their terms. [L12]
   */
  checksumAt?: (log: LogView, index: number) => number | null;
  /** Compares the committed commands of the log with a leader's history. [L12] */
  compareCommitted?: (log: LogView, leaderSpans: readonly TermSpan[]) => HistoryComparison;
  /** Creates an entry whose data is zeros. The driver can provide one that needs less memory than a plain object. */
  createEntry?: (kind: EntryKind, dataBytes: number) => Entry;
  /** Like Math.random: in [0, 1). */
  random: () => number;
}

export const DEFAULT_RAFT_OPTIONS = {
  tickIntervalMs: 10,
  electionTimeoutTicks: [15, 30],
  leaderPatienceTicks: 0,
  heartbeatTicks: 5,
  idleHeartbeatTicks: 0,
  leaderLostStaggerTicks: 3,
  messageBytesMax: 1024 * 1024,
  inflightMessagesMax: 256,
  inflightBytesMax: 32 * 1024 * 1024,
  uncommittedBytesMax: 256 * 1024 * 1024,
  committedBytesMax: 4 * 1024 * 1024,
  leaseClock: null,
} as const satisfies Omit<RaftOptions, 'nodeId' | 'configuration' | 'configurationCodec' | 'random'>;

export function checkOptions(options: RaftOptions): void {
  const [min, max] = options.electionTimeoutTicks;
  assert(
    Number.isInteger(options.nodeId) && options.nodeId > 0,
    `nodeId ${options.nodeId} is no positive integer`,
  );
  assert(min >= 1 && max > min, `electionTimeoutTicks [${min}, ${max}) is empty`);
  assert(options.leaderPatienceTicks >= 0, 'leaderPatienceTicks must not be negative');
  assert(options.heartbeatTicks >= 1, 'heartbeatTicks must be 1 or more');
  assert(
    options.heartbeatTicks * 2 <= min,
    `heartbeatTicks ${options.heartbeatTicks} must be at most half of ${min}`,
  );
  assert(options.inflightMessagesMax >= 1, 'inflightMessagesMax must be 1 or more');
}
