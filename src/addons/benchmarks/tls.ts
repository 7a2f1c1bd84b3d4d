// Measures the cost of TLS: the same writes to Quorumlab and to replicated Redis, each with and without TLS.

import { median } from '../../analysis/model/median.ts';
import { generateCertificates } from './certificates.ts';
import type { RoundOptions } from './comparison.ts';
import { type ComparedStores, type Store, type StoreName, withStores } from './stores.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';

export interface TlsSample {
  perSecond: number;
  p99Ms: number;
  /** The CPU time of all the store's processes per write. */
  storeMicroseconds: number;
  /** The CPU time of the load generator per write. */
  clientMicroseconds: number;
}

export interface TlsRow {
  store: StoreName;
  /** The medians over the rounds. */
  plain: TlsSample;
  tls: TlsSample;
  /** The median of `ratios`. */
  ratio: number;
  /** The write rate with TLS divided by the rate without it, for each round. */
  ratios: number[];
}

export interface TlsResult extends ComparedStores {
  warmUpMs: number;
  rows: TlsRow[];
}

const SHAPE = { operation: 'set', connections: 64, pipeline: 1, valueBytes: 256 } as const;
const STORES: readonly StoreName[] = ['ours', 'redis-replicated'];

export async function measureTls(options: RoundOptions): Promise<TlsResult> {
  const { entry, warmUpMs } = options;
  const names = STORES.filter((name) => options.stores.includes(name));
  if (names.length === 0) throw new Error(`--stores must include ${STORES.join(' or ')}`);
  return withTemporaryDirectory('certificates', async (directory) => {
    const certificates = await generateCertificates(directory);
    return await withStores(names, { entry }, (plain) =>
      withStores(names, { entry, certificates }, async (encrypted) => ({
        warmUpMs,
        rows: await measureRows(plain, encrypted, options),
      })),
    );
  });
}

async function measureRows(
  plain: readonly Store[],
  encrypted: readonly Store[],
  { rounds, durationMs, warmUpMs, onStep }: RoundOptions,
): Promise<TlsRow[]> {
  // The two variants of a store run back to back, so that a change in the machine's speed affects both.
  const order = plain.flatMap((store) => [store, ...encrypted.filter(({ name }) => name === store.name)]);
  const samples = new Map<Store, TlsSample[]>(order.map((store) => [store, []]));
  if (warmUpMs > 0) {
    onStep('warming up …');
    for (const store of order) await sample(store, warmUpMs);
  }
  for (let round = 1; round <= rounds; round++) {
    onStep(`writes, 64 clients, with and without TLS, round ${round} of ${rounds} …`);
    for (const store of round % 2 === 1 ? order : [...order].reverse())
      samples.get(store)?.push(await sample(store, durationMs));
  }
  const samplesOf = (stores: readonly Store[], wanted: StoreName): TlsSample[] =>
    stores.flatMap((store) => (store.name === wanted ? (samples.get(store) ?? []) : []));
  return plain.map(({ name }) => {
    const [without, withTls] = [samplesOf(plain, name), samplesOf(encrypted, name)];
    const ratios = withTls.map(({ perSecond }, round) => perSecond / (without[round] as TlsSample).perSecond);
    return { store: name, plain: medians(without), tls: medians(withTls), ratio: median(ratios), ratios };
  });
}

async function sample(store: Store, durationMs: number): Promise<TlsSample> {
  const { cpuSeconds } = store;
  if (cpuSeconds === undefined) throw new Error(`${store.name} does not report its CPU time`);
  let storeBefore = 0;
  let clientBefore = process.cpuUsage();
  // The CPU time, like the rate, excludes the handshakes of the load's connections.
  const result = await store.drive(SHAPE, durationMs, undefined, async () => {
    storeBefore = await cpuSeconds();
    clientBefore = process.cpuUsage();
  });
  const { user, system } = process.cpuUsage(clientBefore);
  if (result === null) throw new Error(`${store.name} does not support this load`);
  await store.settle?.();
  const writes = (result.perSecond * durationMs) / 1000;
  return {
    perSecond: result.perSecond,
    p99Ms: result.p99Ms,
    storeMicroseconds: (((await cpuSeconds()) - storeBefore) * 1e6) / writes,
    clientMicroseconds: (user + system) / writes,
  };
}

function medians(samples: readonly TlsSample[]): TlsSample {
  const of = (field: keyof TlsSample): number => median(samples.map((each) => each[field]));
  return {
    perSecond: of('perSecond'),
    p99Ms: of('p99Ms'),
    storeMicroseconds: of('storeMicroseconds'),
    clientMicroseconds: of('clientMicroseconds'),
  };
}
