// A hash table that finds the record of a key: open addressing with linear probing. It consists of 256 small tables,
// because a table that grows is copied as a whole: a single one with some million keys would stop the node for a tenth of
// a second or more.
import { type Address, type ByteArena, NO_ADDRESS } from './byte-arena.ts';
import { hasKey } from './record-bytes.ts';

const SHARD_BITS = 8;
const SHARDS = 1 << SHARD_BITS;
/** The highest bits of a hash select the table, the lowest bits of the rest the place in it. */
const REST_BITS = 32 - SHARD_BITS;
const REST_MASK = (1 << REST_BITS) - 1;
const CAPACITY_MIN = 8;
const NO_TABLE = new Int32Array(0);

export const HASH_SEED_DEFAULT = 0x811c9dc5;
let hashSeed = HASH_SEED_DEFAULT;

/**
 * Sets the seed of all hashes. Clients must not know it, or they could slow a node down with keys that all have the same
 * hash. It is the same on all nodes of a cluster, so that a scan can go on at another node. Call it before there is any
 * record: existing ones would not be found any more. The replicated state does not depend on it.
 */
export function installHashSeed(seed: number): void {
  hashSeed = seed | 0;
}

/** 21 bits that nearly always differ for another seed, to recognize a scan that began under one. */
export function hashSeedTag(): number {
  return finish(hashSeed ^ 0x5ca1ab1e) >>> 11;
}

/** A signed 32-bit number. */
export function hashKey(key: Uint8Array, start: number, end: number): number {
  let hash = hashSeed;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ (key[at] as number), 0x01000193);
  return finish(hash);
}

/** Lets each bit depend on all others, because the lowest and the highest ones are used by themselves. */
function finish(hash: number): number {
  let mixed = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}

/**
 * The position of a hash in a scan, 32 bits: its table, then the other bits in reversed order. A table that grows or
 * shrinks keeps this order: with twice the places, each one is only split in two.
 */
function scanPlaceOf(hash: number): number {
  return ((hash >>> REST_BITS) * (REST_MASK + 1) + reversed(hash & REST_MASK)) >>> 0;
}

/** The lowest REST_BITS bits in reversed order. */
function reversed(rest: number): number {
  let bits = ((rest >>> 1) & 0x555555) | ((rest & 0x555555) << 1);
  bits = ((bits >>> 2) & 0x333333) | ((bits & 0x333333) << 2);
  bits = ((bits >>> 4) & 0x0f0f0f) | ((bits & 0x0f0f0f) << 4);
  return ((bits >>> 16) & 0xff) | (bits & 0xff00) | ((bits & 0xff) << 16);
}

export class KeyIndex {
  readonly #arena: ByteArena;
  /** Pairs of hash and address; NO_ADDRESS in a free place. The number of places is a power of two. */
  readonly #tables: Int32Array[] = new Array<Int32Array>(SHARDS).fill(NO_TABLE);
  readonly #counts = new Int32Array(SHARDS);
  /** By shard: the pairs that `load` has added, until the table is built from them. */
  readonly #loaded: (Int32Array | undefined)[] = new Array<Int32Array | undefined>(SHARDS).fill(undefined);
  #size = 0;

  constructor(arena: ByteArena) {
    this.#arena = arena;
  }

  get size(): number {
    return this.#size;
  }

