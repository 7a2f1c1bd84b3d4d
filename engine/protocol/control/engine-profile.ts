// Describes each kind of cluster: what it supports, and which status fields its nodes report.
import type { LinkEffect } from './faults.ts';
import type { NodeStatus } from './node-status.ts';

/** An operation or fault that a kind of cluster may lack. */
export type Capability =
  | 'elections'
  | 'snapshots'
  | 'disks'
  | 'wipe'
  | 'loss'
  | 'entries'
  | 'killPoints'
  | 'clientFaults'
  | 'members'
  | 'timeouts'
  | 'timing'
  | 'steps'
  | 'sentinel'
  | 'redis'
  | 'tls'
  /** Listing and editing keys. */
  | 'keys'
  /** A node keeps its state across a restart. */
  | 'persistence'
  /** The writes and the read-back around Kill leader. */
  | 'failoverTest'
  /** The backend can start or attach to another cluster. */
  | 'otherClusters';

/** A part of `NodeStatus`. The status of a node that does not report it holds a placeholder, which must not be shown. */
export type StatusField =
  /** The time at which the node built the status. */
  | 'time'
  /** The bounds and the terms of the log, and the vote that is stored with it. */
  | 'log'
  /** A leader's view of its followers. */
  | 'progress'
  | 'disk'
  /** The writes that each fsync covers. */
  | 'groupCommit'
  | 'links'
  /** The messages that each link has dropped. */
  | 'drops'
  | 'alarms'
  | 'keyCount'
  | 'writeLatency';

export interface EngineProfile {
  label: string;
  /** The capabilities that this kind lacks, each with the message to show, without its full stop. */
  unsupported: Partial<Record<Capability, string>>;
  reports: readonly StatusField[];
  /** The status is assembled from the lines of a recording. A value that no line has set is 0. */
  isPartial: boolean;
  /** An adapter polls the node and builds its status. The client counters in that status are up to two seconds old. */
  isPolled: boolean;
  /** The meaning of the number in a client reply: a log index or a store revision. */
  replyIndex: 'index' | 'revision';
  /** Whether a read that reaches a new leader before its first commit delays other reads. */
  stallsEarlyReads: boolean;
  /** A node reports no status until it has joined a quorum, which a partition can prevent. */
  needsQuorumToStart: boolean;
  /** The backend carries the nodes' messages. It holds them while the timers run, and cuts the links of any node. */
  relaysMessages: boolean;
  /** The command-line client that example commands use. */
  tool: 'quorumlab' | 'etcdctl';
  /** The add-on that has parts of the window for this kind, by its name in src/renderer/addons.ts. */
  addon?: string;
}

const QUORUMLAB_PROFILE: EngineProfile = {
  label: 'Quorumlab',
  unsupported: {},
  reports: [
    'time',
    'log',
    'progress',
    'disk',
    'groupCommit',
    'links',
    'drops',
    'alarms',
    'keyCount',
    'writeLatency',
  ],
  isPartial: false,
  isPolled: false,
  replyIndex: 'index',
  stallsEarlyReads: false,
  needsQuorumToStart: false,
  relaysMessages: false,
  tool: 'quorumlab',
};

export const ETCD_PROFILE = {
  label: 'etcd',
  unsupported: {
    elections: 'etcd cannot start an election on request. Make the leader step down, or kill it',
    disks: 'etcd nodes do not support disk faults. Kill or pause the node, or cut its links',
    snapshots: 'etcd cannot take a snapshot on request. It takes one automatically every 100,000 entries',
    loss: 'etcd links do not support packet loss, because its peers use TCP. Cut or delay the link instead',
    entries: 'etcd does not expose its log entries',
    killPoints: 'etcd cannot be killed at a point of a write. Run "kill leader" without --at',
    clientFaults:
      "etcd does not support the faults of a client's link. Kill or pause the client's node instead",
    members: 'etcd membership cannot be changed from Quorumlab. Use etcdctl member add, promote or remove',
    timeouts: 'etcd randomizes its election timeouts, so they cannot be set per node',
    timing:
      'etcd nodes keep their own election settings. Only their speed can be changed, with Slow or "pace"',
    steps: 'etcd does not support step mode. Run "sandbox" to step through a cluster of Quorumlab nodes',
    wipe: 'etcd does not let a wiped member rejoin. Remove and add the member with etcdctl, or reset the cluster',
    sentinel:
      'Redis Sentinel is not available with etcd, which does not support the Redis protocol. Omit --as',
    redis: 'etcd does not support the Redis protocol',
    tls: '--tls-cert is not supported for a local etcd cluster. Omit the TLS options',
  },
  reports: ['time', 'progress', 'disk', 'links', 'alarms'],
  isPartial: false,
  isPolled: true,
  replyIndex: 'revision',
  stallsEarlyReads: true,
  needsQuorumToStart: true,
  relaysMessages: false,
  tool: 'etcdctl',
  addon: 'etcd',
} satisfies EngineProfile;

/** Nodes of other programs, whose status is assembled from a recording. */
export const THIRD_PARTY_PROFILE: EngineProfile = {
  ...QUORUMLAB_PROFILE,
  label: 'third-party nodes',
  reports: ['log'],
  isPartial: true,
};

/** The kinds of cluster that Quorumlab can start or attach to, by the value of `--engine`. */
export type ClusterEngine = 'quorumlab' | 'etcd';

export const PROFILES: Readonly<Record<ClusterEngine, EngineProfile>> = {
  quorumlab: QUORUMLAB_PROFILE,
  etcd: ETCD_PROFILE,
};

/** Derives the profile from a status, because recordings do not store it. */
export function profileOf({ clusterId, etcd }: NodeStatus): EngineProfile {
  if (etcd !== undefined) return ETCD_PROFILE;
  return clusterId === '' ? THIRD_PARTY_PROFILE : QUORUMLAB_PROFILE;
}

export function supports({ unsupported }: EngineProfile, capability: Capability): boolean {
  return unsupported[capability] === undefined;
}

export function reports(status: NodeStatus, field: StatusField): boolean {
  return profileOf(status).reports.includes(field);
}

/** Returns why this kind of cluster cannot apply the effect to a link, or null if it can. */
export function linkRefusal({ unsupported }: EngineProfile, { kind }: LinkEffect): string | null {
  return kind === 'cut' || kind === 'delay' ? null : (unsupported.loss ?? null);
}
