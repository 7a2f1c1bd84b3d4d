// etcd cannot truncate values, so previews keep the values that they have read and download only changed ones.
import { LRUCache } from 'lru-cache';
import type { EtcdKeyValue } from './operations.ts';

const BYTES_MAX = 16 * 1024 * 1024;
const ENTRY_OVERHEAD_BYTES = 256;

type Entries = readonly EtcdKeyValue[];

export class ValueCache {
  readonly #entries = new LRUCache<string, EtcdKeyValue>({ maxSize: BYTES_MAX, sizeCalculation: sizeOf });

  /** Adds the values to the result of a `keys_only` range. `download` reads those not cached at that revision. */
  async resolve(keys: Entries, download: (missing: Entries) => Promise<Entries>): Promise<Entries> {
    const found = new Map<string, EtcdKeyValue>();
    for (const { key, mod_revision: revision } of keys) {
      const cached = this.#entries.get(key);
      if (cached !== undefined && cached.mod_revision === revision) found.set(key, cached);
    }
    for (const entry of await download(keys.filter(({ key }) => !found.has(key))))
      found.set(entry.key, entry);
    for (const entry of found.values()) this.#entries.set(entry.key, entry);
    return keys.flatMap(({ key }) => found.get(key) ?? []);
  }
}

function sizeOf({ key, value }: EtcdKeyValue): number {
  return ENTRY_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
}
