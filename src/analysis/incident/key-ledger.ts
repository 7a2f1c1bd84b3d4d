// The ledger for etcd, whose log cannot be read. It remembers the revision of the last acknowledged `set` of each key.
import {
  type AcknowledgedWrite,
  type Ledger,
  type LossCount,
  RECENT_WRITES_MAX,
  type ReadBack,
} from './write-ledger.ts';

/** `isLost` is absent until a read-back has decided it. */
type KeyWrite = { key: string; revision: number; isLost?: boolean };

export class KeyLedger implements Ledger {
  /** Oldest first. */
  readonly #writes = new Map<string, KeyWrite>();
  #reading: KeyWrite[] = [];
  /** Each key costs a read, so new writes wait for the next phase of the incident. */
  readonly hasUnchecked = false;

  get isEmpty(): boolean {
    return this.#writes.size === 0;
  }

  add({ keys: [key], isSet, index }: AcknowledgedWrite): void {
    if (!isSet || key === undefined || this.#writes.get(key)?.isLost) return;
    this.#writes.delete(key);
    this.#writes.set(key, { key, revision: index });
    const [oldest = key] = this.#writes.keys();
    if (this.#writes.size > RECENT_WRITES_MAX) this.#writes.delete(oldest);
  }

  close(): void {
    for (const [key, write] of this.#writes) {
      if (write.isLost) this.#writes.delete(key);
      else delete write.isLost;
    }
  }

  beginReadBack(): ReadBack {
    this.#reading = [...this.#writes.values()];
    return { kind: 'keys', writes: this.#reading };
  }

  endReadBack(counts: readonly LossCount[]): LossCount {
    for (const [position, write] of this.#reading.entries())
      if (counts[position]?.acknowledged) write.isLost ||= counts[position].lost > 0;
    const keys = this.#reading.flatMap(({ key, isLost }) => (isLost ? key : []));
    const decided = this.#reading.filter(({ isLost }) => isLost !== undefined);
    return { acknowledged: decided.length, lost: keys.length, keys };
  }
}
