// The records in the order of their keys: a list of short sorted lists, the chunks. A binary search finds the chunk,
// another one the position in it, and only that chunk has to be moved to insert a record.
//
// Reading a record usually misses the CPU cache, so a search avoids it, as a B-tree does. Each chunk has a copy of its
// lower bound. All keys between two bounds have a common prefix, and the chunk stores the four bytes that follow it in
// each key, the key's head. A search reads a record only if the heads are equal.
import { type ByteString, readByteString } from '../../protocol/bytes/byte-string.ts';
import { type Address, type ByteArena, NO_ADDRESS } from './byte-arena.ts';
import { compareKey, emptyFields, type RecordFields, readRecord } from './record-bytes.ts';

const CHUNK_BITS = 9;
const CHUNK_MAX = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_MAX - 1;
const CHUNK_MIN = 16;
/** `append` fills chunks only so far, so that later keys in between fit without a split. */
const CHUNK_LOADED = 448;
/** Two neighbouring chunks with no more records than this become one. */
const CHUNK_MERGED = CHUNK_MAX / 2;
const HEAD_BYTES = 4;

/** A place in the order: the chunk's number times 2^9, plus the place in the chunk. Valid until the next change. */
export type OrderPosition = number;

interface Chunk {
  /** The head and the address of each record, in turn. The array may have room for more. */
  pairs: Int32Array;
  /** The number of records, from 1 to CHUNK_MAX - 1 between changes. */
  size: number;
  /** The length of the prefix that the chunk's bound has in common with the next chunk's; 0 in the last chunk. */
  prefixBytes: number;
}

export class KeyOrder {
  readonly #arena: ByteArena;
  readonly #chunks: Chunk[] = [];
  /** A chunk's keys are not less than its bound, and less than the next chunk's. The first bound is empty. */
  readonly #bounds: ByteString[] = [];
  readonly #fields = emptyFields();

  constructor(arena: ByteArena) {
    this.#arena = arena;
  }

