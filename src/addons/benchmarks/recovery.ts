// Measures a cluster with many keys: how fast it restarts from its logs and from snapshots, how long a write may wait while
// snapshots are taken, and how much memory a key takes.
import { setTimeout as pause } from 'node:timers/promises';
import { createClient } from '../../../engine/client/client.ts';
import type { HostEvent } from '../../../engine/protocol/control/node-status.ts';
import { createChildProcessLauncher } from '../../cluster/local/child-process-launcher.ts';
import type { LocalCluster } from '../../cluster/local/local-cluster.ts';
import { startLocalCluster } from '../../cluster/local/start-local-cluster.ts';

export interface RecoveryOptions {
  /** The node's bundle, `engine-node.js`. */
  entry: string;
  keys: number;
  valueBytes: number;
  /** For comparison, the writes run for so long without a snapshot. */
  calmMs: number;
  onStep: (what: string) => void;
}

/** Times in milliseconds, sizes in bytes. */
export interface RecoveryResult {
  keys: number;
  keyBytes: number;
  valueBytes: number;
  logBytes: number;
  snapshotBytes: number;
  /** From the start of the processes to the reply to the first linearizable read. */
  servingFromLogMs: number;
  servingFromSnapshotMs: number;
  /** How much of that time the slowest node has spent reading its log. */
  replayMs: number;
  loadSnapshotMs: number;
  snapshotTakenMs: number;
  /** The longest time that a write has taken. */
  calmWorstMs: number;
  snapshotWorstMs: number;
  /** By how much the leader's resident memory has grown, for each key. */
  bytesPerKey: number;
}

const BULK_ITEMS = 1000;
const BULKS_UNDER_WAY = 8;
const KEY_DIGITS = 12;
/** Each writer always has one write under way. */
const WRITERS = 16;
const WRITES_PER_SECOND = 2000;
const READY_MS = 60_000;
/** After a restart the garbage collector needs so long until memory can be measured. */
const SETTLED_MS = 2_000;

function recoveryKey(position: number): string {
  return `key:${String(position).padStart(KEY_DIGITS, '0')}`;
}

/** All values are different, so that no store can share them in memory. */
export function recoveryItem(position: number, valueBytes: number): readonly [key: string, value: string] {
  return [recoveryKey(position), String(position).padEnd(valueBytes, 'x')];
}

export async function measureRecovery(options: RecoveryOptions): Promise<RecoveryResult> {
  const { entry, keys, valueBytes, calmMs, onStep } = options;
  /** Since the last start. */
  const events: HostEvent[] = [];
  const cluster = await startLocalCluster({
    ...{ nodes: 3, launcher: createChildProcessLauncher({ entryPath: entry }) },
    // Snapshots are taken only when asked for, and the log before them is deleted.
    settings: () => ({ statusIntervalMs: 50, snapshotLogBytes: 0, snapshotTrailingBytes: 0 }),
    listener: { onEvents: (told) => events.push(...told.map(({ event }) => event as HostEvent)) },
  });
  const restart = async (): Promise<number> => {
    await cluster.kill();
    events.length = 0;
    return timeToServe(cluster, keys);
  };
  try {
    const emptyBytes = cluster.leader?.process.residentBytes ?? 0;
    onStep(`writing ${keys} keys of ${valueBytes} bytes …`);
    await load(cluster, keys, valueBytes);
    await cluster.untilWhole(READY_MS);

    onStep('killing all nodes and restarting them from their logs …');
    const servingFromLogMs = await restart();
    const replayMs = recoveryMs(events);
    await cluster.untilWhole(READY_MS);
    const logBytes = cluster.leader?.disk.bytes ?? 0;

    onStep('measuring write latency with and without a snapshot in progress …');
    const { calmWorstMs, snapshotWorstMs, snapshotTakenMs } = await measureStall(cluster, keys, calmMs);
    await cluster.untilWhole(READY_MS);
    const snapshotBytes = Math.max(
      0,
      ...events.map((event) => (event.type === 'snapshotTaken' ? event.sizeBytes : 0)),
    );

    onStep('killing all nodes and restarting them from their snapshots …');
    const servingFromSnapshotMs = await restart();
    await pause(SETTLED_MS);
    const residentBytes = cluster.leader?.process.residentBytes ?? 0;
    return {
      keys,
      keyBytes: recoveryKey(0).length,
      valueBytes,
      logBytes,
      snapshotBytes,
      servingFromLogMs,
      servingFromSnapshotMs,
      replayMs,
      loadSnapshotMs: recoveryMs(events),
      snapshotTakenMs,
      calmWorstMs,
      snapshotWorstMs,
      bytesPerKey: (residentBytes - emptyBytes) / keys,
    };
  } finally {
    await cluster.close();
  }
}

async function load(cluster: LocalCluster, keys: number, valueBytes: number): Promise<void> {
  const client = createClient({ addresses: cluster.addresses, deadlineMs: READY_MS });
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < keys) {
      const first = next;
      next += BULK_ITEMS;
      const length = Math.min(BULK_ITEMS, keys - first);
      const items = Array.from({ length }, (_, offset) => recoveryItem(first + offset, valueBytes));
      await client.bulkSet(items);
    }
  };
  await Promise.all(Array.from({ length: BULKS_UNDER_WAY }, write));
  client.close();
}

/** Time from the start of the processes until a linearizable read of the last key has its reply. */
async function timeToServe(cluster: LocalCluster, keys: number): Promise<number> {
  const startedAt = performance.now();
  await cluster.startAll();
  await cluster.untilLeader();
  const client = createClient({ addresses: cluster.addresses, deadlineMs: READY_MS });
  const found = await client.get(recoveryKey(keys - 1));
  const elapsedMs = performance.now() - startedAt;
  client.close();
  if (found.value === null) throw new Error('a key is missing after the restart');
  return elapsedMs;
}

/** As the slowest node has reported it. */
function recoveryMs(events: readonly HostEvent[]): number {
  return Math.max(0, ...events.map((event) => (event.type === 'started' ? event.recoveryMs : 0)));
}

interface Stall {
  calmWorstMs: number;
  snapshotWorstMs: number;
  snapshotTakenMs: number;
}

async function measureStall(cluster: LocalCluster, keys: number, calmMs: number): Promise<Stall> {
  const client = createClient({ addresses: cluster.addresses, deadlineMs: READY_MS });
  let worstMs = 0;
  let stopped = false;
  const write = async (writer: number): Promise<void> => {
    const everyMs = (1000 * WRITERS) / WRITES_PER_SECOND;
    for (let sequence = 0; !stopped; sequence++) {
      const startedAt = performance.now();
      // Spread over all keys, so that writes also change those that the snapshot has not read yet.
      await client.set(recoveryKey((sequence * 7919 + writer * 60_013) % keys), String(sequence));
      const elapsedMs = performance.now() - startedAt;
      worstMs = Math.max(worstMs, elapsedMs);
      await pause(Math.max(0, everyMs - elapsedMs));
    }
  };
  const writers = Array.from({ length: WRITERS }, (_, writer) => write(writer));
  await pause(1000);
  worstMs = 0;
  await pause(calmMs);
  const calmWorstMs = worstMs;
  worstMs = 0;
  const startedAt = performance.now();
  await Promise.all(cluster.nodes.map((node) => node.act({ kind: 'snapshot' })));
  const snapshotTakenMs = performance.now() - startedAt;
  const snapshotWorstMs = worstMs;
  stopped = true;
  await Promise.all(writers);
  client.close();
  return { calmWorstMs, snapshotWorstMs, snapshotTakenMs };
}
