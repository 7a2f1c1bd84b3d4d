// All records of a keyspace: their bytes in an arena, a hash table to find them, the order of their keys and the order of
// their ends. These are kept in step here.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { readByteString, writeByteString } from '../../protocol/bytes/byte-string.ts';
import type { ValueKind } from '../../protocol/operations/command.ts';
import { type Address, ByteArena, NO_ADDRESS } from './byte-arena.ts';
import { ExpiryOrder } from './expiry-order.ts';
import { hashKey, KeyIndex } from './key-index.ts';
import { KeyOrder, type OrderPosition } from './key-order.ts';
import type { KeyRecord, RecordFacts } from './key-record.ts';
import {
  compareKey,
  copyBytes,
  emptyFields,
  expiresAtOf,
  type RecordFields,
  readRecord,
  recordBytes,
  writeRecord,
} from './record-bytes.ts';
import { RecordsView } from './records-view.ts';

/** For entries that are under way when writes begin to be refused. */
const PAGES_RESERVED = 4096;
/** A buffer of up to this size is kept for keys that are searched. Longer ones get one of their own. */
const KEPT_KEY_BYTES_MAX = 4096;

export class Records {
  readonly #arena = new ByteArena();
  readonly #index = new KeyIndex(this.#arena);
  readonly #order = new KeyOrder(this.#arena);
  readonly #ends = new ExpiryOrder();
  readonly #views = new Set<RecordsView>();
  #bytes = 0;
  /** Buffer for the key that is searched. */
  #key = new Uint8Array(64);
  readonly #fields = emptyFields();

  get size(): number {
    return this.#index.size;
  }

  /** Size of all keys and values. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Memory reserved for records, full or not. Without the hash table and the orders. */
  get reservedBytes(): number {
    return this.#arena.reservedBytes;
  }

  /** There are hardly any addresses left for further records. Depends on what was there before, so nodes may differ. */
  get isFull(): boolean {
    return this.#arena.pagesLeft < PAGES_RESERVED;
  }

  /** Keys with an end, by their ends. */
  get ends(): Readonly<Pick<ExpiryOrder, 'first' | 'countDue' | 'size'>> {
    return this.#ends;
  }

  /** The address is valid until the next change; NO_ADDRESS when there is no such key. */
  find(key: ByteString): Address {
    const bytes = this.#bytesOfKey(key);
    return this.#index.find(hashKey(bytes, 0, key.length), bytes, 0, key.length);
  }

  /** The same for `key[start, end)`. */
  findBytes(key: Uint8Array, start: number, end: number): Address {
    return this.#index.find(hashKey(key, start, end), key, start, end);
  }

