// Finds the keys that occur more than once in a file, during the pass that validates it. The loader needs them, because
// the last item for a key decides although the items are written in concurrent batches.
import { readByteString } from '../protocol/bytes/byte-string.ts';
import type { BulkItem } from './client-api.ts';

/** The Bloom filter takes 16 MiB. A false positive only makes a batch wait, and is rare below ten million keys. */
const FILTER_INDEX_BITS = 22;
/** Repetitions are recorded for blocks of this many items. */
const BLOCK_ITEMS = 1000;

export class RepeatedKeys {
  readonly #filter = new Int32Array(2 ** FILTER_INDEX_BITS);
  readonly #blocks = new Set<number>();
  /** The position of the last item of each repeated key, if that item has an absolute expiry. */
  readonly #expiring = new Map<string, number>();
  #count = 0;

  /** The number of items that were added. */
  get count(): number {
    return this.#count;
  }

  /** Adds the next item of the file. */
  add([key, , expiry]: BulkItem): void {
    const position = this.#count++;
    const name = nameOf(key);
    if (!this.#insert(name)) return;
    this.#blocks.add(Math.floor(position / BLOCK_ITEMS));
    if (expiry?.expiresAt === undefined) this.#expiring.delete(name);
    else this.#expiring.set(name, position);
  }

  /** Returns whether an item at the positions `[start, end)` may have the key of an earlier item. */
  mayRepeat(start: number, end: number): boolean {
    for (let block = Math.floor(start / BLOCK_ITEMS); block * BLOCK_ITEMS < end; block++)
      if (this.#blocks.has(block)) return true;
    return false;
  }

  /** Returns whether a later item for the same key may have expired. The item at `position` must then not be written. */
  isSuperseded(position: number, readKey: () => BulkItem[0]): boolean {
    return this.#expiring.size > 0 && position < (this.#expiring.get(nameOf(readKey())) ?? 0);
  }

  /** Sets three bits in each of two words. Returns whether all were already set. */
  #insert(name: string): boolean {
    let [first, second] = [0x811c9dc5, 0x9e3779b9];
    for (let at = 0; at < name.length; at++) {
      const unit = name.charCodeAt(at);
      first = Math.imul(first ^ unit, 0x01000193);
      second = Math.imul(second ^ (second >>> 15) ^ unit, 0x85ebca6b);
    }
    const isInFirst = this.#setBits(first, second);
    return this.#setBits(second, first) && isInFirst;
  }

  #setBits(wordHash: number, bitHash: number): boolean {
    const word = Math.imul(wordHash, 0x2545f491) >>> (32 - FILTER_INDEX_BITS);
    const bits = (1 << bitHash) | (1 << (bitHash >>> 5)) | (1 << (bitHash >>> 10));
    const before = this.#filter[word] ?? 0;
    this.#filter[word] = before | bits;
    return (before & bits) === bits;
  }
}

/** A key is binary only if it is not UTF-8, and no text starts with a lone surrogate. */
function nameOf(key: BulkItem[0]): string {
  return typeof key === 'string' ? key : `\ud800${readByteString(key)}`;
}
