// Finds the keys that occur more than once in a file, during the pass that validates it. The loader needs them, because
// the last item for a key decides although the items are written in concurrent batches.
import { readByteString } from '../protocol/bytes/byte-string.ts';
import type { BulkItem } from './client-api.ts';

/** The Bloom filter takes 16 MiB. A false positive only makes a batch wait, and is rare below ten million keys. */
const FILTER_INDEX_BITS = 22;
/** Repetitions are recorded for blocks of this many items. */
const BLOCK_ITEMS = 1000;

/** The repeated keys that are held in memory are limited in number and in total length. */
const HELD_KEYS_MAX = 200_000;
const HELD_CHARACTERS_MAX = 8 * 1024 * 1024;
/** Recorded for a key whose last item has no absolute expiry. It supersedes no item. */
const NO_POSITION = 0;

/** A map from names to positions that is not held in memory. */
export interface PositionStore {
  setAll(positions: ReadonlyMap<string, number>): void;
  get(name: string): number | undefined;
}

export class RepeatedKeys {
  readonly #filter = new Int32Array(2 ** FILTER_INDEX_BITS);
  readonly #blocks = new Set<number>();
  /** The position of the last item of each repeated key, if that item has an absolute expiry. It overrides `#overflow`. */
  readonly #expiring = new Map<string, number>();
  #expiringCharacters = 0;
  readonly #overflow: PositionStore;
  #hasOverflowed = false;
  /** The greatest name so far. A greater one is new, so a sorted file has no false positives. */
  #greatest = '';
  #count = 0;

  /** `overflow` receives the repeated keys that do not fit in memory. */
  constructor(overflow: PositionStore) {
    this.#overflow = overflow;
  }

  /** The number of items that were added. */
  get count(): number {
    return this.#count;
  }

  /** Adds the next item of the file. */
  add([key, , expiry]: BulkItem): void {
    const position = this.#count++;
    const name = nameOf(key);
    const isInFilter = this.#insert(name);
    if (name > this.#greatest) this.#greatest = name;
    else if (isInFilter) this.#addRepetition(name, position, expiry?.expiresAt !== undefined);
  }

  /** Returns whether an item at the positions `[start, end)` may have the key of an earlier item. */
  mayRepeat(start: number, end: number): boolean {
    for (let block = Math.floor(start / BLOCK_ITEMS); block * BLOCK_ITEMS < end; block++)
      if (this.#blocks.has(block)) return true;
    return false;
  }

  /** Returns whether a later item for the same key may have expired. The item at `position` must then not be written. */
  isSuperseded(position: number, readKey: () => BulkItem[0]): boolean {
    if (this.#expiring.size === 0 && !this.#hasOverflowed) return false;
    const name = nameOf(readKey());
    return position < (this.#expiring.get(name) ?? this.#overflow.get(name) ?? NO_POSITION);
  }

  #addRepetition(name: string, position: number, isExpiring: boolean): void {
    this.#blocks.add(Math.floor(position / BLOCK_ITEMS));
    const isHeld = this.#expiring.has(name);
    if (!isExpiring && !isHeld && !this.#hasOverflowed) return;
    // The name is a slice that retains a whole piece of the file. Concatenating copies it.
    this.#expiring.set(isHeld ? name : ` ${name}`.slice(1), isExpiring ? position : NO_POSITION);
    if (!isHeld) this.#expiringCharacters += name.length;
    if (this.#expiring.size <= HELD_KEYS_MAX && this.#expiringCharacters <= HELD_CHARACTERS_MAX) return;
    this.#overflow.setAll(this.#expiring);
    this.#expiring.clear();
    [this.#expiringCharacters, this.#hasOverflowed] = [0, true];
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
