// The loss check for etcd, whose log cannot be read. It remembers the last acknowledged `set` of each key, and checks that
// the key has at least that revision.
import type { Client } from '../../../engine/client/client-api.ts';
import { type AcknowledgedWrite, type LossCheck, type LossCount, RECENT_WRITES_MAX } from './write-ledger.ts';

const READS_IN_FLIGHT_MAX = 20;

export class KeyLedger implements LossCheck {
  readonly #get: Client['get'];
  /** Oldest first. `isLost` is absent until a read-back has decided it. */
  readonly #writes = new Map<string, { revision: number; isLost?: boolean }>();
  /** Each key costs a read, so new writes wait for the next phase of the incident. */
  readonly hasUnchecked = false;

  constructor(get: Client['get']) {
    this.#get = get;
  }

  get isEmpty(): boolean {
    return this.#writes.size === 0;
  }

  add({ key, index }: AcknowledgedWrite): void {
    if (key === undefined || this.#writes.get(key)?.isLost) return;
    this.#writes.delete(key);
    this.#writes.set(key, { revision: index });
    const [oldest = key] = this.#writes.keys();
    if (this.#writes.size > RECENT_WRITES_MAX) this.#writes.delete(oldest);
  }

  close(): void {
    for (const [key, write] of this.#writes) {
      if (write.isLost) this.#writes.delete(key);
      else delete write.isLost;
    }
  }

  async readBack(): Promise<LossCount> {
    const writes = [...this.#writes];
    for (let from = 0; from < writes.length; from += READS_IN_FLIGHT_MAX) {
      const reads = writes.slice(from, from + READS_IN_FLIGHT_MAX).map(async ([key, write]) => {
        const { revision, receipt } = await this.#get(key);
        if (revision) write.isLost ||= revision < write.revision;
        // An absent key may have been deleted or have expired, unless the whole store is older than the write.
        else if (receipt.index !== null && receipt.index < write.revision) write.isLost = true;
      });
      await Promise.all(reads);
    }
    const results = writes.flatMap(([, { isLost }]) => isLost ?? []);
    return { acknowledged: results.length, lost: results.filter(Boolean).length };
  }
}
