// The revisions of removed records, from which a transaction learns whether a missing key has existed since a given
// revision. This is replicated state, so the buckets and the hash must never change. [K14]
import { crc32 } from '../../protocol/bytes/crc32.ts';

/** Keys share buckets, which bounds the memory. A collision can only report a write that was to another key. */
const BUCKETS = 16_384;
/** The bucket that covers every key, for a flush. */
const ALL_KEYS = BUCKETS;

export class RemovedRevisions {
  /** The highest revision of a removed record in each bucket. A bucket without one is absent. */
  readonly byBucket: Map<number, number>;

  constructor(byBucket: ReadonlyMap<number, number> = new Map()) {
    this.byBucket = new Map(byBucket);
  }

  /** Returns an upper bound for the revision that the key had when it was last removed. */
  of(key: Uint8Array): number {
    return Math.max(this.byBucket.get(bucketOf(key)) ?? 0, this.byBucket.get(ALL_KEYS) ?? 0);
  }

  /** Records the removal of a record, or of all records if `key` is null. Adds the inverse step to `undo`. */
  add(key: Uint8Array | null, revision: number, undo: (() => void)[] | null): void {
    const bucket = key === null ? ALL_KEYS : bucketOf(key);
    const before = this.byBucket.get(bucket) ?? 0;
    if (revision <= before) return;
    this.byBucket.set(bucket, revision);
    undo?.push(() => (before === 0 ? this.byBucket.delete(bucket) : this.byBucket.set(bucket, before)));
  }
}

function bucketOf(key: Uint8Array): number {
  return crc32(key) & (BUCKETS - 1);
}
