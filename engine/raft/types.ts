// The values that cross the border of the Raft core: entries, messages, states and events.
// Names are the Raft paper's; where a message is not in the paper, its source is named.

/** A positive integer, unique in the cluster. */
export type NodeId = number;

/** `preCandidate` asks for votes without raising its term (Raft thesis §9.6). */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** What an entry carries. The numbers stand on disk and on the wire. */
export const EntryKind = { command: 1, noop: 2, configuration: 3 } as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

/**
 * One entry of the replicated log. Immutable once it has an index, but for `frame`.
 * `data` is opaque to the core.
 */
export interface Entry {
  /** From 1, without gaps. 0 while it is only proposed. */
  index: number;
  /** The term of the leader that received it. 0 while it is only proposed. */
  term: number;
  kind: EntryKind;
  data: Uint8Array;
  /**
   * The entry as it stands in the log file and on the wire, header included: the host's cache, so
   * that an entry is encoded once.
   */
  frame?: Uint8Array | undefined;
  /** Length of `frame` in bytes, where the host knows it without creating `frame`. */
  frameBytes?: number;
}

/** What must be on disk before any message that depends on it leaves: Raft paper, figure 2. */
export interface HardState {
  /** Latest term this node has seen. Never goes back. [E1] */
  currentTerm: number;
  /** Candidate that received this node's vote in `currentTerm`; 0 for none. [E3] */
  votedFor: NodeId;
  /** Highest index known committed when this was written: a hint that may lag. [C1] */
  commitIndex: number;
}

/** Where a member is: its ports for clients and for peers, `host:port`. Opaque to the core. */
export interface MemberAddress {
  id: NodeId;
  client: string;
  peer: string;
}

/**
 * The members of the cluster. It is *joint* while the voters change: `votersOutgoing` is not empty (Raft paper §6).
 * A node that joins begins with one without voters. [M9]
 */
export interface Configuration {
  voters: readonly NodeId[];
  /** The outgoing voters during joint consensus; empty otherwise. */
  votersOutgoing: readonly NodeId[];
  /** Replicated to, but neither voting nor counted (thesis §4.2.1). */
  learners: readonly NodeId[];
  /** Where the members are, as far as it was told to the cluster: some may be missing. [M10] */
  addresses?: readonly MemberAddress[];
  /** Ids that were removed. They are never taken in again. [M9] */
  former?: readonly NodeId[];
}

/** How a configuration is written into the data of its entry. The host decides on the format. */
export interface ConfigurationCodec {
  encode(configuration: Configuration): Uint8Array;
  /** Null for what cannot be read. */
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
  /** The sender lost its folder. It wants no vote, but to hear the receiver's term and members. [E14] */
  hasLostMemory?: boolean;
}

export interface PreVoteResponse extends Addressed {
  type: 'PreVoteResponse';
  voteGranted: boolean;
  /** Answers `hasLostMemory`. Absent while the disk here does not say which members are committed. [E14] */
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
  /** The leader asked for this election, so the receiver does not protect that leader (thesis §4.2.3). */
  leadershipTransfer: boolean;
}

/** What time it is for the sender's host, in milliseconds since 1970. The core passes it on without reading it. */
export interface Clocks {
  /** The cluster's time; 0 when the sender does not know it. */
  time: number;
  /** The wall clock of the sender's machine. */
  wall: number;
}

export interface RequestVoteResponse extends Addressed {
  type: 'RequestVoteResponse';
  voteGranted: boolean;
  clocks?: Clocks;
}

export interface AppendEntries extends Addressed {
  type: 'AppendEntries';
  prevLogIndex: number;
  prevLogTerm: number;
  entries: readonly Entry[];
  leaderCommit: number;
  /** Where the receiver's last `Propose` stands in the leader's log. Sent until the receiver has those entries. [L11] */
  placed?: ProposalPlace | null;
}

/**
 * `success`: the log matches the leader's up to `matchIndex`, synced.
 * Otherwise the follower's log differs at `prevLogIndex`, and the leader may continue at or before
 * `conflictIndex`, where the follower's entry has `conflictTerm` (paper §5.3, the last paragraphs).
 */
export interface AppendEntriesResponse extends Addressed {
  type: 'AppendEntriesResponse';
  success: boolean;
  matchIndex: number;
  /** Echo of the refused `prevLogIndex`; tells a stale refusal from a current one. */
  prevLogIndex: number;
  conflictIndex: number;
  conflictTerm: number;
}

