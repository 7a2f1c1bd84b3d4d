// The values that cross the border of the Raft core: entries, messages, states and events.
// Names are the Raft paper's; where a message is not in the paper, its source is named.

/** A positive integer, unique in the cluster. */
export type NodeId = number;

/** A node's role. A `preCandidate` requests votes without incrementing its term (Raft thesis §9.6). */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** The kind of a log entry. The numbers are part of the disk and wire formats. */
export const EntryKind = { command: 1, noop: 2, configuration: 3 } as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

/**
 * An entry of the replicated log. Except for `frame`, it is immutable once it has an index. `data` is opaque to the
 * core.
 */
export interface Entry {
  /** The log index, consecutive from 1; 0 for a proposal that is not in the log yet. */
  index: number;
  /** The term of the leader that appended the entry; 0 for a proposal that is not in the log yet. */
  term: number;
  kind: EntryKind;
  data: Uint8Array;
  /** The driver's cache of the encoded entry, including its header, as stored on disk and sent to peers. */
  frame?: Uint8Array | undefined;
  /** The length of `frame` in bytes, if it is known without creating `frame`. */
  frameBytes?: number;
}

/** The persistent state, which must be durable before any message that depends on it is sent (Raft paper, figure 2). */
export interface HardState {
  /** The latest term that this node has seen. It never decreases. [E1] */
  currentTerm: number;
  /** Candidate that received this node's vote in `currentTerm`; 0 for none. [E3] */
  votedFor: NodeId;
  /** The highest index known to be committed when this state was written. It is a hint and may lag. [C1] */
  commitIndex: number;
}

/** A member's client and peer addresses, as `host:port`. Opaque to the core. */
export interface MemberAddress {
  id: NodeId;
  client: string;
  peer: string;
}

/**
 * The members of the cluster. While the voters change, the configuration is joint and `votersOutgoing` is not empty
 * (Raft paper §6). A joining node starts with no voters. [M9]
 */
export interface Configuration {
  voters: readonly NodeId[];
  /** The outgoing voters during joint consensus; empty otherwise. */
  votersOutgoing: readonly NodeId[];
  /** Members that receive the log but do not vote or count toward a quorum (thesis §4.2.1). */
  learners: readonly NodeId[];
  /** The addresses recorded in the log. Some members may have none. [M10] */
  addresses?: readonly MemberAddress[];
  /** The IDs of removed members, which cannot be reused. [M9] */
  former?: readonly NodeId[];
}

/** Encodes a configuration as entry data. The driver defines the format. */
export interface ConfigurationCodec {
  encode(configuration: Configuration): Uint8Array;
  /** Decodes a configuration. Returns null if the data is invalid. */
  decode(data: Uint8Array): Configuration | null;
}

interface Addressed {
  from: NodeId;
  to: NodeId;
  /** The sender's `currentTerm`; for PreVote and its granted response, the term it would campaign in. */
  term: number;
}

export interface PreVote extends Addressed {
  type: 'PreVote';
  lastLogIndex: number;
  lastLogTerm: number;
  /** Set if the sender lost its data directory. It requests the receiver's term and members instead of a vote. [E14] */
  hasLostMemory?: boolean;
}

export interface PreVoteResponse extends Addressed {
  type: 'PreVoteResponse';
  voteGranted: boolean;
  /** The response to `hasLostMemory`. Absent until the committed membership is durable on the responder. [E14] */
  committed?: CommittedMembers;
}

/** The newest configuration among the committed entries up to `index`. */
export interface CommittedMembers {
  index: number;
  configuration: Configuration;
}

export interface RequestVote extends Addressed {
  type: 'RequestVote';
  lastLogIndex: number;
  lastLogTerm: number;
  /** Set if the leader requested this election, so the receiver votes even though a leader is active (thesis §4.2.3). */
  leadershipTransfer: boolean;
}

