// Measures failovers as a client sees them: the time from the last write that a killed leader acknowledged to the first
// one that its successor acknowledges. The method is the same for Quorumlab and etcd.

import { setTimeout as pause } from 'node:timers/promises';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import { createChildProcessLauncher } from '../../cluster/local/child-process-launcher.ts';
import type { LocalCluster } from '../../cluster/local/local-cluster.ts';
import { startLocalCluster } from '../../cluster/local/start-local-cluster.ts';

export interface FailoverOptions {
  engine: ClusterEngine;
  /** The built program of a node, `engine-node.js`. */
  entry: string;
  kills: number;
  /** A hung leader is paused, so its connections stay open. */
  fault: 'kill' | 'hang';
  onGap: (gapMs: number, kill: number) => void;
}

/** Each writer always has one write in flight. */
const WRITERS = 4;
const LOAD_BEFORE_KILL_MS = 500;
export const READY_MS = 30_000;

/** Runs `measure` on a temporary cluster of three nodes. */
export async function withCluster<Result>(
  engine: ClusterEngine,
  entry: string,
  measure: (cluster: LocalCluster) => Promise<Result>,
): Promise<Result> {
  const launcher = createChildProcessLauncher({ entryPath: entry });
  const cluster = await startLocalCluster({ nodes: 3, engine, launcher });
  return measure(cluster).finally(() => cluster.close());
}

/**
 * Resolves to the gaps in milliseconds, one for each kill. The killed node restarts only after the measurement, and the
 * load pauses until that node has caught up, so that its recovery affects no gap.
 */
export async function measureFailovers({
  engine,
  entry,
  kills,
  fault,
  onGap,
}: FailoverOptions): Promise<number[]> {
  return withCluster(engine, entry, async (cluster) => {
    const client = createClient({ addresses: cluster.addresses, deadlineMs: READY_MS });
    try {
      const gapsMs: number[] = [];
      for (let kill = 1; kill <= kills; kill++) {
        await cluster.startAll();
        await cluster.untilWhole(READY_MS);
        const gapMs = await measureKill(cluster, client, fault);
        gapsMs.push(gapMs);
        onGap(gapMs, kill);
      }
      return gapsMs;
    } finally {
      client.close();
      await cluster.stopAll();
    }
  });
}

/** Kills or pauses the leader under load. A writer stops when a write begun after the leader's exit is acknowledged. */
async function measureKill(
  cluster: LocalCluster,
  client: Client,
  fault: FailoverOptions['fault'],
): Promise<number> {
  const times: KillTimes = { killedAt: Number.POSITIVE_INFINITY, exitedAt: Number.POSITIVE_INFINITY };
  const writes: AcknowledgedWrite[] = [];
  const write = async (writer: number): Promise<void> => {
    for (let sequence = 0; ; sequence++) {
      const startedAt = performance.now();
      if (!(await isAcknowledged(client.set(`failover-${writer}-${sequence % 100}`, String(sequence)))))
        continue;
      writes.push({ startedAt, acknowledgedAt: performance.now() });
      if (startedAt >= times.exitedAt) return;
    }
  };
  const kill = async (): Promise<void> => {
    await pause(LOAD_BEFORE_KILL_MS);
    const leader = cluster.node((await cluster.untilLeader(READY_MS)).nodeId);
    times.killedAt = performance.now();
    if (fault === 'hang') {
      leader.pause();
      // The old leader is killed only after its successor has acknowledged a write.
      await cluster.until(
        'a new leader',
        () => cluster.leader !== null && cluster.leaderId !== leader.nodeId,
        READY_MS,
      );
      await client.set('failover-probe', '');
    }
    leader.kill();
    await leader.gone();
    times.exitedAt = performance.now();
  };
  await Promise.all([kill(), ...Array.from({ length: WRITERS }, (_, writer) => write(writer))]);
  return failoverGapMs(writes, times);
}

async function isAcknowledged(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    // With etcd, the outcome of a write that the old leader received is unknown.
    if (error instanceof ClientError && error.outcome === 'unknown') return false;
    throw error;
  }
}

interface AcknowledgedWrite {
  startedAt: number;
  acknowledgedAt: number;
}

interface KillTimes {
  killedAt: number;
  exitedAt: number;
}

/**
 * Returns the longest interval without an acknowledgement between the kill and the first write that only a new leader
 * can have committed. Replies of the old leader may arrive after the kill. `writes` is in order of acknowledgement.
 */
export function failoverGapMs(
  writes: readonly AcknowledgedWrite[],
  { killedAt, exitedAt }: KillTimes,
): number {
  let longestMs = 0;
  let previousAt = killedAt;
  for (const { startedAt, acknowledgedAt } of writes) {
    if (acknowledgedAt > killedAt) longestMs = Math.max(longestMs, acknowledgedAt - previousAt);
    if (startedAt >= exitedAt) break;
    previousAt = acknowledgedAt;
  }
  return longestMs;
}