  /** Fills `fields`, which are valid until the next change. */
  fieldsAt(address: Address, fields: RecordFields): void {
    readRecord(this.#arena.bytesOf(address), this.#arena.offsetOf(address), fields);
  }

  recordAt(address: Address): KeyRecord {
    const fields = this.#fields;
    this.fieldsAt(address, fields);
    const { bytes, revision, expiresAt, valueStart, valueEnd } = fields;
    const value = readByteString(bytes, valueStart, valueEnd);
    const kind = fields.kind as ValueKind;
    return expiresAt === 0 ? { value, kind, revision } : { value, kind, revision, expiresAt };
  }

  /** The record without its value. */
  factsAt(address: Address): RecordFacts {
    const fields = this.#fields;
    this.fieldsAt(address, fields);
    const { kind, revision, expiresAt, valueStart, valueEnd } = fields;
    return { kind: kind as ValueKind, revision, expiresAt, valueBytes: valueEnd - valueStart };
  }

  /** The bytes `[start, end)` of the value, as far as there are any. */
  sliceAt(address: Address, start: number, end: number): ByteString {
    const fields = this.#fields;
    this.fieldsAt(address, fields);
    const { bytes, valueStart, valueEnd } = fields;
    const from = Math.min(valueStart + start, valueEnd);
    return readByteString(bytes, from, Math.max(from, Math.min(valueStart + end, valueEnd)));
  }

  keyAt(address: Address): ByteString {
    const fields = this.#fields;
    this.fieldsAt(address, fields);
    return readByteString(fields.bytes, fields.keyStart, fields.keyEnd);
  }

  /** The record's end is not later than `time`, so the key no longer exists, although its record is still here. */
  hasEnded(address: Address, time: number): boolean {
    const expiresAt = expiresAtOf(this.#arena.bytesOf(address), this.#arena.offsetOf(address));
    return expiresAt !== 0 && expiresAt <= time;
  }

  /** Replaces the record with the same key, or adds one. */
  put(fields: RecordFields): void {
    const { bytes, keyStart, keyEnd } = fields;
    const hash = hashKey(bytes, keyStart, keyEnd);
    const before = this.#index.find(hash, bytes, keyStart, keyEnd);
    const length = recordBytes(fields);
    if (before === NO_ADDRESS) {
      const address = this.#write(fields, length);
      this.#index.add(hash, address);
      this.#order.add(address, bytes, keyStart, keyEnd);
      this.#bytes += keyEnd - keyStart;
    } else {
      const fits = this.#arena.fits(before, length);
      // Allocates before it changes anything, because that may throw.
      const address = fits ? before : this.#write(fields, length);
      this.#beforeChange(before);
      if (fits) {
        writeRecord(this.#arena.bytesOf(before), this.#arena.offsetOf(before), fields);
      } else {
        this.#index.replace(hash, before, address);
        this.#order.replace(bytes, keyStart, keyEnd, address);
        this.#free(before);
      }
    }
    this.#bytes += fields.valueEnd - fields.valueStart;
    if (fields.expiresAt !== 0) this.#ends.add(readByteString(bytes, keyStart, keyEnd), fields.expiresAt);
  }

  /** Removes the record of `key[start, end)`, which must exist. */
  remove(key: Uint8Array, start: number, end: number): void {
    const hash = hashKey(key, start, end);
    const address = this.#index.find(hash, key, start, end);
    if (address === NO_ADDRESS) throw new RangeError('a record that is not there cannot be removed');
    this.#beforeChange(address);
    this.#order.delete(key, start, end);
    this.#index.delete(hash, address);
    this.#free(address);
    this.#bytes -= end - start;
  }

  /**
   * Adds a record after all others, when a snapshot is read. It begins at `start` in `fields.bytes`. False, without any
   * change, when its key is not greater than the last one.
   */
  append(start: number, fields: RecordFields): boolean {
    const { bytes, keyStart, keyEnd, valueStart, valueEnd, expiresAt } = fields;
    const last = this.#order.last();
    if (last !== NO_ADDRESS) {
      const [page, offset] = [this.#arena.bytesOf(last), this.#arena.offsetOf(last)];
      if (compareKey(page, offset, bytes, keyStart, keyEnd) >= 0) return false;
    }
    const address = this.#arena.allocate(valueEnd - start);
    copyBytes(bytes, start, valueEnd, this.#arena.bytesOf(address), this.#arena.offsetOf(address));
    this.#index.load(hashKey(bytes, keyStart, keyEnd), address);
    this.#order.append(address, bytes, keyStart, keyEnd);
    this.#bytes += keyEnd - keyStart + valueEnd - valueStart;
    if (expiresAt !== 0) this.#ends.add(readByteString(bytes, keyStart, keyEnd), expiresAt);
    return true;
  }

  /** A copy of the record's bytes (record-bytes.ts). */
  copyOf(address: Address): Uint8Array {
    const [page, offset] = [this.#arena.bytesOf(address), this.#arena.offsetOf(address)];
    return page.slice(offset, readRecord(page, offset, this.#fields));
  }

  /** Like `copyOf`, as a string, which is cheaper to allocate and to collect. */
  encodedAt(address: Address): ByteString {
    const page = this.#arena.bytesOf(address);
    const offset = this.#arena.offsetOf(address);
    return readByteString(page, offset, readRecord(page, offset, this.#fields));
  }

  /** The first record whose key is not less than `key`. Valid until the next change. */
  seek(key: ByteString): OrderPosition {
    return this.#order.lowerBound(this.#bytesOfKey(key), 0, key.length);
  }

  /** NO_ADDRESS after the last record. */
  at(position: OrderPosition): Address {
    return this.#order.at(position);
  }

  next(position: OrderPosition): OrderPosition {
    return this.#order.next(position);
  }

  /** All records in the order of their hashes. See KeyIndex. */
  scan(place: number, take: (address: Address) => void): number | null {
    return this.#index.scan(place, take);
  }

  /** A random record; often NO_ADDRESS: then try again. `random`: like Math.random. */
  draw(random: () => number): Address {
    return this.#order.draw(random);
  }

  /** The present records. `lastRevision`: the last entry applied. See RecordsView. */
  view(lastRevision: number): RecordsView {
    const view = new RecordsView({
      arena: this.#arena,
      order: this.#order,
      lastRevision,
      counts: { size: this.size, bytes: this.#bytes, expiring: this.#ends.size },
      onRelease: () => this.#views.delete(view),
    });
    this.#views.add(view);
    return view;
  }

  /** The record is about to be replaced or removed: lets views copy it, and takes its value and end out of the books. */
  #beforeChange(address: Address): void {
    if (this.#views.size > 0) for (const view of this.#views) view.keep(address);
    const fields = this.#fields;
    this.fieldsAt(address, fields);
    this.#bytes -= fields.valueEnd - fields.valueStart;
    if (fields.expiresAt === 0) return;
    this.#ends.delete(readByteString(fields.bytes, fields.keyStart, fields.keyEnd), fields.expiresAt);
  }

  #free(address: Address): void {
    this.#arena.free(address);
    this.#arena.thinOut(address, this.#moved);
  }

  readonly #moved = (from: Address, to: Address): void => {
    this.fieldsAt(to, this.#fields);
    const { bytes, keyStart, keyEnd } = this.#fields;
    this.#index.replace(hashKey(bytes, keyStart, keyEnd), from, to);
    this.#order.replace(bytes, keyStart, keyEnd, to);
  };

  #write(fields: RecordFields, length: number): Address {
    const address = this.#arena.allocate(length);
    writeRecord(this.#arena.bytesOf(address), this.#arena.offsetOf(address), fields);
    return address;
  }

  #bytesOfKey(key: ByteString): Uint8Array {
    let bytes = this.#key;
    if (key.length > bytes.length) {
      bytes = new Uint8Array(key.length);
      if (key.length <= KEPT_KEY_BYTES_MAX) this.#key = bytes;
    }
    writeByteString(bytes, 0, key);
    return bytes;
  }
}
