// The keys that have an end, in the order of their ends.
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { compareBytes, createSet } from './sorted-tree.ts';

interface KeyEnd {
  expiresAt: number;
  key: ByteString;
}

function compareEnds(left: KeyEnd, right: KeyEnd): number {
  return left.expiresAt - right.expiresAt || compareBytes(left.key, right.key);
}

export class ExpiryOrder {
  readonly #ends = createSet<KeyEnd>(compareEnds);
  /** So many keys end by `#countedTo`. */
  #due = 0;
  #countedTo = 0;

  get size(): number {
    return this.#ends.size;
  }

  add(key: ByteString, expiresAt: number): void {
    if (this.#ends.set({ expiresAt, key }, undefined) && expiresAt <= this.#countedTo) this.#due += 1;
  }

  delete(key: ByteString, expiresAt: number): void {
    if (this.#ends.delete({ expiresAt, key }) && expiresAt <= this.#countedTo) this.#due -= 1;
  }

  /** The key that ends first; if several end at that time, the first in byte order. */
  first(): KeyEnd | null {
    return this.#ends.minKey() ?? null;
  }

  /** Number of keys that have ended by `time`. Each is counted once, since a cluster that was stopped may find millions. */
  countDue(time: number): number {
    if (time < this.#countedTo) [this.#due, this.#countedTo] = [0, 0];
    if (time > this.#countedTo) {
      for (const { expiresAt } of this.#ends.keys({ expiresAt: this.#countedTo + 1, key: '' })) {
        if (expiresAt > time) break;
        this.#due += 1;
      }
      this.#countedTo = time;
    }
    return this.#due;
  }
}
