// Measures several stores under the same loads. All stores are running, and they get each load in turn, several times. So if
// the machine is slower for a while, that affects all of them.

import { median } from '../../analysis/model/median.ts';
import { describeShape, type LoadResult, type LoadShape } from './load.ts';
import { type Builds, type ComparedStores, type Store, type StoreName, withStores } from './stores.ts';

export interface RoundOptions extends Builds {
  stores: readonly StoreName[];
  /** How often each load is measured. The figures are medians. */
  rounds: number;
  durationMs: number;
  /** How long each store is under load before the first measurement. 0: not at all. */
  warmUpMs: number;
  onStep: (what: string) => void;
}

export type ComparisonOptions = RoundOptions & { shapes: readonly LoadShape[] };

export interface ComparisonRow {
  shape: string;
  load: LoadShape;
  /** A store is missing if it cannot be given this load. */
  figures: Partial<Record<StoreName, LoadResult & { rounds: readonly number[] }>>;
}

export interface Comparison extends ComparedStores {
  warmUpMs: number;
  rows: ComparisonRow[];
}

export const SHAPES: readonly LoadShape[] = [
  { operation: 'set', connections: 1, pipeline: 1, valueBytes: 256 },
  { operation: 'set', connections: 16, pipeline: 1, valueBytes: 256 },
  { operation: 'set', connections: 64, pipeline: 1, valueBytes: 256 },
  { operation: 'set', connections: 256, pipeline: 1, valueBytes: 256 },
  { operation: 'set', connections: 64, pipeline: 1, valueBytes: 1024 },
  { operation: 'set', connections: 64, pipeline: 32, valueBytes: 256 },
  { operation: 'get', connections: 1, pipeline: 1, valueBytes: 256 },
  { operation: 'get', connections: 64, pipeline: 1, valueBytes: 256 },
  { operation: 'mixed', connections: 64, pipeline: 1, valueBytes: 256 },
];

/** Before it is measured, every store runs for a while, so that JavaScript code has been compiled as in a real server. */
const WARM_UP: readonly LoadShape[] = [
  { operation: 'set', connections: 64, pipeline: 1, valueBytes: 256 },
  { operation: 'get', connections: 64, pipeline: 1, valueBytes: 256 },
];

export async function compare(options: ComparisonOptions): Promise<Comparison> {
  return withStores(options.stores, options, async (stores) => {
    if (options.warmUpMs > 0) await warmUp(stores, options);
    const rows: ComparisonRow[] = [];
    for (const load of options.shapes) rows.push(await measure(load, stores, options));
    return { warmUpMs: options.warmUpMs, rows };
  });
}

async function warmUp(
  stores: readonly Store[],
  { warmUpMs, onStep }: Pick<ComparisonOptions, 'warmUpMs' | 'onStep'>,
): Promise<void> {
  onStep('warming up …');
  for (const store of stores) {
    for (const load of WARM_UP) await store.drive(load, warmUpMs / WARM_UP.length);
  }
}

async function measure(
  load: LoadShape,
  stores: readonly Store[],
  { rounds, durationMs, onStep }: ComparisonOptions,
): Promise<ComparisonRow> {
  const shape = describeShape(load);
  const results = new Map<StoreName, LoadResult[]>();
  for (let round = 1; round <= rounds; round++) {
    onStep(`${shape}, round ${round} of ${rounds} …`);
    // Forwards and backwards in turn: a store may still be at a snapshot when the next one is measured.
    for (const store of round % 2 === 1 ? stores : [...stores].reverse()) {
      const result = await store.drive(load, durationMs);
      if (result !== null) results.set(store.name, [...(results.get(store.name) ?? []), result]);
    }
  }
  const figures: ComparisonRow['figures'] = {};
  for (const [name, all] of results) {
    figures[name] = {
      perSecond: median(all.map((result) => result.perSecond)),
      p50Ms: median(all.map((result) => result.p50Ms)),
      p99Ms: median(all.map((result) => result.p99Ms)),
      rounds: all.map((result) => Math.round(result.perSecond)),
    };
  }
  return { shape, load, figures };
}