  /** The first record whose key is not less than `key[start, end)`; the place after the last one when there is none. */
  lowerBound(key: Uint8Array, start: number, end: number): OrderPosition {
    if (this.#chunks.length === 0) return 0;
    const number = this.#findChunk(key, start, end);
    const chunk = this.#chunks[number] as Chunk;
    const at = this.#findInChunk(chunk, key, start, end);
    return at === chunk.size ? (number + 1) << CHUNK_BITS : (number << CHUNK_BITS) | at;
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
    const chunk = this.#chunks.at(-1);
    return chunk === undefined ? NO_ADDRESS : addressAt(chunk, chunk.size - 1);
  }

  /** NO_ADDRESS after the last record. */
  at(position: OrderPosition): Address {
    const chunk = this.#chunks[position >>> CHUNK_BITS];
    return chunk === undefined ? NO_ADDRESS : addressAt(chunk, position & CHUNK_MASK);
  }

  next(position: OrderPosition): OrderPosition {
    const number = position >>> CHUNK_BITS;
    return (position & CHUNK_MASK) + 1 < (this.#chunks[number] as Chunk).size
      ? position + 1
      : (number + 1) << CHUNK_BITS;
  }

  /** `key[start, end)` is the key of the record, and must not be in the order yet. */
  add(address: Address, key: Uint8Array, start: number, end: number): void {
    const last = this.last();
    // Keys are often added in order. That needs no search, and leaves full chunks behind.
    if (last === NO_ADDRESS || this.#compare(last, key, start, end) < 0) {
      this.#addLast(address, headOf(key, start, end), CHUNK_MAX - 1);
      return;
    }
    const number = this.#findChunk(key, start, end);
    const chunk = this.#chunks[number] as Chunk;
    const at = this.#findInChunk(chunk, key, start, end);
    insert(chunk, at, headOf(key, start + chunk.prefixBytes, end), address);
    if (chunk.size === CHUNK_MAX) this.#split(number, CHUNK_MAX / 2);
  }

  /** Adds the record of `key[start, end)` after all others. The caller has compared its key. */
  append(address: Address, key: Uint8Array, start: number, end: number): void {
    this.#addLast(address, headOf(key, start, end), CHUNK_LOADED);
  }

  /** The record of this key has moved to another address. */
  replace(key: Uint8Array, start: number, end: number, address: Address): void {
    const position = this.lowerBound(key, start, end);
    (this.#chunks[position >>> CHUNK_BITS] as Chunk).pairs[2 * (position & CHUNK_MASK) + 1] = address;
  }

  /** The key must be in the order, and its record still in the arena. */
  delete(key: Uint8Array, start: number, end: number): void {
    const position = this.lowerBound(key, start, end);
    const number = position >>> CHUNK_BITS;
    const at = position & CHUNK_MASK;
    const chunk = this.#chunks[number] as Chunk;
    chunk.pairs.copyWithin(2 * at, 2 * at + 2, 2 * chunk.size);
    chunk.size--;
    if (shouldMerge(this.#chunks[number - 1], chunk)) this.#merge(number - 1);
    else if (shouldMerge(chunk, this.#chunks[number + 1])) this.#merge(number);
    else if (chunk.size === 0) this.#removeChunk(number);
  }

  /** A random record, all with the same probability; or NO_ADDRESS: try again. `random`: like Math.random. */
  draw(random: () => number): Address {
    const chunk = this.#chunks[Math.floor(random() * this.#chunks.length)];
    const at = Math.floor(random() * CHUNK_MAX);
    return chunk !== undefined && at < chunk.size ? addressAt(chunk, at) : NO_ADDRESS;
  }

  /** Returns the number of the last chunk whose bound is not greater than the key. */
  #findChunk(key: Uint8Array, start: number, end: number): number {
    const text = readByteString(key, start, end);
    let low = 1;
    let high = this.#bounds.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#bounds[middle] as ByteString) <= text) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Returns the number of the chunk's keys that are less than the key, which must be within the chunk's bounds. */
  #findInChunk(chunk: Chunk, key: Uint8Array, start: number, end: number): number {
    const head = headOf(key, start + chunk.prefixBytes, end);
    let low = 0;
    let high = chunk.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = chunk.pairs[2 * middle] as number;
      const isLess =
        other === head ? this.#compare(addressAt(chunk, middle), key, start, end) < 0 : other < head;
      if (isLess) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #compare(address: Address, key: Uint8Array, start: number, end: number): number {
    return compareKey(this.#arena.bytesOf(address), this.#arena.offsetOf(address), key, start, end);
  }

  /** Adds a record to the last chunk. If that fills the chunk, it keeps its first `keptWhenFull` records. */
  #addLast(address: Address, head: number, keptWhenFull: number): void {
    if (this.#chunks.length === 0) {
      this.#chunks.push({ pairs: new Int32Array(2 * CHUNK_MIN), size: 0, prefixBytes: 0 });
      this.#bounds.push('');
    }
    const number = this.#chunks.length - 1;
    const chunk = this.#chunks[number] as Chunk;
    insert(chunk, chunk.size, head, address);
    if (chunk.size === CHUNK_MAX) this.#split(number, keptWhenFull);
  }

  /** Moves all but the first `kept` records of a full chunk to a new one. */
  #split(number: number, kept: number): void {
    const lower = this.#chunks[number] as Chunk;
    const pairs = new Int32Array(2 * CHUNK_MAX);
    pairs.set(lower.pairs.subarray(2 * kept));
    const upper: Chunk = { pairs, size: CHUNK_MAX - kept, prefixBytes: lower.prefixBytes };
    lower.size = kept;
    const below = this.#readRecord(lower, kept - 1);
    const keyBelow = readByteString(below.bytes, below.keyStart, below.keyEnd);
    const { bytes, keyStart, keyEnd } = this.#readRecord(upper, 0);
    // The shortest bound that separates the two keys.
    const boundBytes = commonPrefixBytes(keyBelow, readByteString(bytes, keyStart, keyEnd)) + 1;
    this.#chunks.splice(number + 1, 0, upper);
    this.#bounds.splice(number + 1, 0, readByteString(bytes, keyStart, keyStart + boundBytes));
    this.#setPrefix(lower, this.#prefixBytesOf(number, number));
    this.#setPrefix(upper, this.#prefixBytesOf(number + 1, number + 1));
  }

  /** Adds the next chunk to this one. Both have been through a split, so their arrays have the full size. */
  #merge(number: number): void {
    const lower = this.#chunks[number] as Chunk;
    const upper = this.#chunks[number + 1] as Chunk;
    const prefixBytes = this.#prefixBytesOf(number, number + 1);
    this.#setPrefix(lower, prefixBytes);
    this.#setPrefix(upper, prefixBytes);
    lower.pairs.set(upper.pairs.subarray(0, 2 * upper.size), 2 * lower.size);
    lower.size += upper.size;
    this.#removeChunk(number + 1);
  }

  #removeChunk(number: number): void {
    this.#chunks.splice(number, 1);
    this.#bounds.splice(number, 1);
  }

  /** Returns the length of the prefix that the bounds guarantee for all keys of the chunks `first` to `last`. */
  #prefixBytesOf(first: number, last: number): number {
    return commonPrefixBytes(this.#bounds[first] as ByteString, this.#bounds[last + 1] ?? '');
  }

  #setPrefix(chunk: Chunk, prefixBytes: number): void {
    if (chunk.prefixBytes === prefixBytes) return;
    chunk.prefixBytes = prefixBytes;
    for (let at = 0; at < chunk.size; at++) {
      const { bytes, keyStart, keyEnd } = this.#readRecord(chunk, at);
      chunk.pairs[2 * at] = headOf(bytes, keyStart + prefixBytes, keyEnd);
    }
  }

  /** The result is valid until the next call. */
  #readRecord(chunk: Chunk, at: number): RecordFields {
    const address = addressAt(chunk, at);
    readRecord(this.#arena.bytesOf(address), this.#arena.offsetOf(address), this.#fields);
    return this.#fields;
  }
}

function addressAt(chunk: Chunk, at: number): Address {
  return chunk.pairs[2 * at + 1] as number;
}

function insert(chunk: Chunk, at: number, head: number, address: Address): void {
  if (2 * chunk.size === chunk.pairs.length) {
    const grown = new Int32Array(2 * chunk.pairs.length);
    grown.set(chunk.pairs);
    chunk.pairs = grown;
  }
  if (at < chunk.size) chunk.pairs.copyWithin(2 * at + 2, 2 * at, 2 * chunk.size);
  chunk.pairs[2 * at] = head;
  chunk.pairs[2 * at + 1] = address;
  chunk.size++;
}

function shouldMerge(lower: Chunk | undefined, upper: Chunk | undefined): boolean {
  if (lower === undefined || upper === undefined) return false;
  return lower.size === 0 || upper.size === 0 || lower.size + upper.size <= CHUNK_MERGED;
}

/** Returns the first bytes of `key[start, end)`, padded with zeros, as a signed 32-bit number with the same order. */
function headOf(key: Uint8Array, start: number, end: number): number {
  let head = 0;
  for (let at = start; at < start + HEAD_BYTES; at++)
    head = (head << 8) | (at < end ? (key[at] as number) : 0);
  return head ^ (1 << 31);
}

function commonPrefixBytes(left: ByteString, right: ByteString): number {
  const lengthMax = Math.min(left.length, right.length);
  let length = 0;
  while (length < lengthMax && left.charCodeAt(length) === right.charCodeAt(length)) length++;
  return length;
}
