// The latest changes of a keyspace, in the order of the log, for clients that watch keys. Its size is limited: the oldest
// changes are forgotten. Kept as bytes in pages, which cost the garbage collector nothing. Snapshots do not hold it, so a
// node that installs one begins with an empty history.
import { writeVarint } from '../protocol/bytes/byte-reader.ts';
import type { ByteString } from '../protocol/bytes/byte-string.ts';
import { readByteString, writeByteString } from '../protocol/bytes/byte-string.ts';
import type { StoredValue, ValueKind } from '../protocol/operations/command.ts';
import type { ChangeListener } from './records/key-store.ts';
import {
  emptyFields,
  lengthsAndBytes,
  type RecordFields,
  readRecord,
  recordBytes,
  revisionOf,
  writeRecord,
} from './records/record-bytes.ts';

/** `flush`: every key is gone. Several changes may share a revision: those of one entry, in their order. */
export interface Change extends StoredValue {
  type: 'put' | 'delete' | 'flush';
  revision: number;
  /** Empty for a flush. */
  key: ByteString;
  /** For a put: when the key ends; 0 for never. */
  expiresAt: number;
  /** For a delete: it was removed because its end had come. */
  expired: boolean;
}

/** The keys that an entry has written, deleted or given another TTL. Keys that expired are not among them. */
export type ChangedKeys = readonly ByteString[] | 'all';

export interface ChangeFilter {
  key: Uint8Array;
  isPrefix: boolean;
  /** Changes of earlier revisions do not match. */
  revision: number;
}

/** The first byte of a change. A record follows (record-bytes.ts), which has a value only for a put. */
const Type = { put: 0, delete: 1, expire: 2, flush: 3 } as const;
type Type = (typeof Type)[keyof typeof Type];

const PAGE_BYTES_MIN = 4 * 1024;
const PAGE_BYTES_MAX = 256 * 1024;
const REUSED_BYTES_MAX = 2 * 1024 * 1024;
/** Memory for the offset of a change in its page. */
const PLACE_BYTES = 8;
/** `trim` is called between entries, unless a watch is still being sent the oldest. Then changes are forgotten at this multiple of `bytesMax`. */
const UNTRIMMED_FACTOR = 8;

interface Page {
  bytes: Uint8Array;
  used: number;
  /** Position of the page's first change in the history. */
  first: number;
  /** Where each change begins in `bytes`. */
  offsets: number[];
}

export class ChangeHistory implements ChangeListener {
  readonly bytesMax: number;
  /** Called for each key that expires, while the entry `revision` is applied. */
  onExpiry: ((key: ByteString, revision: number) => void) | null = null;
  readonly #pages: Page[] = [];
  /** Position of the oldest change that is kept. */
  #head = 0;
  /** Position of the next change: the number of all changes so far. */
  #end = 0;
  #comparedBytes = 0;
  #bytes = 0;
  #addedBytes = 0;
  #lowestRevision = 1;
  /** The memory of the page that was evicted last, until it is reused. */
  #evicted: Uint8Array | null = null;
  readonly #fields = emptyFields();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** All changes of this and later revisions are kept. */
  get lowestRevision(): number {
    return this.#lowestRevision;
  }

  /** The position of the oldest change that is kept; `end` when there is none. */
  get begin(): number {
    return this.#head;
  }

  /** The position that the next change will have. Positions are never used again, but by `takeBack`. */
  get end(): number {
    return this.#end;
  }

  /** Of all changes so far, the forgotten ones too. */
  get addedBytes(): number {
    return this.#addedBytes;
  }

  put(fields: Readonly<RecordFields>): void {
    this.#add(Type.put, fields);
  }

  removed(key: ByteString, revision: number, expired: boolean): void {
    this.#addKey(expired ? Type.expire : Type.delete, key, revision);
    if (expired) this.onExpiry?.(key, revision);
  }

  flushed(revision: number): void {
    this.#addKey(Type.flush, '', revision);
  }

  mark(): number {
    return this.#end;
  }

