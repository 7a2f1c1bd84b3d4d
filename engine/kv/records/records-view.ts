// The records as of one entry, for a snapshot. They are read once, in the order of their keys, while the live ones change:
// before a record changes that was not read yet, the view copies it. So a view must be released after its use, or it goes
// on copying.
import type { ByteWriter } from '../../protocol/bytes/byte-writer.ts';
import { type Address, ByteArena, NO_ADDRESS } from './byte-arena.ts';
import { KeyOrder } from './key-order.ts';
import {
  compareKey,
  emptyFields,
  type RecordFields,
  readRecord,
  recordBytes,
  writeRecord,
} from './record-bytes.ts';

/** `read` returns after skipping so many records that are newer than the view. */
const SKIPPED_MAX = 4096;

export interface RecordCounts {
  size: number;
  /** Size of all keys and values. */
  bytes: number;
  /** Records with an end. */
  expiring: number;
}

export interface RecordsViewOptions {
  arena: ByteArena;
  order: KeyOrder;
  /** Records with a later revision do not belong to the view. */
  lastRevision: number;
  counts: RecordCounts;
  onRelease: () => void;
}

export class RecordsView {
  readonly counts: RecordCounts;
  readonly #arena: ByteArena;
  readonly #order: KeyOrder;
  readonly #lastRevision: number;
  readonly #onRelease: () => void;
  /** The last key that was read or skipped; null at the beginning. */
  #cursor: Uint8Array | null = null;
  /** Copies of records that have changed since, and were not read before. */
  readonly #keptArena = new ByteArena();
  readonly #keptOrder = new KeyOrder(this.#keptArena);
  readonly #fields = emptyFields();
  #keptBytes = 0;

  constructor({ arena, order, lastRevision, counts, onRelease }: RecordsViewOptions) {
    this.#arena = arena;
    this.#order = order;
    this.#lastRevision = lastRevision;
    this.counts = counts;
    this.#onRelease = onRelease;
  }

  /** The size of the copies that the view holds. */
  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** The record at this address is about to change: copies it if the view still needs it. */
  keep(address: Address): void {
    const [page, offset] = [this.#arena.bytesOf(address), this.#arena.offsetOf(address)];
    const fields = this.#fields;
    readRecord(page, offset, fields);
    if (fields.revision > this.#lastRevision) return;
    const cursor = this.#cursor;
    if (cursor !== null && compareKey(page, offset, cursor, 0, cursor.length) <= 0) return;
    const { keyStart, keyEnd } = fields;
    const order = this.#keptOrder;
    const present = order.at(order.lowerBound(page, keyStart, keyEnd));
    // Already copied: an entry changed the record, undid that, and the record now changes again.
    if (present !== NO_ADDRESS && this.#compareKept(present, page, keyStart, keyEnd) === 0) return;
    this.#keptBytes += recordBytes(fields);
    const kept = this.#keptArena.allocate(recordBytes(fields));
    writeRecord(this.#keptArena.bytesOf(kept), this.#keptArena.offsetOf(kept), fields);
    order.add(kept, page, keyStart, keyEnd);
  }

  /** Adds the next records to `block` until it has `blockBytes`. See `read`. */
  fill(block: ByteWriter, blockBytes: number): boolean {
    return this.read(({ bytes, valueEnd }, start) => {
      block.raw(bytes, start, valueEnd);
      return block.length < blockBytes;
    });
  }

  /**
   * Passes the next records to `take`, each with its offset, until that returns false. Also returns after skipping many
   * newer records, so that the caller can do other work. Returns false at the end.
   */
  read(take: (fields: Readonly<RecordFields>, start: number) => boolean): boolean {
    const fields = this.#fields;
    let live = firstBehind(this.#order, this.#cursor);
    let kept = firstBehind(this.#keptOrder, this.#cursor);
    let passed = false;
    let more = false;
    for (let skipped = 0; ; ) {
      const liveAddress = this.#order.at(live);
      const keptAddress = this.#keptOrder.at(kept);
      if (liveAddress === NO_ADDRESS && keptAddress === NO_ADDRESS) break;
      const order = this.#orderOf(liveAddress, keptAddress);
      if (order <= 0) live = this.#order.next(live);
      if (order >= 0) kept = this.#keptOrder.next(kept);
      // If a key is in both, the copy belongs to the view.
      const arena = order < 0 ? this.#arena : this.#keptArena;
      const address = order < 0 ? liveAddress : keptAddress;
      const start = arena.offsetOf(address);
      readRecord(arena.bytesOf(address), start, fields);
      passed = true;
      more = fields.revision > this.#lastRevision ? ++skipped >= SKIPPED_MAX : !take(fields, start);
      if (more) break;
    }
    if (passed) this.#cursor = fields.bytes.slice(fields.keyStart, fields.keyEnd);
    return more;
  }

  /** The view is no longer needed. */
  release(): void {
    this.#onRelease();
  }

  /** Below 0: the live record comes first. Above 0: the copy. One of the two may be missing. */
  #orderOf(live: Address, kept: Address): number {
    if (kept === NO_ADDRESS) return -1;
    if (live === NO_ADDRESS) return 1;
    const fields = this.#fields;
    readRecord(this.#arena.bytesOf(live), this.#arena.offsetOf(live), fields);
    return -this.#compareKept(kept, fields.bytes, fields.keyStart, fields.keyEnd);
  }

  #compareKept(kept: Address, key: Uint8Array, start: number, end: number): number {
    return compareKey(this.#keptArena.bytesOf(kept), this.#keptArena.offsetOf(kept), key, start, end);
  }
}

function firstBehind(order: KeyOrder, key: Uint8Array | null): number {
  return key === null ? 0 : order.upperBound(key, 0, key.length);
}