/** The sender's clocks, as Unix times in milliseconds. The core forwards them without reading them. */
export interface Clocks {
  /** The cluster's time; 0 when the sender does not know it. */
  time: number;
  /** The wall clock of the sender's machine. */
  wall: number;
}

export interface RequestVoteResponse extends Addressed {
  type: 'RequestVoteResponse';
  voteGranted: boolean;
  /** The sender knows of an accepted loss up to this index, which its log has not passed yet. [W18] */
  lostIndex?: number;
  clocks?: Clocks;
}

/**
 * The leader's state when it sent an AppendEntries. The response repeats it, which pairs the two as the paper's RPCs do.
 * It is sent only without `pipelining` or `heartbeatMessages`, and is not part of the wire format.
 */
export interface RpcContext {
  readRound: number;
  matchIndex: number;
  /** Only in a response; see HeartbeatResponse. */
  isUnable?: boolean;
}

export interface AppendEntries extends Addressed {
  type: 'AppendEntries';
  prevLogIndex: number;
  prevLogTerm: number;
  /** In a probe, the checksum of the leader's commands up to `prevLogIndex`; null if the leader has none. [L12] */
  prevLogChecksum?: number | null;
  entries: readonly Entry[];
  leaderCommit: number;
  /** The position of the receiver's last `Propose` in the leader's log. Sent until the receiver has those entries. [L11] */
  placed?: ProposalPlace | null;
  rpc?: RpcContext;
}

/**
 * If `success` is true, the follower's log is durable and matches the leader's up to `matchIndex`. Otherwise it differs
 * at `prevLogIndex`, and the leader may continue at or before `conflictIndex`, where the follower's entry has
 * `conflictTerm` (paper §5.3). A rejection with a `matchIndex` above 0 instead requests a probe at that index. [L12]
 */
export interface AppendEntriesResponse extends Addressed {
  type: 'AppendEntriesResponse';
  success: boolean;
  matchIndex: number;
  /** The rejected `prevLogIndex`, which distinguishes a stale rejection from a current one. */
  prevLogIndex: number;
  conflictIndex: number;
  conflictTerm: number;
  /** Set on a rejection without `rejectionHints`. It is not part of the wire format. */
  hasNoHint?: true;
  rpc?: RpcContext;
}

/** The last command that the sender applied, and a checksum of all commands up to it. The core does not read it. [L12] */
export interface Applied {
  index: number;
  checksum: number;
}

/**
 * Asserts leadership, carries the commit index and confirms reads (thesis §6.4). The response does not wait for the
 * disk.
 */
export interface Heartbeat extends Addressed {
  type: 'Heartbeat';
  leaderCommit: number;
  /** The latest read round, or 0 for none. It increases within a term. */
  readRound: number;
  applied?: Applied;
  clocks?: Clocks;
}

export interface HeartbeatResponse extends Addressed {
  type: 'HeartbeatResponse';
  readRound: number;
  /** The duration for which the sender promises not to elect another node. Absent if it makes no promise. [R6] */
  promiseMs?: number;
  /** Set if the sender cannot vote or cannot write to disk, so that no quorum can rely on it. [M8] */
  isUnable?: true;
  /** The sender is still applying old entries, and would be slow to take over. [E15] */
  hasBacklog?: true;
  clocks?: Clocks;
}

/** The first and the last command of one term, each with the checksum of all commands up to it. [L12] */
export interface TermSpan {
  /** 0 for the state with which the spans begin: an empty one, or a snapshot without spans. */
  term: number;
  firstIndex: number;
  firstChecksum: number;
  lastIndex: number;
  lastChecksum: number;
}

/** A chunk of a snapshot file (paper §7, figure 13). `data` is opaque; `offset` in bytes. */
export interface InstallSnapshot extends Addressed {
  type: 'InstallSnapshot';
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  configuration: Configuration;
  offset: number;
  data: Uint8Array;
  done: boolean;
  /** The total size of the snapshot in bytes, for progress reporting. */
  totalBytes: number;
  /** The most recent terms of the leader's commands, oldest first. [L12] */
  termSpans: readonly TermSpan[];
}