  takeBack(mark: number): void {
    while (this.#end > mark) {
      const page = this.#pages[this.#pages.length - 1];
      const offset = page?.offsets.pop();
      if (page === undefined || offset === undefined)
        throw new RangeError('more is taken back than was told');
      this.#bytes -= page.used - offset + PLACE_BYTES;
      page.used = offset;
      this.#end--;
      if (page.offsets.length === 0) this.#pages.pop();
    }
    if (this.#head === this.#end) this.#pages.length = 0;
  }

  restored(revision: number): void {
    this.#pages.length = 0;
    this.#head = this.#end;
    this.#bytes = 0;
    this.#lowestRevision = revision + 1;
  }

  /** Changes up to `revision` will not be kept. Called before the first change. */
  beginAfter(revision: number): void {
    this.#lowestRevision = Math.max(this.#lowestRevision, revision + 1);
  }

  /** The position of the first change of `revision` or later; null when some of those are forgotten. */
  positionOf(revision: number): number | null {
    if (Math.max(1, revision) < this.#lowestRevision) return null;
    let low = this.#head;
    let high = this.#end;
    while (low < high) {
      // Positions count from the start of the process, and outgrow 32 bits.
      const middle = Math.floor((low + high) / 2);
      if (this.revisionAt(middle) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the keys of a revision's changes that are kept, in their order. It copies no value. */
  keysChangedBy(revision: number): ChangedKeys {
    const keys: ByteString[] = [];
    const fields = this.#fields;
    for (let position = this.positionOf(revision) ?? this.#end; position < this.#end; position++) {
      const page = this.#pageOf(position);
      const offset = page.offsets[position - page.first] as number;
      readRecord(page.bytes, offset + 1, fields);
      if (fields.revision !== revision) break;
      const type = page.bytes[offset];
      if (type === Type.flush) return 'all';
      if (type !== Type.expire) keys.push(readByteString(page.bytes, fields.keyStart, fields.keyEnd));
    }
    return keys;
  }

  /** Of a change that is kept. */
  revisionAt(position: number): number {
    const page = this.#pageOf(position);
    return revisionOf(page.bytes, (page.offsets[position - page.first] as number) + 1);
  }

  /** The change at a position; null when it is forgotten or not there yet. */
  at(position: number): Change | null {
    if (position < this.#head || position >= this.#end) return null;
    const page = this.#pageOf(position);
    const offset = page.offsets[position - page.first] as number;
    const type = page.bytes[offset] as Type;
    const fields = this.#fields;
    readRecord(page.bytes, offset + 1, fields);
    return {
      type: type === Type.put ? 'put' : type === Type.flush ? 'flush' : 'delete',
      revision: fields.revision,
      key: readByteString(page.bytes, fields.keyStart, fields.keyEnd),
      value: readByteString(page.bytes, fields.valueStart, fields.valueEnd),
      kind: fields.kind as ValueKind,
      expiresAt: fields.expiresAt,
      expired: type === Type.expire,
    };
  }

  /**
   * Whether the change matches the filter: its key is `key`, or begins with it if `isPrefix`, and its revision is not
   * earlier. A flush matches every key. Creates no objects. Throws RangeError when there is no change at the position.
   */
  concerns(position: number, { key, isPrefix, revision }: ChangeFilter): boolean {
    if (position < this.#head || position >= this.#end)
      throw new RangeError(`change ${position} is not here`);
    const page = this.#pageOf(position);
    const offset = page.offsets[position - page.first] as number;
    const fields = this.#fields;
    readRecord(page.bytes, offset + 1, fields);
    if (fields.revision < revision) return false;
    if (page.bytes[offset] === Type.flush) return true;
    const length = fields.keyEnd - fields.keyStart;
    if (isPrefix ? length < key.length : length !== key.length) return false;
    let same = 0;
    while (same < key.length && page.bytes[fields.keyStart + same] === key[same]) same++;
    this.#comparedBytes += same;
    return same === key.length;
  }

  /** Bytes of keys that `concerns` has compared so far: long keys that begin alike take time. */
  get comparedBytes(): number {
    return this.#comparedBytes;
  }

  /** Forgets the oldest changes until the rest fits `bytesMax`. Called between entries. */
  trim(): void {
    if (this.#bytes > this.bytesMax) this.#forget(0);
  }

  #addKey(type: Type, key: ByteString, revision: number): void {
    const fields = emptyFields();
    const bytes = new Uint8Array(lengthsAndBytes(key.length, 0));
    fields.bytes = bytes;
    fields.revision = revision;
    writeByteString(bytes, writeVarint(bytes, 0, key.length), key);
    fields.valueEnd = bytes.length;
    this.#add(type, fields);
  }

  #add(type: Type, fields: Readonly<RecordFields>): void {
    if (fields.revision < this.#lowestRevision) return;
    const length = 1 + recordBytes(fields);
    let page = this.#pages[this.#pages.length - 1];
    if (page === undefined || page.used + length > page.bytes.length) {
      const bytes = Math.max(
        length,
        Math.min(PAGE_BYTES_MAX, 2 * (page?.bytes.length ?? PAGE_BYTES_MIN / 2)),
      );
      page = { bytes: this.#allocate(bytes), used: 0, first: this.#end, offsets: [] };
      this.#pages.push(page);
    }
    page.offsets.push(page.used);
    page.bytes[page.used] = type;
    page.used = writeRecord(page.bytes, page.used + 1, fields);
    this.#end++;
    this.#bytes += length + PLACE_BYTES;
    this.#addedBytes += length + PLACE_BYTES;
    if (this.#bytes > UNTRIMMED_FACTOR * this.bytesMax) this.#forget(fields.revision);
  }

  /** Forgets whole revisions. Stops at `revision`, that of the entry being applied, which may still take changes back. */
  #forget(revision: number): void {
    let forgotten = 0;
    for (; this.#head < this.#end; this.#head++) {
      const page = this.#pages[0] as Page;
      const at = this.#head - page.first;
      const offset = page.offsets[at] as number;
      const current = revisionOf(page.bytes, offset + 1);
      if (current === revision) break;
      if (this.#bytes <= this.bytesMax && current !== forgotten) break;
      forgotten = current;
      const isLast = at + 1 === page.offsets.length;
      this.#bytes -= (isLast ? page.used : (page.offsets[at + 1] as number)) - offset + PLACE_BYTES;
      if (isLast) this.#evictPage();
    }
    if (forgotten !== 0) this.#lowestRevision = forgotten + 1;
  }

  #evictPage(): void {
    const { bytes } = this.#pages.shift() as Page;
    if (bytes.length <= REUSED_BYTES_MAX) this.#evicted = bytes;
  }

  /** Returns memory for a page, with arbitrary content. Reuse spares the page faults and collections of new memory. */
  #allocate(length: number): Uint8Array {
    const evicted = this.#evicted;
    this.#evicted = null;
    return evicted?.length === length ? evicted : new Uint8Array(length);
  }

  #pageOf(position: number): Page {
    let low = 0;
    let high = this.#pages.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((this.#pages[middle] as Page).first <= position) low = middle;
      else high = middle - 1;
    }
    return this.#pages[low] as Page;
  }
}
