// Points for the live charts, from the counters in node statuses: rates are differences of what a node counted
// between two of its own statuses, never a guess from the time they took to arrive.

import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, RateSample } from '../model/cluster-view.ts';
import { entriesBehind } from '../model/lag.ts';
import { leaderOf } from '../model/leader.ts';
import { isResponsive } from '../model/process-state.ts';
import { pendingSyncMs, typicalSyncMs } from '../model/sync-time.ts';

export const SAMPLE_INTERVAL_MS = 500;
/** A rate covers about a round trip at least. Less than all of it suffices, because statuses are periodic. */
const ROUND_TRIP_SHARE_MIN = 0.8;

interface Counters {
  pid: number;
  uptimeMs: number;
  writes: number;
  reads: number;
  isPolled: boolean;
  /** Writes are counted by the store's revision, and not by `writes`. */
  hasRevisions: boolean;
}

/** Members of etcd are asked for their counters every two seconds only; until the next answer their last rate of reads counts. */
const REPEATED_MS_MAX = 2_500;

/** The highest revision that a member of etcd has told up to `at`. Each write that changes something raises it by one. */
interface Revision {
  clusterId: string;
  revision: number;
  at: number;
}

export class RateSampler {
  /** Per node: the newest counters, and those at the last sample. */
  readonly #newest = new Map<NodeId, Counters>();
  readonly #sampled = new Map<NodeId, Counters>();
  readonly #rates = new Map<NodeId, { at: number; writes: number; reads: number }>();
  /** The app's own reads: those that each node has served, and those in flight. */
  readonly #probes = new Map<NodeId, number>();
  #pendingProbes = 0;
  /** Of etcd: the newest, that at the last sample, and the rate up to it. */
  #revisions: { newest: Revision; sampled: Revision; rate: number } | null = null;
  /**
   * A slowed cluster completes requests in bursts, so a rate is measured from one burst to a later one. Unchanged
   * counters mean a rate of zero only after this time. It is 0 in real time.
   */
  #burstGapMsMax = 0;
  #lastAt: number | null = null;
  /** The last index that each follower shared with the leader at the previous sample. */
  #shared = new Map<NodeId, number>();

