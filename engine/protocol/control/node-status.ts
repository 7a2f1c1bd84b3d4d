// What a node tells its parent process and its /status page about itself: a status several times a second, and events as
// they happen. Plain data that survives JSON and structured cloning.
import type { Configuration, MessageType, NodeId, RaftEvent, Role } from '../../raft/types.ts';
import type { DiskPlace } from './disk-page.ts';
import type { EntryBatch, EntrySteps } from './entry-view.ts';
import type { NodeFaults } from './faults.ts';
import type { RecentSyncs } from './recent-syncs.ts';
import type { RecordedMessage } from './recorded-message.ts';
import type { RecoveryStatus } from './recovery-report.ts';
import type { RequestsEvent } from './request-report.ts';

export const NODE_STATUS_VERSION = 2;

/**
 * An alarm. `noSpace` means a full disk, and `storeFull` a keyspace at its limit. Only etcd raises `dataDiffers`, after
 * comparing its members.
 */
export type Alarm = (typeof ALARMS)[number];

export const ALARMS = [
  'noSpace',
  'storeFull',
  'dataDiffers',
  'diskHung',
  'refetching',
  'diverged',
  'noQuorum',
] as const;

/** A leader's view of one follower: Raft paper figure 2, with etcd's flow states. */
export interface FollowerProgress {
  id: NodeId;
  /** `probe`: one message in flight. `replicate`: pipelined. `snapshot`: paused until a snapshot is installed. */
  state: 'probe' | 'replicate' | 'snapshot';
  matchIndex: number;
  nextIndex: number;
  inflightMessages: number;
  inflightBytes: number;
  /** Whether the leader has heard from the follower within the last election timeout. */
  recentActive: boolean;
  /** The number of entries that the follower has not acknowledged. */
  lagEntries: number;
  /** How long the follower has been missing an entry of the leader's log; 0 if it has caught up. */
  lagMs: number;
  learner: boolean;
  /** The progress of the snapshot being sent to the follower, or null. */
  snapshot: { sentBytes: number; totalBytes: number } | null;
}

export interface DiskSnapshot {
  /** The index of the last entry in the snapshot. */
  index: number;
  term: number;
  sizeBytes: number;
}

/** Traffic on the link to one peer, counted since this process started. */
export interface LinkStatus {
  peer: NodeId;
  /** Whether this node's outgoing connection to the peer is open. */
  connected: boolean;
  queuedBytes: number;
  sent: Partial<Record<MessageType, number>>;
  received: Partial<Record<MessageType, number>>;
  entriesSent: number;
  bytesSent: number;
  /** The number of messages dropped because of a missing connection, a full queue or an injected fault. */
  dropped: number;
  /** The part of `dropped` that came from the peer. Absent if it is 0, and in older recordings. */
  droppedInbound?: number;
  /** The smoothed heartbeat round-trip time in milliseconds; null before the first measurement. */
  roundTripMs: number | null;
  /** Whether each connection is open and uses TLS. Absent on a node without a certificate. */
  tls?: { outgoing: boolean; incoming: boolean };
  /** Why the last handshake with the peer failed. Absent if the peer is merely unreachable, and after a success. */
  handshakeError?: string;
}

export interface RaftStatus {
  role: Role;
  currentTerm: number;
  /** The candidate that this node voted for in the current term, or 0. */
  votedFor: NodeId;
  /** Whether the term and vote are durable. Null if unknown, in a cluster view in which events have changed them. */
  hardStateSynced: boolean | null;
  /** The leader's ID, or 0 if this node knows no leader. */
  leaderId: NodeId;
  firstIndex: number;
  lastIndex: number;
  lastLogTerm: number;
  /**
   * The newest 32 runs of entries with the same term, oldest first, as `[firstIndex, term]`. Each run ends where the
   * next begins, and the last at `lastIndex`. Empty for an empty log.
   */
  logTerms: readonly (readonly [firstIndex: number, term: number])[];
  commitIndex: number;
  lastApplied: number;
  lastIncludedIndex: number;
  /** Size of the entries in memory. */
  logBytes: number;
  /** Milliseconds since the election timer was reset. It fires at the randomized `electionTimeoutMs`. */
  electionElapsedMs: number;
  electionTimeoutMs: number;
  /** The vote responses received in the current campaign. */
  votes: readonly { id: NodeId; granted: boolean }[];
  configuration: Configuration;
  /**
   * The log index of the configuration, or 0 for the initial one. A new leader may replace it if it is above
   * `commitIndex`.
   */
  configurationIndex: number;
  /** The target of the leadership transfer in progress, or 0. */
  leadTransferee: NodeId;
  /** The inclusive range of entries that this node must recover before it votes again. `to` is 0 while unknown. */
  refetching: { from: number; to: number } | null;
  progress: readonly FollowerProgress[];
}