export interface InstallSnapshotResponse extends Addressed {
  type: 'InstallSnapshotResponse';
  lastIncludedIndex: number;
  /** The number of bytes received so far, which is the offset at which the leader continues. */
  offset: number;
  /** Whether the snapshot is installed and durable. */
  installed: boolean;
}

/** Asks the leader's successor to campaign immediately (thesis §3.10). */
export interface TimeoutNow extends Addressed {
  type: 'TimeoutNow';
}

/** A follower asks the leader for a read index on behalf of its own clients (thesis §6.4). */
export interface ReadIndex extends Addressed {
  type: 'ReadIndex';
  /** Chosen by the follower, echoed in the response. */
  requestId: number;
  /** Set if the sender is repairing its log. It requests the leader's last index instead of a read index. [E11] */
  wantsLastIndex?: true;
}

export interface ReadIndexResponse extends Addressed {
  type: 'ReadIndexResponse';
  requestId: number;
  /** The index that must be applied before the read is served, or 0 if the leader could not confirm one. */
  readIndex: number;
}

/** Forwards the writes of a follower's clients to the leader. */
export interface Propose extends Addressed {
  type: 'Propose';
  /** Increases with each message within one incarnation of the sender. */
  requestId: number;
  /**
   * The entries, with index and term 0 until the leader assigns them. An empty list queries the outcome of an
   * unanswered `requestId`.
   */
  entries: readonly Entry[];
}

/** The response to a rejected or repeated `Propose`. An accepted one is acknowledged through `AppendEntries.placed`. */
export interface ProposeResponse extends Addressed, ProposalPlace {
  type: 'ProposeResponse';
}

/** The position of the first entry of a `Propose` in the leader's log. `firstIndex` is 0 if it was rejected. */
export interface ProposalPlace {
  requestId: number;
  firstIndex: number;
}

export type Message =
  | PreVote
  | PreVoteResponse
  | RequestVote
  | RequestVoteResponse
  | AppendEntries
  | AppendEntriesResponse
  | Heartbeat
  | HeartbeatResponse
  | InstallSnapshot
  | InstallSnapshotResponse
  | TimeoutNow
  | ReadIndex
  | ReadIndexResponse
  | Propose
  | ProposeResponse;

export type MessageType = Message['type'];

export function carriesClocks(
  message: Message,
): message is Heartbeat | HeartbeatResponse | RequestVoteResponse {
  const { type } = message;
  return type === 'Heartbeat' || type === 'HeartbeatResponse' || type === 'RequestVoteResponse';
}

/** The index and term of a log's last entry; both are 0 for an empty log. */
export interface LogEnd {
  index: number;
  term: number;
}

