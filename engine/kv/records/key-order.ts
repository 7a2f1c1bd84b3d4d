// The records in the order of their keys: a list of short sorted lists, the chunks. A binary search finds the chunk,
// another one the place in it, and only that chunk has to be moved to insert a record.
import { type Address, type ByteArena, NO_ADDRESS } from './byte-arena.ts';
import { compareKey } from './record-bytes.ts';

const CHUNK_BITS = 9;
const CHUNK_MAX = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_MAX - 1;
const CHUNK_MIN = 16;
/** `append` fills chunks only so far, so that later keys in between fit without a split. */
const CHUNK_LOADED = 448;
/** Two neighbouring chunks with no more records than this become one. */
const CHUNK_MERGED = CHUNK_MAX / 2;

/** A place in the order: the chunk's number times 2^9, plus the place in the chunk. Valid until the next change. */
export type OrderPosition = number;

export class KeyOrder {
  readonly #arena: ByteArena;
  /** Addresses. An array may be longer than its chunk. */
  readonly #chunks: Int32Array[] = [];
  /** Number of records in each chunk. */
  readonly #sizes: number[] = [];

  constructor(arena: ByteArena) {
    this.#arena = arena;
  }

  /** The first record whose key is not less than `key[start, end)`; the place after the last one when there is none. */
  lowerBound(key: Uint8Array, start: number, end: number): OrderPosition {
    // It is in the last chunk whose first key is less, or the first one of the chunk after that.
    let low = 0;
    let high = this.#chunks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#compare((this.#chunks[middle] as Int32Array)[0] as number, key, start, end) < 0)
        low = middle + 1;
      else high = middle;
    }
    if (low === 0) return 0;
    const chunk = low - 1;
    const addresses = this.#chunks[chunk] as Int32Array;
    low = 1;
    high = this.#sizes[chunk] as number;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#compare(addresses[middle] as number, key, start, end) < 0) low = middle + 1;
      else high = middle;
    }
    return low === this.#sizes[chunk] ? (chunk + 1) << CHUNK_BITS : (chunk << CHUNK_BITS) | low;
  }

  /** The first record whose key is greater than `key[start, end)`. */
  upperBound(key: Uint8Array, start: number, end: number): OrderPosition {
    const position = this.lowerBound(key, start, end);
    const address = this.at(position);
    return address !== NO_ADDRESS && this.#compare(address, key, start, end) === 0
      ? this.next(position)
      : position;
  }

  /** The record with the greatest key; NO_ADDRESS when there is none. */
  last(): Address {
    const chunk = this.#chunks.length - 1;
    return chunk < 0
      ? NO_ADDRESS
      : ((this.#chunks[chunk] as Int32Array)[(this.#sizes[chunk] as number) - 1] as number);
  }

  /** NO_ADDRESS after the last record. */
  at(position: OrderPosition): Address {
    const addresses = this.#chunks[position >>> CHUNK_BITS];
    return addresses === undefined ? NO_ADDRESS : (addresses[position & CHUNK_MASK] as number);
  }

  next(position: OrderPosition): OrderPosition {
    const chunk = position >>> CHUNK_BITS;
    return (position & CHUNK_MASK) + 1 < (this.#sizes[chunk] as number)
      ? position + 1
      : (chunk + 1) << CHUNK_BITS;
  }

  /** `key[start, end)` is the key of the record, and must not be in the order yet. */
  add(address: Address, key: Uint8Array, start: number, end: number): void {
    const last = this.last();
    // Keys are often added in order, which needs no search.
    const isLast = last === NO_ADDRESS || this.#compare(last, key, start, end) < 0;
    const position = isLast ? this.#chunks.length << CHUNK_BITS : this.lowerBound(key, start, end);
    let chunk = position >>> CHUNK_BITS;
    let at = position & CHUNK_MASK;
    if (at === 0 && chunk > 0) {
      // Prefers the end of the chunk before to the beginning of this one.
      chunk--;
      at = this.#sizes[chunk] as number;
    }
    if (this.#chunks.length === 0 || (at === CHUNK_MAX && chunk === this.#chunks.length - 1)) {
      // Behind a full last chunk, a new one begins: keys that are added in order then leave full chunks behind.
      this.#insertChunk(
        this.#chunks.length,
        new Int32Array(this.#chunks.length === 0 ? CHUNK_MIN : CHUNK_MAX),
        0,
      );
      chunk = this.#chunks.length - 1;
      at = 0;
    } else if (this.#sizes[chunk] === CHUNK_MAX) {
      this.#split(chunk);
      if (at > CHUNK_MAX / 2) {
        chunk++;
        at -= CHUNK_MAX / 2;
      }
    }
    const size = this.#sizes[chunk] as number;
    const addresses = this.#withRoom(chunk, size);
    addresses.copyWithin(at + 1, at, size);
    addresses[at] = address;
    this.#sizes[chunk] = size + 1;
  }

  /** Adds a record after all others. The caller has compared its key. */
  append(address: Address): void {
    const last = this.#chunks.length - 1;
    if (last < 0) this.#insertChunk(0, new Int32Array(CHUNK_MIN), 0);
    else if ((this.#sizes[last] as number) >= CHUNK_LOADED) {
      this.#insertChunk(last + 1, new Int32Array(CHUNK_MAX), 0);
    }
    const chunk = this.#chunks.length - 1;
    const size = this.#sizes[chunk] as number;
    this.#withRoom(chunk, size)[size] = address;
    this.#sizes[chunk] = size + 1;
  }

  /** The record of this key has moved to another address. */
  replace(key: Uint8Array, start: number, end: number, address: Address): void {
    const position = this.lowerBound(key, start, end);
    (this.#chunks[position >>> CHUNK_BITS] as Int32Array)[position & CHUNK_MASK] = address;
  }

  /** The key must be in the order, and its record still in the arena. */
  delete(key: Uint8Array, start: number, end: number): void {
    const position = this.lowerBound(key, start, end);
    const chunk = position >>> CHUNK_BITS;
    const at = position & CHUNK_MASK;
    const size = this.#sizes[chunk] as number;
    const addresses = this.#chunks[chunk] as Int32Array;
    addresses.copyWithin(at, at + 1, size);
    this.#sizes[chunk] = size - 1;
    if (size === 1) this.#removeChunk(chunk);
    else if (chunk > 0 && (this.#sizes[chunk - 1] as number) + size - 1 <= CHUNK_MERGED)
      this.#merge(chunk - 1);
    else if (size - 1 + (this.#sizes[chunk + 1] ?? CHUNK_MAX) <= CHUNK_MERGED) this.#merge(chunk);
  }

  /** A random record, all with the same probability; or NO_ADDRESS: try again. `random`: like Math.random. */
  draw(random: () => number): Address {
    const chunk = Math.floor(random() * this.#chunks.length);
    const at = Math.floor(random() * CHUNK_MAX);
    return at < (this.#sizes[chunk] ?? 0) ? ((this.#chunks[chunk] as Int32Array)[at] as number) : NO_ADDRESS;
  }

  #compare(address: Address, key: Uint8Array, start: number, end: number): number {
    return compareKey(this.#arena.bytesOf(address), this.#arena.offsetOf(address), key, start, end);
  }

  #withRoom(chunk: number, size: number): Int32Array {
    const addresses = this.#chunks[chunk] as Int32Array;
    if (size < addresses.length) return addresses;
    const grown = new Int32Array(Math.min(CHUNK_MAX, 2 * size));
    grown.set(addresses);
    this.#chunks[chunk] = grown;
    return grown;
  }

  #split(chunk: number): void {
    const upper = new Int32Array(CHUNK_MAX);
    upper.set((this.#chunks[chunk] as Int32Array).subarray(CHUNK_MAX / 2));
    this.#sizes[chunk] = CHUNK_MAX / 2;
    this.#insertChunk(chunk + 1, upper, CHUNK_MAX / 2);
  }

  /** Adds the next chunk to this one. */
  #merge(chunk: number): void {
    const [size, added] = [this.#sizes[chunk] as number, this.#sizes[chunk + 1] as number];
    const merged = new Int32Array(CHUNK_MAX);
    merged.set((this.#chunks[chunk] as Int32Array).subarray(0, size));
    merged.set((this.#chunks[chunk + 1] as Int32Array).subarray(0, added), size);
    this.#chunks[chunk] = merged;
    this.#sizes[chunk] = size + added;
    this.#removeChunk(chunk + 1);
  }

  #insertChunk(at: number, addresses: Int32Array, size: number): void {
    this.#chunks.splice(at, 0, addresses);
    this.#sizes.splice(at, 0, size);
  }

  #removeChunk(at: number): void {
    this.#chunks.splice(at, 1);
    this.#sizes.splice(at, 1);
  }
}
