// Asks a member of an etcd cluster how it sees itself and the others, and tells it as one of our own nodes would. What etcd
// does not tell keeps the value of src/analysis/model/external-nodes.ts, and `etcd` in the status says that it is not to be shown.
//
//   const reader = new MemberReader(new EtcdGateway({ url }), ({ name }) => Number(name.slice(1)));
//   const status = await reader.read();

import type {
  EtcdFigures,
  FollowerProgress,
  LinkStatus,
  NodeStatus,
} from '../../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { foreignProcess, foreignStatus } from '../../../analysis/model/external-nodes.ts';
import type { EtcdMember, StatusAnswer } from './answers.ts';
import { FollowerLag } from './follower-lag.ts';
import { FollowerReader } from './follower-reader.ts';
import { addressIn, type EtcdGateway } from './gateway.ts';
import { type Histogram, Metrics, quantileBetween } from './metrics.ts';

/** Members and metrics change slowly, and cost etcd more than a status. */
const SLOW_INTERVAL_MS = 2_000;
/** As etcd's errors name them. */
const ALARMS = [
  ['storeFull', 'NOSPACE'],
  ['dataDiffers', 'CORRUPT'],
] as const;
const KV = { grpc_service: 'etcdserverpb.KV', grpc_code: 'OK' };

interface Slow {
  at: number;
  members: readonly EtcdMember[];
  metrics: Metrics;
  syncs: Histogram;
  syncP50Ms: number;
  syncP99Ms: number;
  /** By the id of the member. */
  trips: ReadonlyMap<string, Trips>;
}

/** How often the round trip to a member was measured, the sum of it in seconds, and the mean since the reading before. */
interface Trips {
  count: number;
  sum: number;
  meanMs: number | null;
}

export type ListMembers = (gateway: EtcdGateway, deadlineMs?: number) => Promise<readonly EtcdMember[]>;

/** Learners refuse it. */
export const listMembersOf: ListMembers = async (gateway, deadlineMs) => {
  // Not linearizable, so that a member without a majority answers too. etcd 3.4 ignores the field and always answers so.
  const body = { linearizable: false };
  const { members = [] } = await gateway.call<{ members?: readonly EtcdMember[] }>(
    '/v3/cluster/member/list',
    body,
    deadlineMs,
  );
  return members;
};

export interface MemberReaderOptions {
  listMembers?: ListMembers;
  appliedOf?: (member: EtcdMember) => number;
}

export class MemberReader {
  readonly #gateway: EtcdGateway;
  readonly #nodeIdOf: (member: EtcdMember) => NodeId;
  readonly #followers: FollowerReader | null;
  readonly #lag = new FollowerLag();
  readonly #appliedOf: (member: EtcdMember) => number;
  readonly #listMembers: ListMembers;
  readonly #firstReadAt = Date.now();
  #slow: Slow | null = null;
  /** The commit index of the last successful poll. */
  #previousCommitIndex: number | null = null;

  /**
   * `nodeIdOf`: the number by which the window knows a member, from 1 up and always the same. `appliedOf`: how far another member
   * is, 0 when that is not known; without it, a leader asks its followers itself.
   */
  constructor(
    gateway: EtcdGateway,
    nodeIdOf: (member: EtcdMember) => NodeId,
    { listMembers = listMembersOf, appliedOf }: MemberReaderOptions = {},
  ) {
    this.#gateway = gateway;
    this.#listMembers = listMembers;
    this.#nodeIdOf = nodeIdOf;
    const followers = appliedOf === undefined ? new FollowerReader(gateway.endpoint) : null;
    this.#followers = followers;
    this.#appliedOf = appliedOf ?? ((member) => followers?.ask(member) ?? 0);
  }