/** The last command that the sender's host has applied, and a checksum of all up to it. The core does not read it. [L12] */
export interface Applied {
  index: number;
  checksum: number;
}

/** Says who leads and how far to commit. Answered without waiting for the disk; confirms reads (thesis §6.4). */
export interface Heartbeat extends Addressed {
  type: 'Heartbeat';
  leaderCommit: number;
  /** The newest quorum round for reads; 0 for none. Rises within a term. */
  readRound: number;
  applied?: Applied;
  clocks?: Clocks;
}

export interface HeartbeatResponse extends Addressed {
  type: 'HeartbeatResponse';
  readRound: number;
  /** The sender will elect nobody else for so long. Absent: no promise. [R6] */
  promiseMs?: number;
  /** The sender has no vote, or its disk takes nothing: no majority can count on it. [M8] */
  isUnable?: true;
  /** The sender is still applying old entries, and would be slow to take over. [E15] */
  hasBacklog?: true;
  clocks?: Clocks;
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
  /** Size of the whole snapshot in bytes, for a progress figure. */
  totalBytes: number;
}

export interface InstallSnapshotResponse extends Addressed {
  type: 'InstallSnapshotResponse';
  lastIncludedIndex: number;
  /** Bytes received so far; the leader continues here. */
  offset: number;
  /** The snapshot is in force and synced. */
  installed: boolean;
}

/** The leader asks its successor to campaign at once (thesis §3.10). */
export interface TimeoutNow extends Addressed {
  type: 'TimeoutNow';
}

/** A follower asks the leader for a read index on behalf of its own clients (thesis §6.4). */
export interface ReadIndex extends Addressed {
  type: 'ReadIndex';
  /** Chosen by the follower, echoed in the response. */
  requestId: number;
}

export interface ReadIndexResponse extends Addressed {
  type: 'ReadIndexResponse';
  requestId: number;
  /** State applied up to here may be served; 0 when the leader could not say. */
  readIndex: number;
}

/** A follower passes its clients' writes on to the leader. */
export interface Propose extends Addressed {
  type: 'Propose';
  /** Rises with each message of one life of the sender. */
  requestId: number;
  /**
   * Index and term are 0: the leader gives them. Empty: the sender repeats an unanswered `requestId` to ask what became
   * of its entries.
   */
  entries: readonly Entry[];
}

/**
 * Answers a `Propose` that the leader did not take, or one that was repeated. One that was taken is answered by
 * `AppendEntries.placed`.
 */
export interface ProposeResponse extends Addressed, ProposalPlace {
  type: 'ProposeResponse';
}

/** Where the first entry of a `Propose` stands in the log of the leader that took it; `firstIndex` 0: not taken. */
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

/** The last entry of a log; both 0 for an empty one. */
export interface LogEnd {
  index: number;
  term: number;
}

/**
 * What happened inside the core, for people. Carries the rule of docs/internals/rules.md that was at work and,
 * where there is one, the paper's section. Never read by the core itself.
 */
export type RaftEvent =
  | {
      type: 'roleChanged';
      term: number;
      from: Role;
      to: Role;
      leaderId: NodeId;
      reason: string;
      rule: string;
    }
  | {
      type: 'electionStarted';
      term: number;
      preVote: boolean;
      /** Not known of every other program's nodes. */
      logEnd: LogEnd | undefined;
      reason: string;
      rule: string;
    }
  | {
      type: 'voteCast';
      term: number;
      candidate: NodeId;
      preVote: boolean;
      granted: boolean;
      /** Of the voter: what E5 compares. Neither is known of every other program's nodes. */
      logEnd: LogEnd | undefined;
      candidateLogEnd: LogEnd | undefined;
      reason: string;
      rule: string;
    }
  | {
      type: 'leaderElected';
      term: number;
      leaderId: NodeId;
      votes: readonly NodeId[];
      /** Of the entries of its term. Not known of etcd. */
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
      /** Index of its entry; 0 for the configuration that the node was started with. */
      index: number;
      configuration: Configuration;
      /** False: in force on this node, but a new leader may still replace it. */
      committed: boolean;
      reason: string;
      rule: string;
    }
  | { type: 'transferEnded'; term: number; target: NodeId; completed: boolean; rule: string };