/** Why a node changed its role, campaigned, answered a vote request or changed its configuration. */
export type Reason =
  // Campaigns. etcd reports the previous leader of a transfer.
  | { code: 'electionTimeout' | 'preVoteRoundTimeout' | 'voteRoundTimeout' | 'campaignRequested' }
  | { code: 'clusterStarted' }
  | { code: 'leaderConnectionClosed'; leaderId: NodeId }
  | { code: 'leadershipTransferred'; from?: NodeId }
  | { code: 'preVoteWon' }
  | { code: 'electionWon'; votes: readonly NodeId[] }
  // Transitions to follower.
  | { code: 'laterTerm'; term: number; from: NodeId }
  | { code: 'leaderDiscovered'; leaderId: NodeId; term: number }
  | { code: 'quorumLost' | 'noSuccessor' | 'rejectedByMajority' | 'removalCommitted' }
  | { code: 'yielded'; to: NodeId }
  | { code: 'diverged'; leaderId: NodeId }
  // Granted votes. Only a sandbox with a rule turned off reports the last two.
  | { code: 'preVoteGranted' | 'voteGranted' }
  | { code: 'oneVoteOff'; votedFor: NodeId }
  | { code: 'electionRestrictionOff' }
  // Votes that an edited rule of a sandbox decided.
  | { code: 'editAllowed' | 'editRejected' }
  // Rejected votes. etcd omits the optional parameters, and only etcd reports `termClosed`.
  | { code: 'staleTerm'; term?: number }
  | { code: 'logBehind'; candidateLogEnd?: LogEnd; logEnd?: LogEnd }
  | { code: 'leaderActive'; leaderId?: NodeId }
  | { code: 'alreadyVoted'; votedFor: NodeId }
  | { code: 'termHasLeader'; leaderId: NodeId }
  | { code: 'candidateRemoved'; candidate: NodeId }
  | { code: 'entriesLost'; fromIndex: number; toIndex: number }
  | { code: 'stillLeader' | 'leaseActive' | 'voterNotMember' | 'dataLost' | 'termClosed' }
  // Configurations.
  | ({ code: 'newConfiguration' } & Pick<Configuration, 'voters' | 'votersOutgoing' | 'learners'>)
  | { code: 'configurationReverted' | 'nodeRemoved' };

/**
 * An event in the core, for display. It names the relevant rule of docs/internals/rules.md and, if any, the section of
 * the paper. The core never reads events. Code decides on `cause`, and `reason` is its text. An event without a
 * `cause` comes from a third-party implementation or has an unknown cause.
 */
export type RaftEvent =
  | {
      type: 'roleChanged';
      term: number;
      from: Role;
      to: Role;
      leaderId: NodeId;
      reason: string;
      cause?: Reason;
      rule: string;
    }
  | {
      type: 'electionStarted';
      term: number;
      preVote: boolean;
      /** The end of the node's log. Third-party implementations may not report it. */
      logEnd: LogEnd | undefined;
      reason: string;
      cause?: Reason;
      rule: string;
    }
  | {
      type: 'voteCast';
      term: number;
      candidate: NodeId;
      preVote: boolean;
      granted: boolean;
      /**
       * The end of the voter's log, which rule E5 compares with the candidate's. Third-party implementations may report
       * neither.
       */
      logEnd: LogEnd | undefined;
      candidateLogEnd: LogEnd | undefined;
      reason: string;
      cause?: Reason;
      rule: string;
    }
  | {
      type: 'leaderElected';
      term: number;
      leaderId: NodeId;
      votes: readonly NodeId[];
      /** The first index of the leader's term. etcd does not report it. */
      firstIndex?: number;
      rule: string;
    }
  | { type: 'leaderChanged'; term: number; leaderId: NodeId; rule: string }
  | { type: 'logTruncated'; term: number; fromIndex: number; toIndex: number; rule: string }
  | { type: 'quorumLost'; term: number; active: readonly NodeId[]; rule: string }
  | { type: 'transferStarted'; term: number; target: NodeId; rule: string }
  | {
      type: 'configurationChanged';
      term: number;
      /** The log index of the configuration, or 0 for the initial one. */
      index: number;
      configuration: Configuration;
      /** Whether the configuration is committed. If not, it is active on this node, but a new leader may replace it. */
      committed: boolean;
      reason: string;
      cause?: Reason;
      rule: string;
    }
  | { type: 'transferEnded'; term: number; target: NodeId; completed: boolean; rule: string };

/** An event as the core emits it. The driver adds the text of the reason. */
export type CoreEvent = WithoutText<RaftEvent>;

type WithoutText<Event> = Event extends { reason: string }
  ? Omit<Event, 'reason'> & { cause: Reason }
  : Event;

/** The cause of a decision, and the ID of its rule in docs/internals/rules.md. */
export interface TransitionReason {
  cause: Reason;
  rule: string;
}
