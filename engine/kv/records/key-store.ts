// The records of a keyspace together with the replicated time, so that keys which have ended are not found. All changes go
// through here: they can be undone within a transaction, and are reported to a listener.
import { writeVarint } from '../../protocol/bytes/byte-reader.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { bytesFromByteString, readByteString, writeByteString } from '../../protocol/bytes/byte-string.ts';
import { KeyNames } from '../../protocol/bytes/key-names.ts';
import type { StoredValue } from '../../protocol/operations/command.ts';
import { OPERATION_LIMITS, type OperationLimits } from '../operation-limits.ts';
import { type Address, NO_ADDRESS } from './byte-arena.ts';
import type { KeyRecord, RecordFacts } from './key-record.ts';
import { emptyFields, lengthsAndBytes, type RecordFields, readRecord } from './record-bytes.ts';
import { Records } from './records.ts';
import type { RecordsView } from './records-view.ts';
import { RemovedRevisions } from './removed-revisions.ts';

/** Is told of every change in its order. Changes that an entry undoes are taken back before the next entry. */
export interface ChangeListener {
  /** `fields` are valid during the call only. */
  put(fields: Readonly<RecordFields>): void;
  /** `expired`: removed because its end had come. */
  removed(key: ByteString, revision: number, expired: boolean): void;
  flushed(revision: number): void;
  /** The number of changes so far, to be passed to `takeBack`. */
  mark(): number;
  /** All changes since that `mark` were undone. */
  takeBack(mark: number): void;
  /** The whole state was replaced by a snapshot. */
  restored(revision: number): void;
}

/** Keys of so many bytes take some 70 ms to remove. Like the counts, it must be the same on all nodes. */
const DUE_KEY_BYTES_MAX = 4 * 1024 * 1024;
/** A flush counts as so many bytes of work, because it makes new, empty records. */
const FLUSH_BYTES = 64 * 1024;
/** A buffer of up to this size is kept to build records in. Longer ones get one of their own. */
const SCRATCH_BYTES_MAX = 1024 * 1024;
/** Thrown where a transaction goes past its limit in the middle of an operation. */
const TOO_MUCH_WORK = new Error('too much work for one transaction');

export class KeyStore {
  /** The limits for the entry that is being applied. */
  limits: OperationLimits;
  #records = new Records();
  #removed = new RemovedRevisions();
  #revision = 0;
  #undo: (() => void)[] | null = null;
  /** Keys whose former records can be restored by `#undo`. */
  readonly #remembered = new Set<string>();
  readonly #names = new KeyNames();
  #changesTotal = 0;
  #workBytes = 0;
  /** Of the transaction that is carried out. */
  #workBytesMax = 0;
  readonly #listener: ChangeListener | null;
  readonly #fields = emptyFields();
  #scratch = new Uint8Array(256);
  /** The replicated time: keys that end now or earlier are gone. Only rises. [K7] */
  time = 0;

  constructor(listener: ChangeListener | null, limits = OPERATION_LIMITS) {
    this.#listener = listener;
    this.limits = limits;
  }

  get records(): Records {
    return this.#records;
  }

  get removed(): RemovedRevisions {
    return this.#removed;
  }

  get bytes(): number {
    return this.#records.bytes;
  }

  get revision(): number {
    return this.#revision;
  }

  /** Rises with every change, also one that is undone later. */
  get changesTotal(): number {
    return this.#changesTotal;
  }

  /** Bytes of all values read and all records written so far; other work counts as so many bytes. */
  get workBytes(): number {
    return this.#workBytes;
  }

  addWork(bytes: number): void {
    this.#workBytes += bytes;
  }

  /** Keys that exist: those whose end has come do not, removed or not. [K8] */
  get count(): number {
    return this.#records.size - this.#records.ends.countDue(this.time);
  }

  /** Those of them that have an end. */
  get expiringCount(): number {
    const { ends } = this.#records;
    return ends.size - ends.countDue(this.time);
  }

  /** When the next key ends; null when none does. That time may have come already. */
  get nextEnd(): number | null {
    return this.#records.ends.first()?.expiresAt ?? null;
  }

  /** The record of a key that exists at the replicated time. */
  find(key: ByteString): KeyRecord | undefined {
    const address = this.#addressOf(key);
    if (address === NO_ADDRESS) return undefined;
    const record = this.#records.recordAt(address);
    this.#workBytes += record.value.length;
    return record;
  }

  /** The same without the value. */
  factsOf(key: ByteString): RecordFacts | undefined {
    const address = this.#addressOf(key);
    return address === NO_ADDRESS ? undefined : this.#records.factsAt(address);
  }

  /** The bytes `[start, end)` of the value, as far as there are any. */
  slice(key: ByteString, start: number, end: number): ByteString {
    const address = this.#addressOf(key);
    if (address === NO_ADDRESS) return '';
    const bytes = this.#records.sliceAt(address, start, end);
    this.#workBytes += bytes.length;
    return bytes;
  }

  /** Returns whether the key is missing and no entry after `revision` has written it. [K14] */
  isMissingSince(key: ByteString, revision: number): boolean {
    const address = this.#records.find(key);
    if (address !== NO_ADDRESS) {
      const hasExpired = this.#records.hasEnded(address, this.time);
      if (!hasExpired || this.#records.factsAt(address).revision > revision) return false;
    }
    return this.#removed.of(bytesFromByteString(key)) <= revision;
  }

  #addressOf(key: ByteString): Address {
    const address = this.#records.find(key);
    return address === NO_ADDRESS || this.#records.hasEnded(address, this.time) ? NO_ADDRESS : address;
  }