  /** Rejects with an EtcdError when the member does not answer, as one does that has not found its cluster yet. */
  async read(deadlineMs?: number): Promise<NodeStatus> {
    const slow = await this.#readSlow(deadlineMs);
    // Last, so that a status shows that the member answered just now.
    const answer = await this.#gateway.call<StatusAnswer>('/v3/maintenance/status', {}, deadlineMs);
    const own = answer.header.member_id ?? '';
    const idOf = (etcdId: string | undefined) => {
      const member = slow.members.find(({ ID }) => ID === etcdId);
      return member === undefined ? 0 : this.#nodeIdOf(member);
    };
    const nodeId = idOf(own);
    const leads = answer.leader === own;
    const commitIndex = Number(answer.raftIndex ?? 0);
    const status = foreignStatus(nodeId, foreignProcess(nodeId, 0), []);
    const figures = figuresOf(answer, slow.metrics);
    const others = slow.members.filter(({ ID }) => ID !== own);
    const startedAtS = slow.metrics.sum('process_start_time_seconds');
    const progress = leads ? this.#progress(others, slow.metrics, commitIndex) : [];
    if (!leads) this.#followers?.refresh();
    this.#previousCommitIndex = commitIndex;
    return {
      ...status,
      at: Date.now(),
      clusterId: hexadecimal(answer.header.cluster_id ?? '0'),
      raft: {
        ...status.raft,
        role: leads ? 'leader' : 'follower',
        currentTerm: Number(answer.raftTerm ?? 0),
        leaderId: idOf(answer.leader),
        commitIndex,
        lastIndex: commitIndex,
        lastApplied: Number(answer.raftAppliedIndex ?? 0),
        configuration: {
          voters: slow.members.filter(({ isLearner }) => isLearner !== true).map(this.#nodeIdOf),
          votersOutgoing: [],
          learners: slow.members.filter(({ isLearner }) => isLearner === true).map(this.#nodeIdOf),
        },
        progress,
      },
      members: slow.members.map((member) => ({
        id: this.#nodeIdOf(member),
        role: member.isLearner === true ? 'learner' : 'voter',
        client: addressOf(member.clientURLs?.[0]),
        peer: addressOf(member.peerURLs?.[0]),
      })),
      disk: {
        ...status.disk,
        syncsTotal: slow.metrics.sum('etcd_disk_wal_fsync_duration_seconds_count') ?? 0,
        syncP50Ms: slow.syncP50Ms,
        syncP99Ms: slow.syncP99Ms,
      },
      // Without metrics nobody knows whether they stand.
      links: slow.metrics.isEmpty ? [] : others.map((member) => linkOf(member, this.#nodeIdOf(member), slow)),
      clients: { ...status.clients, ...requestsOf(slow.metrics) },
      keyspace: { ...status.keyspace, revision: Number(answer.header.revision ?? 0) },
      process: {
        ...status.process,
        // When the metrics were read, because rates are their differences divided by that of the uptime.
        // Etcd does not tell its start everywhere.
        uptimeMs: slow.metrics.isEmpty
          ? 0
          : slow.at - (startedAtS === null ? this.#firstReadAt : startedAtS * 1000),
        residentBytes: slow.metrics.sum('process_resident_memory_bytes') ?? 0,
      },
      alarms: [
        ...(answer.leader === undefined ? (['noQuorum'] as const) : []),
        ...ALARMS.filter(([, word]) => figures.errors.some((error) => error.includes(word))).map(
          ([alarm]) => alarm,
        ),
      ],
      etcd: figures,
    };
  }

  close(): void {
    this.#followers?.close();
  }

  async #readSlow(deadlineMs: number | undefined): Promise<Slow> {
    const before = this.#slow;
    const at = Date.now();
    if (before !== null && at - before.at < SLOW_INTERVAL_MS) return before;
    const [listed, page] = await Promise.all([
      this.#listMembers(this.#gateway, deadlineMs),
      // A proxy may refuse this page. The status is told without it.
      this.#gateway.page('/metrics', deadlineMs).catch(() => ''),
    ]);
    const members = listed.toSorted((left, right) => this.#nodeIdOf(left) - this.#nodeIdOf(right));
    const metrics = new Metrics(page);
    const syncs = metrics.histogram('etcd_disk_wal_fsync_duration_seconds');
    const syncMs = (share: number): number =>
      (quantileBetween(before?.syncs ?? [], syncs, share) ?? 0) * 1000;
    this.#slow = {
      ...{ at, members, metrics, syncs },
      syncP50Ms: syncMs(0.5),
      syncP99Ms: syncMs(0.99),
      trips: new Map(members.map(({ ID }) => [ID, tripsOf(ID, metrics, before?.trips.get(ID))])),
    };
    return this.#slow;
  }

  #progress(others: readonly EtcdMember[], metrics: Metrics, commitIndex: number): FollowerProgress[] {
    this.#lag.note(commitIndex);
    // The followers' answers are up to one poll old, so they are compared with the commit index of that poll.
    // The index decreases if an attached cluster is recreated.
    const comparedIndex = Math.min(this.#previousCommitIndex ?? commitIndex, commitIndex);
    return others.map((member): FollowerProgress => {
      const applied = this.#appliedOf(member);
      return {
        ...{ id: this.#nodeIdOf(member), state: 'replicate', matchIndex: applied, nextIndex: applied + 1 },
        ...{ inflightMessages: 0, inflightBytes: 0, snapshot: null, learner: member.isLearner === true },
        recentActive: isActive(member, metrics),
        lagEntries: applied === 0 ? 0 : Math.max(0, comparedIndex - applied),
        lagMs: applied === 0 ? 0 : this.#lag.msBehind(applied),
      };
    });
  }
}

function figuresOf(
  { version, header, dbSize, dbSizeInUse, errors = [] }: StatusAnswer,
  metrics: Metrics,
): EtcdFigures {
  return {
    version,
    memberId: hexadecimal(header.member_id ?? '0'),
    storeBytes: Number(dbSize ?? 0),
    storeBytesInUse: Number(dbSizeInUse ?? 0),
    quotaBytes: metrics.sum('etcd_server_quota_backend_bytes'),
    // An alarm comes with the number of the member that has raised it, and concerns all.
    errors: errors.map((error) => error.replace(/memberID:\d+ alarm:/, '').trim()),
  };
}

function requestsOf(metrics: Metrics) {
  const handled = (method: string) =>
    metrics.sum('grpc_server_handled_total', { ...KV, grpc_method: method }) ?? 0;
  return {
    readsTotal: handled('Range'),
    writesTotal: handled('Put') + handled('DeleteRange') + handled('Txn'),
  };
}

function isActive({ ID }: EtcdMember, metrics: Metrics): boolean {
  return metrics.sum('etcd_network_active_peers', { Remote: hexadecimal(ID) }) === 1;
}

function linkOf(member: EtcdMember, peer: NodeId, { metrics, trips }: Slow): LinkStatus {
  return {
    ...{ peer, connected: isActive(member, metrics), queuedBytes: 0, sent: {}, received: {} },
    ...{ entriesSent: 0, dropped: 0 },
    bytesSent: metrics.sum('etcd_network_peer_sent_bytes_total', { To: hexadecimal(member.ID) }) ?? 0,
    roundTripMs: trips.get(member.ID)?.meanMs ?? null,
  };
}

function tripsOf(memberId: string, metrics: Metrics, before: Trips | undefined): Trips {
  const of = (figure: string) =>
    metrics.sum(`etcd_network_peer_round_trip_time_seconds_${figure}`, { To: hexadecimal(memberId) }) ?? 0;
  const [sum, count] = [of('sum'), of('count')];
  const since = { sum: sum - (before?.sum ?? 0), count: count - (before?.count ?? 0) };
  return {
    sum,
    count,
    meanMs: since.count > 0 ? (since.sum / since.count) * 1000 : (before?.meanMs ?? null),
  };
}

/** As etcd's own tools, logs and metrics write an id, which the gateway gives in decimal. */
export function hexadecimal(id: string): string {
  return BigInt(id).toString(16);
}

function addressOf(url: string | undefined): string {
  return url === undefined ? '' : addressIn(url);
}