export interface DiskStatus {
  segments: number;
  /** The file name of the oldest segment. Earlier releases and other engines omit it. */
  oldestSegment?: string | undefined;
  /** The size of the log segments, including the prepared one. It grows in steps, because space is preallocated. */
  bytes: number;
  syncedIndex: number;
  syncsTotal: number;
  entriesSyncedTotal: number;
  syncP50Ms: number;
  syncP99Ms: number;
  syncInFlightMs: number;
  /** Absent for etcd and in older recordings. */
  recent?: RecentSyncs | undefined;
  /** The snapshots on disk, newest first. */
  snapshots: readonly DiskSnapshot[];
  /** The bytes written so far of the snapshot in progress, or null. */
  snapshotWrittenBytes: number | null;
}

/** How the log relates to the snapshots. */
export interface CompactionStatus {
  /** The term of the entry at `lastIncludedIndex`. */
  lastIncludedTerm: number;
  /** The index at which the log files begin. */
  firstStoredIndex: number;
  /** The part of `logBytes` that the newest snapshot covers. */
  coveredBytes: number;
  /** The size of the log after the newest snapshot at which the next one is due; 0 if none is automatic. */
  intervalBytes: number;
}

/** Snapshot activity. The totals count from the start of this process. */
export interface SnapshotStatus {
  /** Attempts to take a snapshot of this node's state that failed. */
  failedTotal: number;
  /** Snapshots that this node sent and a follower installed. */
  sentTotal: number;
  /** Snapshots that this node received and installed. */
  receivedTotal: number;
  /** Errors while sending, receiving or installing a snapshot. */
  transfersFailedTotal: number;
  /** Whether a leader has begun to send this node a snapshot that it still needs and has not installed yet. */
  isReceiving: boolean;
  /** While `isReceiving`, the error of the last attempt that failed. Absent if none has failed. */
  receiveError?: string;
}

/** Connections that do not belong to the app, with the same client name. */
export interface OutsideClient {
  /** Empty for connections without a name. */
  name: string;
  connections: number;
}

/** Client statistics since this process started. */
export interface ClientStatus {
  connections: number;
  readsTotal: number;
  writesTotal: number;
  errorsTotal: number;
  redirectsTotal: number;
  /** Request latency from arrival to reply, over about the last second. */
  writeP50Ms: number;
  writeP99Ms: number;
  readP50Ms: number;
  readP99Ms: number;
  /** The median write latency within the last two seconds; 0 without writes. Absent for etcd and in older recordings. */
  recentWriteMs?: number;
}

export interface ProcessStatus {
  pid: number;
  /** Monotonic uptime. To compute a rate, divide the change of a counter by the change of `uptimeMs`. */
  uptimeMs: number;
  residentBytes: number;
  /** The client address, as `host:port`. */
  clientAddress: string;
  peerAddress: string;
  dataDir: string;
}

/** The first few keys in byte order, with their values. Long keys and values are shortened. */
export type StatePreview = readonly (readonly [key: string, value: string])[];

export interface KeyspaceStatus {
  keys: number;
  /** The total size of keys and values. */
  bytes: number;
  /** Index of the last entry that changed a key. */
  revision: number;
  /** Present only in a sandbox. */
  preview?: StatePreview;
}

/** A cluster member, as currently known to this node. */
export interface MemberStatus {
  id: NodeId;
  /** The member's role. An `outgoing` voter is being removed, and its vote counts until the change completes. */
  role: 'voter' | 'learner' | 'outgoing';
  /** The client and peer addresses, as `host:port`; empty if unknown. */
  client: string;
  peer: string;
}

/** Status fields specific to an etcd member. */
export interface EtcdFigures {
  version: string;
  /** The member ID in hexadecimal, as in etcd's tools and logs. */
  memberId: string;
  /** The size of the database file, of which `storeBytesInUse` is in use. */
  storeBytes: number;
  storeBytesInUse: number;
  /** The database size at which etcd rejects writes, or null if unknown. */
  quotaBytes: number | null;
  /** The errors that etcd reports. */
  errors: readonly string[];
}

/** The log entries from `first` to `last`. */
export interface IndexRange {
  first: number;
  last: number;
}

