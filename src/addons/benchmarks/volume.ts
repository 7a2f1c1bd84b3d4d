// Measures stores with large values from many clients: leader changes, rejected requests, throughput and latency. The stores take
// turns over several rounds, optionally while busy loops compete for the CPU.
import { spawn } from 'node:child_process';
import { median } from '../../analysis/model/median.ts';
import { endWithThisProcess } from '../../cluster/local/process-guard.ts';
import type { RoundOptions } from './comparison.ts';
import { type ComparedStores, type Store, type StoreName, withStores } from './stores.ts';

export interface VolumeFigures {
  /** Number of terms during the load: 1 if the leader did not change. Null for a store without elections. */
  terms: number | null;
  refused: number;
  bytesPerSecond: number;
  p99Ms: number;
}

export interface VolumeResult extends ComparedStores {
  busyLoops: number;
  rounds: number;
  warmUpMs: number;
  rows: { valueBytes: number; clients: number; figures: Partial<Record<StoreName, VolumeFigures>> }[];
}

const KIB = 1024;
export const VALUES_KIB: readonly number[] = [4, 16, 64, 256, 1024];
const CLIENTS = [16, 200];

export interface VolumeOptions extends RoundOptions {
  valuesKib: readonly number[];
  busyLoops: number;
}

export async function measureVolume(options: VolumeOptions): Promise<VolumeResult> {
  const { entry, rounds, warmUpMs, busyLoops } = options;
  const result: VolumeResult = { stores: [], skipped: [], busyLoops, rounds, warmUpMs, rows: [] };
  for (const kib of options.valuesKib) {
    // Each value size gets new stores, so that its result does not depend on the data of earlier sizes.
    const { stores, skipped, rows } = await withStores(options.stores, { entry }, (running) =>
      withBusyLoops(busyLoops, () => measureSize(running, kib * KIB, options)),
    );
    Object.assign(result, { stores, skipped, rows: [...result.rows, ...rows] });
  }
  return result;
}

async function withBusyLoops<Value>(count: number, run: () => Promise<Value>): Promise<Value> {
  const loops = Array.from({ length: count }, () =>
    endWithThisProcess(spawn(process.execPath, ['-e', 'for(;;);'], { stdio: 'ignore' })),
  );
  try {
    return await run();
  } finally {
    for (const loop of loops) loop.kill('SIGKILL');
  }
}

async function measureSize(
  stores: readonly Store[],
  valueBytes: number,
  { rounds, durationMs, warmUpMs, onStep }: VolumeOptions,
): Promise<Pick<VolumeResult, 'rows'>> {
  // Every round writes the same keys, so a warm-up in rounds does not enlarge the data set.
  for (let leftMs = warmUpMs; leftMs > 0; leftMs -= durationMs) {
    onStep(`${valueBytes / KIB} KiB, warming up …`);
    const load = { valueBytes, clients: Math.max(...CLIENTS), durationMs: Math.min(leftMs, durationMs) };
    for (const store of stores) await measure(store, load);
  }
  const rows: VolumeResult['rows'] = [];
  for (const clients of CLIENTS) {
    const results = new Map<StoreName, VolumeFigures[]>(stores.map(({ name }) => [name, []]));
    for (let round = 1; round <= rounds; round++) {
      onStep(`${valueBytes / KIB} KiB from ${clients} clients, round ${round} of ${rounds} …`);
      for (const store of round % 2 === 1 ? stores : stores.toReversed()) {
        results.get(store.name)?.push(await measure(store, { valueBytes, clients, durationMs }));
      }
    }
    const figures = Object.fromEntries([...results].map(([name, all]) => [name, combineRounds(all)]));
    rows.push({ valueBytes, clients, figures });
  }
  return { rows };
}

/** Returns the median throughput and latency, and the terms and rejections of all rounds together. */
export function combineRounds(rounds: readonly VolumeFigures[]): VolumeFigures {
  const hasTerms = rounds.every(({ terms }) => terms !== null);
  return {
    terms: hasTerms ? rounds.reduce((sum, { terms }) => sum + (terms ?? 1) - 1, 1) : null,
    refused: rounds.reduce((sum, { refused }) => sum + refused, 0),
    bytesPerSecond: median(rounds.map(({ bytesPerSecond }) => bytesPerSecond)),
    p99Ms: median(rounds.map(({ p99Ms }) => p99Ms)),
  };
}

async function measure(
  store: Store,
  { valueBytes, clients, durationMs }: { valueBytes: number; clients: number; durationMs: number },
): Promise<VolumeFigures> {
  const before = await store.term();
  let refused = 0;
  const shape = { operation: 'set', connections: clients, pipeline: 1, valueBytes } as const;
  const result = await store.drive(shape, durationMs, () => refused++);
  await store.settle?.();
  const after = await store.term();
  return {
    terms: before === null || after === null ? null : after - before + 1,
    refused,
    bytesPerSecond: (result?.perSecond ?? 0) * valueBytes,
    p99Ms: result?.p99Ms ?? 0,
  };
}
