import { type ByteString, readByteString } from '../protocol/bytes/byte-string.ts';
import type { KeyRange, ValueKind } from '../protocol/operations/command.ts';
import { type Address, NO_ADDRESS } from './records/byte-arena.ts';
import type { OrderPosition } from './records/key-order.ts';
import type { ScanItem } from './records/key-record.ts';
import { emptyFields, type RecordFields } from './records/record-bytes.ts';
import type { Records } from './records/records.ts';

/** The first key behind all that begin with `prefix`; null when there is none, because all its bytes are 0xff. */
function endOfPrefix(prefix: ByteString): ByteString | null {
  for (let last = prefix.length - 1; last >= 0; last--) {
    const byte = prefix.charCodeAt(last);
    if (byte < 0xff) return prefix.slice(0, last) + String.fromCharCode(byte + 1);
  }
  return null;
}

function later(left: ByteString, right: ByteString): ByteString {
  return left > right ? left : right;
}

function earlier(left: ByteString | null, right: ByteString | null): ByteString | null {
  if (left === null || right === null) return left ?? right;
  return left < right ? left : right;
}

/** Returns the position of the first record in the range, and the first key after the range. */
function boundsOf(records: Records, range: KeyRange): { start: OrderPosition; end: ByteString | null } {
  let first = later(range.prefix, range.start);
  // The next possible key after another is that key with a zero byte at its end.
  if (range.after !== null) first = later(first, `${range.after}\0`);
  const end = earlier(range.end, endOfPrefix(range.prefix));
  return { start: records.seek(earlier(first, end) ?? first), end };
}

/** The keys of a range, also those that have ended. Ignores the range's limit. */
function* keysOf(
  records: Records,
  range: KeyRange,
  { passed }: PageBounds,
): Generator<[ByteString, Address], void, undefined> {
  const { start, end } = boundsOf(records, range);
  for (let position = start; ; position = records.next(position)) {
    const address = records.at(position);
    if (address === NO_ADDRESS) return;
    const key = records.keyAt(address);
    if (end !== null && key >= end) return;
    passed?.(key);
    yield [key, address];
  }
}

export interface PageBounds {
  /** Of keys and values. A page always holds one item, whatever its size. */
  bytesMax: number;
  /** The replicated time: keys that have ended by then are left out. */
  time: number;
  /** Told of each key on the way, those too. Who is told bounds the work, and the page does not end among ended keys. */
  passed?: (key: ByteString) => void;
}

/** A page looks at no more keys than this to choose among them, or to pass those that have ended. It may so have fewer items than asked for. */
const WALKED_KEYS_MAX = 4096;
/** And at no more bytes of keys. */
const WALKED_BYTES_MAX = 1024 * 1024;

/** Which share of what a page may look at one key is. */
function shareOf(keyBytes: number): number {
  return Math.max(1 / WALKED_KEYS_MAX, keyBytes / WALKED_BYTES_MAX);
}

export interface ScanVisitor {
  /** Selects keys. By default, all are selected. */
  accepts?: ((key: ByteString) => boolean) | undefined;
  /** `fields` are valid only during the call. */
  take(fields: Readonly<RecordFields>): void;
}

/**
 * Visits the records of the range in byte order, up to `range.limit` items and `bytesMax`. Returns the last key that was
 * examined, or null if the range has no further key. [K3]
 */
export function scanPage(
  records: Records,
  range: KeyRange,
  { bytesMax, time }: PageBounds,
  { accepts, take }: ScanVisitor,
): ByteString | null {
  const { start, end } = boundsOf(records, range);
  const endAddress = end === null ? NO_ADDRESS : records.at(records.seek(end));
  const fields = emptyFields();
  let last = NO_ADDRESS;
  let [count, bytes, walked] = [0, 0, 0];
  for (let position = start; ; position = records.next(position)) {
    const address = records.at(position);
    if (address === endAddress) return null;
    if (last !== NO_ADDRESS && (count >= range.limit || walked >= 1)) return records.keyAt(last);
    records.fieldsAt(address, fields);
    const keyBytes = fields.keyEnd - fields.keyStart;
    const hasEnded = records.hasEnded(address, time);
    if (hasEnded || accepts !== undefined) walked += shareOf(keyBytes);
    if (!hasEnded && (accepts === undefined || accepts(records.keyAt(address)))) {
      bytes += keyBytes + fields.valueEnd - fields.valueStart;
      if (count++ > 0 && bytes > bytesMax) return records.keyAt(last);
      take(fields);
    }
    last = address;
  }
}

/** Returns a copy of a record. */
export function scanItemOf(fields: Readonly<RecordFields>): ScanItem {
  const { bytes, revision, expiresAt } = fields;
  const key = readByteString(bytes, fields.keyStart, fields.keyEnd);
  const value = readByteString(bytes, fields.valueStart, fields.valueEnd);
  return { key, value, kind: fields.kind as ValueKind, revision, ...(expiresAt !== 0 && { expiresAt }) };
}

/** Like scanPage, without the values. */
export function keysPage(
  records: Records,
  range: KeyRange,
  bounds: PageBounds,
): { keys: ByteString[]; next: ByteString | null } {
  const keys: ByteString[] = [];
  let bytes = 0;
  let walked = 0;
  for (const [key, address] of keysOf(records, range, bounds)) {
    if (records.hasEnded(address, bounds.time)) {
      walked += shareOf(key.length);
      if (walked >= 1 && bounds.passed === undefined) return { keys, next: key };
      continue;
    }
    bytes += key.length;
    const last = keys[keys.length - 1];
    if (last !== undefined && (keys.length >= range.limit || bytes > bounds.bytesMax))
      return { keys, next: last };
    keys.push(key);
  }
  return { keys, next: null };
}

export interface KeyWalk {
  /** 0 for the first page, then `next` of the one before. */
  place: number;
  /** The page ends when it has so many keys. */
  countMax: number;
  accepts(key: ByteString): boolean;
}

/**
 * Keys in the order of their hashes, page by page. `next` is a number that any node can go on from, whatever has changed
 * meanwhile, so no node has to remember a scan. A key that exists from the first page to the last is returned once.
 */
export function walkKeys(
  records: Records,
  { place, countMax, accepts }: KeyWalk,
  { bytesMax, time }: PageBounds,
): { keys: ByteString[]; next: number | null } {
  const keys: ByteString[] = [];
  let bytes = 0;
  let walked = 0;
  const take = (address: Address): void => {
    const key = records.keyAt(address);
    walked += shareOf(key.length);
    if (records.hasEnded(address, time) || !accepts(key)) return;
    keys.push(key);
    bytes += key.length;
  };
  let next: number | null = place;
  do next = records.scan(next, take);
  while (next !== null && keys.length < countMax && bytes < bytesMax && walked < 1);
  return { keys, next };
}