/** Where injected faults have hit the log since this process started. */
export interface InjectedPlaces {
  /** The byte with the most recently flipped bit. */
  bitFlip?: DiskPlace;
  /** The first byte that is not durable although its fsync succeeded. */
  unsynced?: DiskPlace;
  /** The entries that are not durable although their fsync succeeded. */
  unwritten?: readonly IndexRange[];
  /** The start of the last batch whose write or fsync failed. */
  failed?: DiskPlace;
  /** The entries that exist only in a sandbox's simulated page cache. */
  cached?: IndexRange;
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
  /** The Unix time in milliseconds by this node's wall clock, which may jump. For display only. */
  at: number;
  raft: RaftStatus;
  /** The members in ascending ID order. This node is absent if it was removed or has not been added yet. */
  members: readonly MemberStatus[];
  disk: DiskStatus;
  /** Absent for etcd and in older recordings. */
  snapshots?: SnapshotStatus;
  /** Absent for etcd and in older recordings. */
  compaction?: CompactionStatus;
  links: readonly LinkStatus[];
  clients: ClientStatus;
  /** Only a Quorumlab process reports them, and only to its parent, because `CLIENT LIST` requires the password. */
  outsideClients?: readonly OutsideClient[];
  keyspace: KeyspaceStatus;
  process: ProcessStatus;
  faults: NodeFaults;
  /** Present if an injected fault has flipped a bit in this process's files, or has left acknowledged data unsynced. */
  injectedDamage?: 'bitFlip' | 'unsynced';
  injectedPlaces?: InjectedPlaces;
  /** Present while the node is fenced: the last leader whose history differed from its own. [L12] */
  divergedFrom?: NodeId;
  /** As in `NodeEvent`. */
  isClockMeasured?: true;
  /** The recovery at this process's start. Absent after a first start, for etcd and in older recordings. */
  recovery?: RecoveryStatus;
  alarms: readonly Alarm[];
  /** Present only for etcd. `reports` in engine-profile.ts says which of the other fields hold real values. */
  etcd?: EtcdFigures;
}

/** An event that originates outside the Raft core. */
export type HostEvent =
  | { type: 'started'; clientAddress: string; peerAddress: string; lastIndex: number; recoveryMs: number }
  | { type: 'recovery'; message: string; lostBytes: number; rule: string; isCovered?: true }
  | { type: 'stopping'; reason: string }
  | { type: 'diskFailed'; operation: string; code: string; message: string; rule: string; place?: DiskPlace }
  | { type: 'snapshotTaken'; index: number; sizeBytes: number; elapsedMs: number; rule: string }
  | { type: 'snapshotInstalled'; index: number; sizeBytes: number; from: NodeId; rule: string }
  | { type: 'snapshotSent'; index: number; sizeBytes: number; to: NodeId; rule: string }
  /** A snapshot was aborted. The state is unchanged. */
  | { type: 'snapshotFailed'; message: string; rule: string }
  | { type: 'alarmRaised'; alarm: Alarm; message: string }
  | { type: 'alarmCleared'; alarm: Alarm }
  | { type: 'faultsChanged'; faults: NodeFaults }
  | { type: 'peerConnected'; peer: NodeId }
  | { type: 'peerDisconnected'; peer: NodeId; reason: string }
  /** Reported only for election messages. Other messages are counted in LinkStatus. */
  | { type: 'messageSent'; message: MessageType; peer: NodeId; term: number }
  | { type: 'messageReceived'; message: MessageType; peer: NodeId; term: number; granted: boolean | null };

/**
 * The messages from 250 ms before an election, fault or similar event until 1 s after it. Used by the space-time
 * diagram and not shown in the event log.
 */
export interface MessagesEvent {
  type: 'messages';
  /** The messages in the order in which this node sent and received them. */
  messages: readonly RecordedMessage[];
  /** The number of messages omitted to limit the volume. Heartbeats and replication are omitted first. */
  dropped: number;
  /** The progress of entries during this period. Absent for etcd and in older recordings. */
  entries?: EntrySteps<readonly EntryBatch[]>;
}

/** The log position of a write whose request had a trace ID. The node that received the request reports it. */
export interface WriteAcceptedEvent {
  type: 'writeAccepted';
  traceId: number;
  index: number;
  term: number;
  leaderId: NodeId;
  voters: readonly NodeId[];
}

export interface NodeEvent {
  nodeId: NodeId;
  /** Increases by one with each event of this process. */
  sequence: number;
  /** The Unix time in fractional milliseconds, by this node's wall clock. */
  at: number;
  /** Set by a parent process that has converted `at` to its own clock, so that it is valid however late it arrives. */
  isClockMeasured?: true;
  event: RaftEvent | HostEvent | MessagesEvent | WriteAcceptedEvent | RequestsEvent;
}
