// Builds a NodeStatus from the figures of a node's parts. Runs several times a second, never for each request.

import type { Clock } from '../../platform/clock.ts';
import type { ProcessFacts } from '../../platform/process-facts.ts';
import type { NodeFaults } from '../../protocol/control/faults.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import {
  type Alarm,
  type KeyspaceStatus,
  type LinkStatus,
  type MemberStatus,
  NODE_STATUS_VERSION,
  type NodeStatus,
  type RaftStatus,
} from '../../protocol/control/node-status.ts';
import { VERSION } from '../../protocol/control/version.ts';
import type { ItemLimits, RequestId } from '../../protocol/json-lines/line.ts';
import { type StatusReply, statusReply } from '../../protocol/json-lines/reply.ts';
import type { CoreStatus } from '../../raft/status.ts';
import type { ClientCounters } from '../../server/requests/client-counters.ts';
import type { LogStoreStatus } from '../../storage/types.ts';
import type { FollowerLag } from './follower-lag.ts';
import type { NodeSnapshots } from './node-snapshots.ts';

export interface StatusSources {
  clock: Clock;
  process: ProcessFacts;
  config: NodeConfig;
  tickIntervalMs: number;
  /** By `clock.now()`. */
  startedAt: number;
  /** Number of the last event. */
  sequence: number;
  raft: CoreStatus;
  lastIncludedTerm: number;
  members: readonly MemberStatus[];
  store: LogStoreStatus;
  links: readonly LinkStatus[];
  keyspace: KeyspaceStatus;
  connections: number;
  counters: ClientCounters;
  lag: FollowerLag;
  snapshots: NodeSnapshots;
  faults: NodeFaults;
  alarms: readonly Alarm[];
  clientAddress: string;
  peerAddress: string;
}

export function buildStatus(sources: StatusSources): NodeStatus {
  const { config, counters, clock, process } = sources;
  const now = clock.now();
  const { store } = sources;
  const write = counters.writeLatency.read(now);
  const read = counters.readLatency.read(now);
  return {
    version: NODE_STATUS_VERSION,
    nodeId: config.nodeId,
    clusterId: config.clusterId,
    sequence: sources.sequence,
    at: clock.wallTime(),
    raft: buildRaftStatus(sources, now),
    members: sources.members,
    disk: {
      segments: store.segments,
      oldestSegment: store.oldestSegment,
      bytes: store.bytes,
      syncedIndex: store.syncedIndex,
      syncsTotal: store.syncsTotal,
      entriesSyncedTotal: store.entriesSyncedTotal,
      syncP50Ms: store.syncP50Ms,
      syncP99Ms: store.syncP99Ms,
      syncInFlightMs: store.syncInFlightMs,
      recent:
        store.recent && (sources.raft.role === 'leader' ? store.recent : { ...store.recent, listed: [] }),
      snapshots: sources.snapshots.onDisk,
      snapshotWrittenBytes: sources.snapshots.writtenBytes,
    },
    snapshots: sources.snapshots.status,
    compaction: {
      lastIncludedTerm: sources.lastIncludedTerm,
      firstStoredIndex: store.firstStoredIndex ?? store.firstIndex,
      ...sources.snapshots.compaction,
    },
    links: sources.links,
    clients: {
      connections: sources.connections,
      readsTotal: counters.readsTotal,
      writesTotal: counters.writesTotal,
      errorsTotal: counters.errorsTotal,
      redirectsTotal: counters.redirectsTotal,
      writeP50Ms: write.p50Ms,
      writeP99Ms: write.p99Ms,
      readP50Ms: read.p50Ms,
      readP99Ms: read.p99Ms,
      recentWriteMs: counters.writeLatency.recentMedianMs(),
    },
    keyspace: sources.keyspace,
    process: {
      pid: process.pid,
      uptimeMs: Math.round(now - sources.startedAt),
      residentBytes: process.residentBytes(),
      clientAddress: sources.clientAddress,
      peerAddress: sources.peerAddress,
      dataDir: config.dataDir,
    },
    faults: sources.faults,
    alarms: sources.alarms,
  };
}

function buildRaftStatus(sources: StatusSources, now: number): RaftStatus {
  sources.lag.observe(sources.raft, now);
  const { stableIndex, electionElapsedTicks, electionTimeoutTicks, ...status } = sources.raft;
  const { lastIndex } = status;
  // Unlike a spread followed by new fields, Object.assign does not make V8 create a hidden class for each object.
  return Object.assign(status, {
    electionElapsedMs: electionElapsedTicks * sources.tickIntervalMs,
    electionTimeoutMs: electionTimeoutTicks * sources.tickIntervalMs,
    progress: status.progress.map((follower) =>
      Object.assign({}, follower, {
        lagEntries: Math.max(0, lastIndex - follower.matchIndex),
        lagMs: sources.lag.lagMs(follower, lastIndex, now),
        snapshot: sources.snapshots.progressOf(follower.id),
        learner: status.configuration.learners.includes(follower.id),
      }),
    ),
  });
}

export type OriginStatus = Pick<StatusReply, 'origin' | 'founding'>;

/** The reply to the `status` command of the JSON line protocol. */
export function statusReplyOf(
  id: RequestId,
  status: NodeStatus,
  limits: ItemLimits,
  origin?: OriginStatus,
): string {
  const { keyBytesMax, valueBytesMax, bulkItemsMax, lineBytesMax } = limits;
  const { raft, links, keyspace, members } = status;
  return statusReply(id, {
    version: VERSION,
    node_id: status.nodeId,
    cluster_id: status.clusterId,
    ...origin,
    role: raft.role,
    currentTerm: raft.currentTerm,
    leader_id: raft.leaderId === 0 ? null : raft.leaderId,
    leader: members.find((member) => member.id === raft.leaderId)?.client ?? null,
    commitIndex: raft.commitIndex,
    lastApplied: raft.lastApplied,
    lastIndex: raft.lastIndex,
    keys: keyspace.keys,
    alarms: status.alarms,
    limits: { keyBytesMax, valueBytesMax, bulkItemsMax, lineBytesMax },
    members,
    peers: links.map((link) => ({
      id: link.peer,
      address: members.find((member) => member.id === link.peer)?.peer ?? '',
      connected: link.connected,
      handshake_error: link.handshakeError,
      matchIndex: raft.progress.find((follower) => follower.id === link.peer)?.matchIndex ?? null,
    })),
  });
}
