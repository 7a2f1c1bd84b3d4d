// What a node tells its parent process and its /status page about itself: a status several times a second, and events as
// they happen. Plain data that survives JSON and structured cloning.
import type { Configuration, MessageType, NodeId, RaftEvent, Role } from '../../raft/types.ts';
import type { EntryBatch, EntrySteps } from './entry-view.ts';
import type { NodeFaults } from './faults.ts';
import type { RecordedMessage } from './recorded-message.ts';

export const NODE_STATUS_VERSION = 2;

/** `noSpace` is about the disk, `storeFull` about a limit for the keys. Only of etcd: `dataDiffers`, when it has compared its members. */
export type Alarm =
  | 'noSpace'
  | 'storeFull'
  | 'dataDiffers'
  | 'diskHung'
  | 'refetching'
  | 'diverged'
  | 'noQuorum';

/** A leader's view of one follower: Raft paper figure 2, with etcd's flow states. */
export interface FollowerProgress {
  id: NodeId;
  /** `probe`: one message at a time. `replicate`: many. `snapshot`: none until a snapshot is installed. */
  state: 'probe' | 'replicate' | 'snapshot';
  matchIndex: number;
  nextIndex: number;
  inflightMessages: number;
  inflightBytes: number;
  /** Heard from within the last election timeout. */
  recentActive: boolean;
  /** Entries that the leader has and the follower has not acknowledged. */
  lagEntries: number;
  /** For how long the follower has lacked an entry of the leader's log; 0 when it lacks none. */
  lagMs: number;
  learner: boolean;
  /** Progress of the snapshot that is being sent to it; null when none is. */
  snapshot: { sentBytes: number; totalBytes: number } | null;
}

export interface DiskSnapshot {
  /** The last entry in it. */
  index: number;
  term: number;
  sizeBytes: number;
}

/** Traffic on the link to one peer, counted since this process started. */
export interface LinkStatus {
  peer: NodeId;
  /** This node's outgoing connection to the peer stands. */
  connected: boolean;
  queuedBytes: number;
  sent: Partial<Record<MessageType, number>>;
  received: Partial<Record<MessageType, number>>;
  entriesSent: number;
  bytesSent: number;
  /** Messages thrown away: no connection, a full queue or an injected fault. */
  dropped: number;
  /** Smoothed round trip of heartbeats in milliseconds; null before the first. */
  roundTripMs: number | null;
}

export interface RaftStatus {
  role: Role;
  currentTerm: number;
  /** 0: no vote in this term. */
  votedFor: NodeId;
  /** False: term and vote are not on disk yet, and bind nobody. Null: not known, in a picture in which events have changed them. */
  hardStateSynced: boolean | null;
  /** 0: nobody leads as far as this node knows. */
  leaderId: NodeId;
  firstIndex: number;
  lastIndex: number;
  lastLogTerm: number;
  /**
   * The log as runs of entries of one term, oldest first: `[firstIndex, term]`, up to where the next run begins, the
   * last one up to `lastIndex`. The newest 32; empty for an empty log.
   */
  logTerms: readonly (readonly [firstIndex: number, term: number])[];
  commitIndex: number;
  lastApplied: number;
  lastIncludedIndex: number;
  /** Size of the entries in memory. */
  logBytes: number;
  /** Milliseconds since the election timer was last reset, and the timeout drawn for it. */
  electionElapsedMs: number;
  electionTimeoutMs: number;
  /** While campaigning: who answered what. */
  votes: readonly { id: NodeId; granted: boolean }[];
  configuration: Configuration;
  /** Index of its entry. Above `commitIndex`, a new leader may still replace it. 0: the node was started with it. */
  configurationIndex: number;
  /** The successor while leadership is being handed over, else 0. */
  leadTransferee: NodeId;
  /** Entries still missing before this node has a vote again, both ends included; `to` 0 while unknown. */
  refetching: { from: number; to: number } | null;
  progress: readonly FollowerProgress[];
}

export interface DiskStatus {
  segments: number;
  /** Size of the segments. It grows in steps, because room is made ahead of what is written. */
  bytes: number;
  syncedIndex: number;
  syncsTotal: number;
  entriesSyncedTotal: number;
  syncP50Ms: number;
  syncP99Ms: number;
  syncInFlightMs: number;
  /** Newest first. */
  snapshots: readonly DiskSnapshot[];
  /** Bytes of the snapshot that is being written; null when none is. */
  snapshotWrittenBytes: number | null;
}