  /** `expiresAt`: in replicated time; 0: never. */
  put(key: ByteString, { value, kind }: StoredValue, revision: number, expiresAt = 0): void {
    const fields = this.#fields;
    const length = lengthsAndBytes(key.length, value.length);
    let bytes = this.#scratch;
    if (length > bytes.length) {
      bytes = new Uint8Array(length);
      if (length <= SCRATCH_BYTES_MAX) this.#scratch = bytes;
    }
    fields.bytes = bytes;
    fields.kind = kind;
    fields.revision = revision;
    fields.expiresAt = expiresAt;
    fields.lengthsStart = 0;
    fields.keyStart = writeVarint(bytes, 0, key.length);
    fields.keyEnd = writeByteString(bytes, fields.keyStart, key);
    fields.valueStart = writeVarint(bytes, fields.keyEnd, value.length);
    fields.valueEnd = writeByteString(bytes, fields.valueStart, value);
    this.putFields(fields);
  }

  /** Writes the record that `fields` point to, copying its bytes. */
  putFields(fields: Readonly<RecordFields>): void {
    if (this.#undo !== null) this.#remember(fields.bytes, fields.keyStart, fields.keyEnd);
    this.#revision = fields.revision;
    this.#changesTotal++;
    this.#workBytes += fields.valueEnd - fields.lengthsStart;
    this.#records.put(fields);
    this.#listener?.put(fields);
  }

  /** Writes the present value again with another end; 0: never. The key must exist. */
  putAgain(key: ByteString, revision: number, expiresAt: number): void {
    const fields = emptyFields();
    readRecord(this.#records.copyOf(this.#records.find(key)), 0, fields);
    fields.revision = revision;
    fields.expiresAt = expiresAt;
    this.putFields(fields);
  }

  remove(key: ByteString, revision: number, expired = false): void {
    const address = this.#records.find(key);
    if (address === NO_ADDRESS) return;
    const bytes = new Uint8Array(key.length);
    writeByteString(bytes, 0, key);
    if (this.#undo !== null) this.#remember(bytes, 0, bytes.length);
    this.#removed.add(bytes, this.#records.factsAt(address).revision, this.#undo);
    this.#revision = revision;
    this.#changesTotal++;
    this.#records.remove(bytes, 0, bytes.length);
    this.#listener?.removed(key, revision, expired);
  }

  /** Removes at most `countMax` keys whose end has come, in the order of their ends; of long ones fewer. Returns how many. [K8] */
  removeDue(revision: number, countMax: number): number {
    let count = 0;
    for (let bytes = 0; count < countMax && bytes < DUE_KEY_BYTES_MAX; ) {
      const first = this.#records.ends.first();
      if (first === null || first.expiresAt > this.time) break;
      this.remove(first.key, revision, true);
      bytes += first.key.length;
      count++;
    }
    return count;
  }

  flush(revision: number): void {
    const records = this.#records;
    this.#undo?.push(() => {
      this.#records = records;
    });
    if (records.size > 0) this.#removed.add(null, this.#revision, this.#undo);
    this.#records = new Records();
    this.#workBytes += FLUSH_BYTES;
    this.#revision = revision;
    this.#changesTotal++;
    this.#listener?.flushed(revision);
  }

  /** Runs `work`. If that returns false, or takes `workBytes` past `workBytesMax`, all its changes are undone. [K9] */
  atomically(workBytesMax: number, work: () => boolean): boolean {
    const mark = this.#listener?.mark() ?? 0;
    const revision = this.#revision;
    const undo: (() => void)[] = [];
    this.#undo = undo;
    this.#workBytesMax = workBytesMax;
    let keeps = false;
    try {
      keeps = work();
    } catch (error) {
      if (error !== TOO_MUCH_WORK) throw error;
    }
    this.#undo = null;
    this.#remembered.clear();
    this.#names.clear();
    if (keeps) return true;
    for (let step = undo.pop(); step !== undefined; step = undo.pop()) step();
    this.#revision = revision;
    this.#listener?.takeBack(mark);
    return false;
  }

  /** The present records, with `lastRevision` as the last entry applied. See RecordsView. */
  view(lastRevision: number): RecordsView {
    return this.#records.view(lastRevision);
  }

  /** Replaces everything. The caller must not use `records` afterwards. */
  restore(records: Records, revision: number, removed: RemovedRevisions): void {
    this.#removed = removed;
    this.#records = records;
    this.#revision = revision;
    this.#listener?.restored(revision);
  }

  /** Raises the revision without changing a key, and discards the changes before it. */
  skipTo(revision: number): void {
    if (revision <= this.#revision) return;
    this.#revision = revision;
    this.#listener?.restored(revision);
  }

  /** Notes the record that the key had before the transaction, or that there was none, so that its changes can be undone. */
  #remember(bytes: Uint8Array, start: number, end: number): void {
    const key = readByteString(bytes, start, end);
    const name = this.#names.of(key);
    if (this.#remembered.has(name)) return;
    this.#remembered.add(name);
    const address = this.#records.findBytes(bytes, start, end);
    if (address === NO_ADDRESS) {
      this.#undo?.push(() => {
        const isThere = this.#records.find(key) !== NO_ADDRESS;
        if (isThere) this.#records.remove(bytesFromByteString(key), 0, key.length);
      });
      return;
    }
    // One operation may change thousands of long values, so they are counted before they are copied.
    this.#workBytes += this.#records.factsAt(address).valueBytes;
    if (this.#workBytes > this.#workBytesMax) throw TOO_MUCH_WORK;
    const former = this.#records.encodedAt(address);
    this.#undo?.push(() => {
      readRecord(bytesFromByteString(former), 0, this.#fields);
      this.#records.put(this.#fields);
    });
  }
}
