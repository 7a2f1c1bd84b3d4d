// Measures stores with large values from many clients: whether the leader changes, how many requests are refused, and how many
// bytes a second are written. Processes that only use processor time can make it harder.
import { spawn } from 'node:child_process';
import { endWithThisProcess } from './end-with-this-process.ts';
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
  rows: { valueBytes: number; clients: number; figures: Partial<Record<StoreName, VolumeFigures>> }[];
}

const KIB = 1024;
export const VALUES_KIB: readonly number[] = [4, 16, 64, 256, 1024];
const CLIENTS = [16, 200];

export async function measureVolume(options: {
  entry: string;
  stores: readonly StoreName[];
  valuesKib: readonly number[];
  durationMs: number;
  busyLoops: number;
  onStep: (what: string) => void;
}): Promise<VolumeResult> {
  const { entry, durationMs, busyLoops, onStep } = options;
  return withStores(options.stores, { entry }, async (stores) => {
    const loops = Array.from({ length: busyLoops }, () =>
      endWithThisProcess(spawn(process.execPath, ['-e', 'for(;;);'], { stdio: 'ignore' })),
    );
    try {
      const rows: VolumeResult['rows'] = [];
      for (const valueBytes of options.valuesKib.map((size) => size * KIB)) {
        for (const clients of CLIENTS) {
          onStep(`${valueBytes / KIB} KiB from ${clients} clients …`);
          const figures: Partial<Record<StoreName, VolumeFigures>> = {};
          for (const store of stores) {
            figures[store.name] = await measure(store, { valueBytes, clients, durationMs });
          }
          rows.push({ valueBytes, clients, figures });
        }
      }
      return { busyLoops, rows };
    } finally {
      for (const loop of loops) loop.kill('SIGKILL');
    }
  });
}

async function measure(
  store: Store,
  { valueBytes, clients, durationMs }: { valueBytes: number; clients: number; durationMs: number },
): Promise<VolumeFigures> {
  const before = await store.term();
  let refused = 0;
  const shape = { operation: 'set', connections: clients, pipeline: 1, valueBytes } as const;
  const result = await store.drive(shape, durationMs, () => refused++);
  const after = await store.term();
  return {
    terms: before === null || after === null ? null : after - before + 1,
    refused,
    bytesPerSecond: (result?.perSecond ?? 0) * valueBytes,
    p99Ms: result?.p99Ms ?? 0,
  };
}
