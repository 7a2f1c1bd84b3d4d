// Measures one mode of the durability comparison: runs the load, cuts the power of all nodes, and reads the keys back.
import type { Client } from '../../../engine/client/client-api.ts';
import { sleep } from '../../../engine/client/timer.ts';
import { type DiskFault, namedDiskFault } from '../../../engine/protocol/control/faults.ts';
import type { LocalCluster } from '../../cluster/local/local-cluster.ts';
import {
  COMPARED_LOAD,
  type ComparisonStage,
  type DurabilityMode,
  type ModeResult,
} from '../../shared/durability-comparison.ts';

export interface ModeOptions {
  /** Its nodes have caught up with a leader. For the mode `each`, they were started with `syncsEachEntry`. */
  cluster: LocalCluster;
  connect: () => Client;
  signal: AbortSignal;
  onStage: (stage: ComparisonStage) => void;
}

interface Acknowledgement {
  key: string;
  /** The time since the start of the load. */
  atMs: number;
  latencyMs: number;
}

/** Leaves the nodes running, without faults. */
export async function measureMode(mode: DurabilityMode, options: ModeOptions): Promise<ModeResult> {
  const { cluster, signal, onStage } = options;
  const prefix = `${mode}:`;
  await Promise.all(cluster.nodes.map((node) => node.setFaults({ disk: [faultOf(mode)], links: [] })));
  onStage('writing');
  const acknowledgements = await withClient(options, (client) => writeUntilPowerCut(client, prefix, options));
  signal.throwIfAborted();
  onStage('restarting');
  await cluster.startAll();
  onStage('reading');
  const stored = await withClient(options, (client) => readIntactKeys(client, prefix));
  const latencies = Float64Array.from(acknowledgements, ({ latencyMs }) => latencyMs).sort();
  return {
    mode,
    writesPerSecond: (acknowledgements.length * 1000) / (acknowledgements.at(-1)?.atMs ?? 1),
    p99Ms: latencies[Math.ceil(latencies.length * 0.99) - 1] ?? 0,
    acknowledged: acknowledgements.length,
    lost: acknowledgements.filter(({ key }) => !stored.has(key)).length,
  };
}

/** An fsync that is not performed takes no added time. */
function faultOf(mode: DurabilityMode): DiskFault {
  return mode === 'none'
    ? namedDiskFault('sync-lies')
    : namedDiskFault('sync-delay', COMPARED_LOAD.addedSyncMs);
}

/** Closes the client afterwards or on an abort, which rejects its pending calls. No retry can reach the restarted nodes. */
async function withClient<T>(
  { connect, signal }: ModeOptions,
  use: (client: Client) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const client = connect();
  const close = (): void => client.close();
  signal.addEventListener('abort', close);
  try {
    return await use(client);
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

/** The power fails while every client has a write in flight. Each key has its name as its value. */
async function writeUntilPowerCut(
  client: Client,
  prefix: string,
  { cluster }: ModeOptions,
): Promise<Acknowledgement[]> {
  const acknowledgements: Acknowledgement[] = [];
  const term = cluster.leader?.raft.currentTerm;
  const startedAt = performance.now();
  let sentCount = 0;
  const write = async (): Promise<void> => {
    const key = `${prefix}${sentCount++}`;
    const sentAt = performance.now();
    await client.set(key, key);
    const now = performance.now();
    acknowledgements.push({ key, atMs: now - startedAt, latencyMs: now - sentAt });
  };
  const firstWrites = Array.from({ length: COMPARED_LOAD.clients }, write);
  const writers = firstWrites.map(async (first) => {
    await first;
    for (;;) await write();
  });
  // On a slow disk, the load continues until every client has a reply. A write that fails ends the measurement.
  await Promise.race([Promise.all([sleep(COMPARED_LOAD.durationMs), ...firstWrites]), ...writers]);
  if (cluster.leader?.raft.currentTerm !== term) throw new Error('an election interrupted the load');
  await Promise.all(cluster.nodes.map((node) => node.cutPower(null)));
  client.close();
  await Promise.allSettled(writers);
  return acknowledgements;
}

async function readIntactKeys(client: Client, prefix: string): Promise<Set<unknown>> {
  const keys = new Set<unknown>();
  for await (const { key, value } of client.scan({ prefix })) if (key === value) keys.add(key);
  return keys;
}