/** Counted since this process started. */
export interface ClientStatus {
  connections: number;
  readsTotal: number;
  writesTotal: number;
  errorsTotal: number;
  redirectsTotal: number;
  /** Latencies of the requests of about the last second, from their arrival to the reply. */
  writeP50Ms: number;
  writeP99Ms: number;
  readP50Ms: number;
  readP99Ms: number;
}

export interface ProcessStatus {
  pid: number;
  /** Never goes back. To get a rate, divide the difference of a counter by that of `uptimeMs`. */
  uptimeMs: number;
  residentBytes: number;
  /** `host:port` */
  clientAddress: string;
  peerAddress: string;
  dataDir: string;
}

export interface KeyspaceStatus {
  keys: number;
  /** Keys and values together. */
  bytes: number;
  /** Index of the last entry that changed a key. */
  revision: number;
}

/** A member of the cluster, as this node knows it now. */
export interface MemberStatus {
  id: NodeId;
  /** `outgoing`: being removed; its vote counts until the change is done. */
  role: 'voter' | 'learner' | 'outgoing';
  /** `host:port` for clients and for peers; empty while not known. */
  client: string;
  peer: string;
}

/** Of a member of an etcd cluster. */
export interface EtcdFigures {
  version: string;
  /** As etcd's own tools and logs write it: in hexadecimal. */
  memberId: string;
  /** The file with the keys, and how much of it is in use. */
  storeBytes: number;
  storeBytesInUse: number;
  /** Writes are refused when the file is as large. Null: not known. */
  quotaBytes: number | null;
  /** What etcd says is wrong, in its own words. */
  errors: readonly string[];
}

export interface NodeStatus {
  version: typeof NODE_STATUS_VERSION;
  nodeId: NodeId;
  clusterId: string;
  /**
   * Sequence number of this process's last event before this status. A status with a lower number than an event was
   * built before that event.
   */
  sequence: number;
  /** Milliseconds since 1970 by this node's wall clock, which may jump: for people. */
  at: number;
  raft: RaftStatus;
  /** By rising id. This node is missing if it was removed or has not been taken in yet. */
  members: readonly MemberStatus[];
  disk: DiskStatus;
  links: readonly LinkStatus[];
  clients: ClientStatus;
  keyspace: KeyspaceStatus;
  process: ProcessStatus;
  faults: NodeFaults;
  alarms: readonly Alarm[];
  /** Present only for etcd. `reports` in engine-profile.ts says which of the other fields hold real values. */
  etcd?: EtcdFigures;
}

/** What happens in a node outside of the Raft core. */
export type HostEvent =
  | { type: 'started'; clientAddress: string; peerAddress: string; lastIndex: number; recoveryMs: number }
  | { type: 'recovery'; message: string; lostBytes: number; rule: string }
  | { type: 'stopping'; reason: string }
  | { type: 'diskFailed'; operation: string; code: string; message: string; rule: string }
  | { type: 'snapshotTaken'; index: number; sizeBytes: number; elapsedMs: number; rule: string }
  | { type: 'snapshotInstalled'; index: number; sizeBytes: number; from: NodeId; rule: string }
  /** The snapshot was given up; the state is as before. */
  | { type: 'snapshotFailed'; message: string; rule: string }
  | { type: 'alarmRaised'; alarm: Alarm; message: string }
  | { type: 'alarmCleared'; alarm: Alarm }
  | { type: 'faultsChanged'; faults: NodeFaults }
  | { type: 'peerConnected'; peer: NodeId }
  | { type: 'peerDisconnected'; peer: NodeId; reason: string }
  /** Only messages about elections. All others are counted in LinkStatus. */
  | { type: 'messageSent'; message: MessageType; peer: NodeId; term: number }
  | { type: 'messageReceived'; message: MessageType; peer: NodeId; term: number; granted: boolean | null };

/**
 * For the space-time diagram: every message from a quarter of a second before an election, a fault or the like until a
 * second after it. Not for the list of events.
 */
export interface MessagesEvent {
  type: 'messages';
  /** In the order in which this node sent and received them. */
  messages: readonly RecordedMessage[];
  /** Messages left out because there were too many: heartbeats and replication first. */
  dropped: number;
  /** How far entries came in this time. Absent with etcd, and on older tapes. */
  entries?: EntrySteps<readonly EntryBatch[]>;
}

export interface NodeEvent {
  nodeId: NodeId;
  /** Rises by one with each event of this process. */
  sequence: number;
  /** Milliseconds since 1970, with a fraction, by this node's wall clock. */
  at: number;
  event: RaftEvent | HostEvent | MessagesEvent;
}