  /** The record of `key[start, end)`, whose hash is `hash`; NO_ADDRESS when there is none. */
  find(hash: number, key: Uint8Array, start: number, end: number): Address {
    const shard = hash >>> (32 - SHARD_BITS);
    const table = this.#tableOf(shard);
    if (table.length === 0) return NO_ADDRESS;
    const mask = table.length - 1;
    for (let at = (hash << 1) & mask; ; at = (at + 2) & mask) {
      const address = table[at + 1] as number;
      if (address === NO_ADDRESS) return NO_ADDRESS;
      if (table[at] !== hash) continue;
      if (hasKey(this.#arena.bytesOf(address), this.#arena.offsetOf(address), key, start, end))
        return address;
    }
  }

  /** The key must not be in the index. */
  add(hash: number, address: Address): void {
    const shard = hash >>> (32 - SHARD_BITS);
    const count = (this.#counts[shard] as number) + 1;
    let table = this.#tableOf(shard);
    // At most three quarters full.
    if (count * 8 > table.length * 3) table = this.#resize(shard, Math.max(CAPACITY_MIN, table.length));
    this.#counts[shard] = count;
    this.#size++;
    place(table, hash, address);
  }

  /**
   * Like `add`, but faster for many records at a time: each table is built when it is first used, in its final size.
   */
  load(hash: number, address: Address): void {
    const shard = hash >>> (32 - SHARD_BITS);
    if ((this.#tables[shard] as Int32Array).length > 0) {
      this.add(hash, address);
      return;
    }
    const count = this.#counts[shard] as number;
    let pairs = this.#loaded[shard] ?? NO_TABLE;
    if (count * 2 === pairs.length) {
      const longer = new Int32Array(Math.max(CAPACITY_MIN, pairs.length * 2));
      longer.set(pairs);
      this.#loaded[shard] = longer;
      pairs = longer;
    }
    pairs[count * 2] = hash;
    pairs[count * 2 + 1] = address;
    this.#counts[shard] = count + 1;
    this.#size++;
  }

  #tableOf(shard: number): Int32Array {
    const table = this.#tables[shard] as Int32Array;
    return table.length === 0 ? this.#makeTable(shard) : table;
  }

  /** Builds the table of what was loaded; NO_TABLE when nothing was. */
  #makeTable(shard: number): Int32Array {
    const pairs = this.#loaded[shard];
    if (pairs === undefined) return NO_TABLE;
    this.#loaded[shard] = undefined;
    const count = this.#counts[shard] as number;
    let capacity = CAPACITY_MIN;
    while (count * 4 > capacity * 3) capacity *= 2;
    const table = new Int32Array(capacity * 2);
    for (let at = 0; at < count * 2; at += 2) place(table, pairs[at] as number, pairs[at + 1] as number);
    this.#tables[shard] = table;
    return table;
  }

  /**
   * Calls `take` for the records from `place` on, and returns where to go on; null at the end. A scan begins at 0. A key
   * that exists during the whole scan is found exactly once, whatever else is added or removed.
   */
  scan(place: number, take: (address: Address) => void): number | null {
    let shard = place >>> REST_BITS;
    let rest = place & REST_MASK;
    while (this.#counts[shard] === 0) {
      if (++shard === SHARDS) return null;
      rest = 0;
    }
    const table = this.#tableOf(shard);
    const mask = table.length - 1;
    const home = (reversed(rest) << 1) & mask;
    const first = (shard * (REST_MASK + 1) + rest) >>> 0;
    for (let at = home; table[at + 1] !== NO_ADDRESS; at = (at + 2) & mask) {
      const hash = table[at] as number;
      if (((hash << 1) & mask) === home && scanPlaceOf(hash) >= first) take(table[at + 1] as number);
    }
    // The beginning of the table's next place.
    const step = (REST_MASK + 1) / (table.length / 2);
    const next = shard * (REST_MASK + 1) + (Math.floor(rest / step) + 1) * step;
    return next < 2 ** 32 ? next : null;
  }

  replace(hash: number, before: Address, after: Address): void {
    const table = this.#tableOf(hash >>> (32 - SHARD_BITS));
    table[placeOf(table, hash, before) + 1] = after;
  }

  delete(hash: number, address: Address): void {
    const shard = hash >>> (32 - SHARD_BITS);
    const table = this.#tableOf(shard);
    const mask = table.length - 1;
    let hole = placeOf(table, hash, address);
    // Moves records into the hole that are behind it only because their own place was taken.
    for (let at = (hole + 2) & mask; table[at + 1] !== NO_ADDRESS; at = (at + 2) & mask) {
      const wanted = ((table[at] as number) << 1) & mask;
      if (((at - wanted) & mask) < ((at - hole) & mask)) continue;
      table[hole] = table[at] as number;
      table[hole + 1] = table[at + 1] as number;
      hole = at;
    }
    table[hole + 1] = NO_ADDRESS;
    const count = (this.#counts[shard] as number) - 1;
    this.#counts[shard] = count;
    this.#size--;
    if (table.length > 2 * CAPACITY_MIN && count * 16 < table.length) this.#resize(shard, table.length >>> 2);
  }

  #resize(shard: number, capacity: number): Int32Array {
    const before = this.#tables[shard] as Int32Array;
    const table = new Int32Array(capacity * 2);
    for (let at = 0; at < before.length; at += 2) {
      const address = before[at + 1] as number;
      if (address !== NO_ADDRESS) place(table, before[at] as number, address);
    }
    this.#tables[shard] = table;
    return table;
  }
}

function place(table: Int32Array, hash: number, address: Address): void {
  const mask = table.length - 1;
  let at = (hash << 1) & mask;
  while (table[at + 1] !== NO_ADDRESS) at = (at + 2) & mask;
  table[at] = hash;
  table[at + 1] = address;
}

/** Throws RangeError when the address is not in the table. */
function placeOf(table: Int32Array, hash: number, address: Address): number {
  const mask = table.length - 1;
  let at = (hash << 1) & mask;
  while (table[at + 1] !== address) {
    if (table[at + 1] === NO_ADDRESS) throw new RangeError('a record is not in the index');
    at = (at + 2) & mask;
  }
  return at;
}