  /** Awaits `count` reads that the app has just sent, and excludes them from the rate of the node that serves them. */
  async ownRead<T extends { receipt: { nodeId: NodeId | null } }>(read: Promise<T>, count = 1): Promise<T> {
    this.#pendingProbes += count;
    const { nodeId } = (await read.finally(() => (this.#pendingProbes -= count))).receipt;
    if (nodeId !== null) this.#probes.set(nodeId, (this.#probes.get(nodeId) ?? 0) + count);
    return read;
  }

  status(status: NodeStatus): void {
    const { pid, uptimeMs } = status.process;
    const { isPolled, replyIndex } = profileOf(status);
    const hasRevisions = replyIndex === 'revision';
    if (hasRevisions) this.#noteRevision(status);
    // This time its counters could not be read.
    if (isPolled && uptimeMs === 0) return;
    const counters = {
      pid,
      uptimeMs,
      writes: status.clients.writesTotal,
      reads: status.clients.readsTotal - (this.#probes.get(status.nodeId) ?? 0),
      isPolled,
      hasRevisions,
    };
    const newest = this.#newest.get(status.nodeId);
    // A status can arrive before or after the reply to a probe, so only the reads that are certain count.
    if (newest?.pid === pid && uptimeMs >= newest.uptimeMs)
      counters.reads = Math.max(counters.reads - this.#pendingProbes, newest.reads);
    const isUnchanged = newest?.writes === counters.writes && newest.reads === counters.reads;
    if (isUnchanged && this.#isBetweenBursts(uptimeMs - newest.uptimeMs)) return;
    this.#newest.set(status.nodeId, counters);
    // A process that starts anew counts from zero, whatever pid it got.
    const sampled = this.#sampled.get(status.nodeId);
    const isAnew = sampled?.pid !== pid || uptimeMs < sampled.uptimeMs || counters.writes < sampled.writes;
    if (isAnew) this.#sampled.set(status.nodeId, counters);
  }

  /** Null before there are two points to compare. */
  sample(view: ClusterView, at: number): RateSample | null {
    const lastAt = this.#lastAt;
    this.#lastAt = at;
    const leader = leaderOf(view)?.status ?? null;
    const { roundTripMs, writeMs } = durationsOf(view.nodes[0]?.process);
    this.#burstGapMsMax = roundTripMs === 0 ? 0 : writeMs;
    let writesPerSecond = this.#revisionsPerSecond(at);
    let readsPerSecond = 0;
    for (const [nodeId, newest] of this.#newest) {
      const before = this.#sampled.get(nodeId);
      const seconds = before === undefined ? 0 : (newest.uptimeMs - before.uptimeMs) / 1000;
      if (before !== undefined && seconds * 1000 > roundTripMs * ROUND_TRIP_SHARE_MIN) {
        this.#sampled.set(nodeId, newest);
        const [writes, reads] = [newest.writes - before.writes, Math.max(0, newest.reads - before.reads)];
        this.#rates.set(nodeId, { at, writes: writes / seconds, reads: reads / seconds });
      }
      const rate = this.#rates.get(nodeId);
      const isServing = leader !== null && view.nodes.some(({ status }) => status?.nodeId === nodeId);
      const validMs = this.#burstGapMsMax + (newest.isPolled ? REPEATED_MS_MAX : 0);
      if (rate === undefined || at - rate.at > (isServing ? validMs : 0)) continue;
      if (!newest.hasRevisions) writesPerSecond += rate.writes;
      readsPerSecond += rate.reads;
    }
    if (lastAt === null) return null;
    return {
      at,
      intervalMs: rounded(at - lastAt),
      writesPerSecond: rounded(writesPerSecond),
      readsPerSecond: rounded(readsPerSecond),
      writeP50Ms: rounded(leader?.clients.writeP50Ms ?? 0),
      writeP99Ms: rounded(leader?.clients.writeP99Ms ?? 0),
      lag: this.#lag(view, leader),
      sync: view.nodes.flatMap((node) =>
        node.status !== null && isResponsive(node) ? syncTimes(node.status) : [],
      ),
    };
  }

  #isBetweenBursts(unchangedMs: number): boolean {
    return unchangedMs >= 0 && unchangedMs < this.#burstGapMsMax;
  }

  /** A restarting node has no status yet, so its lag is counted from its position at the previous sample. */
  #lag(view: ClusterView, leader: NodeStatus | null): RateSample['lag'] {
    const lastIndex = leader?.raft.lastIndex ?? 0;
    const lag = (leader?.raft.progress ?? [])
      .filter(({ id }) => id !== leader?.nodeId)
      .flatMap((follower) => {
        const shared = this.#shared.get(follower.id);
        const entries =
          entriesBehind(view, follower) ?? (shared === undefined ? null : Math.max(0, lastIndex - shared));
        return entries === null ? [] : [{ nodeId: follower.id, entries, ms: rounded(follower.lagMs) }];
      });
    this.#shared = new Map(lag.map(({ nodeId, entries }) => [nodeId, lastIndex - entries]));
    return lag;
  }

  /** Unlike the counters, it comes with every status, so that writes are seen to stop when they do. */
  #noteRevision({ clusterId, keyspace: { revision }, at }: NodeStatus): void {
    const known = this.#revisions;
    const told = { clusterId, revision, at };
    if (known?.newest.clusterId !== clusterId) this.#revisions = { newest: told, sampled: told, rate: 0 };
    else if (revision > known.newest.revision || !this.#isBetweenBursts(Math.abs(at - known.newest.at)))
      known.newest = { ...told, revision: Math.max(revision, known.newest.revision) };
  }

  /** Since the last call. */
  #revisionsPerSecond(at: number): number {
    if (this.#revisions === null) return 0;
    const { newest, sampled } = this.#revisions;
    // An attached cluster is asked as often as it is sampled, so that one sample may come between two answers.
    if (newest.at <= sampled.at)
      return at - newest.at < 2 * SAMPLE_INTERVAL_MS + this.#burstGapMsMax ? this.#revisions.rate : 0;
    const rate = ((newest.revision - sampled.revision) * 1000) / (newest.at - sampled.at);
    this.#revisions = { newest, sampled: newest, rate };
    return rate;
  }
}

/** A pending fsync counts toward the p99 with its duration so far, so that a hung disk rises in the chart. */
function syncTimes(status: NodeStatus): RateSample['sync'][number] {
  const { nodeId, disk } = status;
  const p99Ms = Math.max(disk.syncP99Ms, pendingSyncMs(status));
  const times = { nodeId, p50Ms: rounded(disk.syncP50Ms), p99Ms: rounded(p99Ms) };
  const typicalMs = typicalSyncMs(status);
  return typicalMs > disk.syncP50Ms ? { ...times, stalledMs: rounded(typicalMs) } : times;
}

/** Every picture on a tape repeats the last 600 samples: with all their digits they were most of what a jump had to read. */
function rounded(figure: number): number {
  return Math.round(figure * 100) / 100;
}
