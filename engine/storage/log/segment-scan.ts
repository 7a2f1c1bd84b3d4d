// Validates the batches of one segment, and reports where they end and why.
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { readU32, readU48 } from '../../protocol/bytes/little-endian.ts';
import {
  FRAME_BYTES_MAX,
  FRAME_HEADER_BYTES,
  FRAME_VERSION,
  isEntryKind,
} from '../../protocol/operations/entry-frame.ts';
import type { Entry, EntryKind } from '../../raft/types.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  entriesEndOf,
  isZero,
  readBatchHead,
  readTrailer,
  type SegmentHeader,
  sameBytes,
  TRAILER_BYTES,
} from './segment-format.ts';

/** A batch with a valid head or trailer, and the offset in the segment at which it begins. */
export interface LaterBatch {
  readonly offsetBytes: number;
  readonly head: BatchHead;
}

/** Valid records in the order in which they were written. */
export interface Records {
  /** The head of the last batch among them; null if there are no records. */
  readonly head: BatchHead | null;
  readonly entries: readonly Entry[];
}

/** Consecutive valid batches of one segment. */
export interface Run extends Records {
  readonly start: LaterBatch;
  /** The offset after the last valid batch. */
  readonly endBytes: number;
  /** The number of the last valid batch, or one less than that of `start` if there is none. */
  readonly lastBatch: number;
  /** The offset of the last valid batch, or `endBytes` if there is none. */
  readonly lastBatchOffsetBytes: number;
  /** The last index of the log at `endBytes`. */
  readonly lastIndex: number;
  /** The damage that ends the run; null if only zeros follow. */
  readonly hole: Hole | null;
  /** The valid records of the damaged batch, up to the hole. */
  readonly partial: Records;
  /** The invalid heads and trailers of batches whose other copy is valid. */
  readonly damagedCopies: readonly DamagedCopy[];
}

export interface DamagedCopy {
  readonly kind: 'head' | 'trailer';
  readonly offsetBytes: number;
  readonly batchSequence: number;
  /** The copy lacks its first or last byte, as after an interrupted write. */
  readonly isIncomplete: boolean;
}

/** Damaged or missing records. */
export interface Hole {
  /** The offset of the first one. */
  readonly offsetBytes: number;
  readonly reason: string;
}

export interface ScanRange {
  header: SegmentHeader;
  start: LaterBatch;
  /** The last index of the log before `start`. */
  lastIndex: number;
  endBytes: number;
  /** Whether a batch that extends beyond `endBytes` is damaged. Otherwise the next segment has discarded its end. */
  isNewest: boolean;
  /** Entries up to this index are returned without their data, so that the segment's bytes can be freed. */
  snapshotIndex: number;
}

const NO_RECORDS: Records = { head: null, entries: [] };
const NO_DATA = new Uint8Array(0);

/** Reads the batches of a range up to the first damage. */
export function scanRun(bytes: Uint8Array, range: ScanRange): Run {
  const { header, start, endBytes, snapshotIndex } = range;
  const entries: Entry[] = [];
  const damagedCopies: DamagedCopy[] = [];
  let { lastIndex } = range;
  let offset = start.offsetBytes;
  let batch = start.head.batchSequence;
  let last: BatchHead | null = null;
  let lastBatchOffsetBytes = offset;
  const endAt = (hole: Hole | null, partial: Records = NO_RECORDS): Run => ({
    start,
    head: last,
    entries,
    endBytes: offset,
    lastBatch: batch - 1,
    lastBatchOffsetBytes,
    lastIndex,
    hole,
    partial,
    damagedCopies,
  });
  while (offset < endBytes) {
    const ownHead = readBatchHead(bytes, offset);
    const head = ownHead ?? findTrailerOf(bytes, offset, header);
    const reason = misplaced(head, { header, batch, lastIndex });
    if (head === null || reason !== null) {
      if (isZero(bytes, offset, endBytes)) break;
      return endAt({ offsetBytes: offset, reason: reason ?? 'missing batch header' });
    }
    const first = offset + BATCH_HEAD_BYTES;
    const limit = Math.min(offset + head.batchBytes, endBytes);
    const entriesEnd = Math.min(entriesEndOf(head, offset), limit);
    let hole = checkRecords(bytes, first, entriesEnd, lastIndex);
    if (range.isNewest && limit < offset + head.batchBytes)
      hole ??= { offsetBytes: limit, reason: 'the file ends inside a batch' };
    if (hole !== null) {
      const valid: Entry[] = [];
      readEntries(bytes, { start: first, end: Math.min(hole.offsetBytes, entriesEnd), snapshotIndex }, valid);
      return endAt(hole, { head, entries: valid });
    }
    readEntries(bytes, { start: first, end: entriesEnd, snapshotIndex }, entries);
    if (limit === entriesEndOf(head, offset) + TRAILER_BYTES) {
      if (ownHead === null) damagedCopies.push(damagedCopy(bytes, 'head', offset, batch));
      else if (readTrailer(bytes, entriesEnd) === null)
        damagedCopies.push(damagedCopy(bytes, 'trailer', entriesEnd, batch));
    }
    lastIndex = entries.at(-1)?.index ?? lastIndex;
    last = head;
    lastBatchOffsetBytes = offset;
    offset = limit;
    batch++;
  }
  return endAt(null);
}

function damagedCopy(
  bytes: Uint8Array,
  kind: DamagedCopy['kind'],
  offsetBytes: number,
  batchSequence: number,
): DamagedCopy {
  return { kind, offsetBytes, batchSequence, isIncomplete: isIncompleteCopy(bytes, offsetBytes) };
}

/** Returns true if the head or trailer at `at` lacks its first or last byte, neither of which is written as zero. */
export function isIncompleteCopy(bytes: Uint8Array, at: number): boolean {
  return !bytes[at] || !bytes[at + BATCH_HEAD_BYTES - 1];
}

/** Returns the head that the trailer of the batch at `offset` repeats, or null. A null `logId` matches any log. */
export function findTrailerOf(
  bytes: Uint8Array,
  offset: number,
  { logId, sequence }: { logId: Uint8Array | null; sequence: number },
): BatchHead | null {
  const found = findLaterBatch(bytes, offset + BATCH_HEAD_BYTES, {
    logId,
    segmentSequence: sequence,
    afterBatch: 0,
  });
  return found?.offsetBytes === offset ? found.head : null;
}

/** Why this is not the head of the next batch; null when it is, or when there is no head. */
function misplaced(
  head: BatchHead | null,
  place: { header: SegmentHeader; batch: number; lastIndex: number },
): string | null {
  if (head === null) return null;
  if (head.segmentSequence !== place.header.sequence || !sameBytes(head.logId, place.header.logId)) {
    return 'the batch belongs to another segment';
  }
  if (head.batchSequence !== place.batch) return `expected batch ${place.batch}, found ${head.batchSequence}`;
  if (head.lastIndexBefore !== place.lastIndex) {
    return `the batch follows index ${head.lastIndexBefore}, but the log is at ${place.lastIndex}`;
  }
  return null;
}

/** The first record in `[start, limit)` that is damaged or does not follow on the one before; null when there is none. */
export function checkRecords(
  bytes: Uint8Array,
  start: number,
  limit: number,
  lastIndexBefore: number,
): Hole | null {
  let at = start;
  let lastIndex = lastIndexBefore;
  while (at < limit) {
    const reason = entryDefect(bytes, at, limit);
    if (reason !== null) return { offsetBytes: at, reason };
    const index = readU48(bytes, at + 8);
    if (index < 1 || index > lastIndex + 1) {
      return { offsetBytes: at, reason: `index ${index} does not follow ${lastIndex}` };
    }
    lastIndex = index;
    at += readU32(bytes, at);
  }
  return null;
}

/** Returns the reason why the record at `at` is not a valid entry that ends by `limit`, or null if it is one. */
export function entryDefect(bytes: Uint8Array, at: number, limit: number): string | null {
  if (at + FRAME_HEADER_BYTES > limit) return 'the file ends inside a record';
  const length = frameLength(bytes, at);
  if (length === null) return `invalid record length ${readU32(bytes, at)}`;
  if (at + length > limit) return `a record of ${length} bytes does not fit`;
  const stored = readU32(bytes, at + 4);
  const computed = crc32(bytes, at + 8, at + length);
  if (stored !== computed) return `CRC mismatch: computed ${hex32(computed)}, stored ${hex32(stored)}`;
  const isKnown = bytes[at + 21] === FRAME_VERSION && isEntryKind(bytes[at + 20] as number);
  return isKnown ? null : `unknown record kind ${bytes[at + 20]}, version ${bytes[at + 21]}`;
}

/** Returns the length stored at `at`, or null if no frame can have it. */
export function frameLength(bytes: Uint8Array, at = 0): number | null {
  const length = at + 4 > bytes.length ? 0 : readU32(bytes, at);
  return length >= FRAME_HEADER_BYTES && length <= FRAME_BYTES_MAX ? length : null;
}

function hex32(value: number): string {
  return value.toString(16).padStart(8, '0');
}

/** Appends the entries of a validated range to `into`. They have no `frame`, because few are ever sent again. */
function readEntries(
  bytes: Uint8Array,
  { start, end, snapshotIndex }: { start: number; end: number; snapshotIndex: number },
  into: Entry[],
): void {
  for (let at = start; at < end; ) {
    const next = at + readU32(bytes, at);
    const index = readU48(bytes, at + 8);
    const data = index > snapshotIndex ? bytes.subarray(at + FRAME_HEADER_BYTES, next) : NO_DATA;
    into.push({ index, term: readU48(bytes, at + 14), kind: bytes[at + 20] as EntryKind, data });
    at = next;
  }
}

/**
 * Finds the first valid head or trailer from `start` on of a batch later than `afterBatch`; `foundAt` is that record's offset.
 * Tries every byte, because the lengths that lead there may be damaged. The log ID ensures that the record is not part of a
 * client's value. A null `logId` matches any log, for an only segment that has lost its header.
 */
export function findLaterBatch(
  bytes: Uint8Array,
  start: number,
  wanted: { logId: Uint8Array | null; segmentSequence: number; afterBatch: number },
): (LaterBatch & { foundAt: number }) | null {
  // Either record begins with its length. `indexOf` passes the zeros of a segment many times as fast as a loop does.
  const next = (from: number) => bytes.indexOf(BATCH_HEAD_BYTES, from);
  for (let at = next(start); at >= 0 && at + BATCH_HEAD_BYTES <= bytes.length; at = next(at + 1)) {
    const trailer = readTrailer(bytes, at);
    const head = trailer ?? readBatchHead(bytes, at);
    if (head === null || head.segmentSequence !== wanted.segmentSequence) continue;
    if (head.batchSequence <= wanted.afterBatch) continue;
    if (wanted.logId !== null && !sameBytes(wanted.logId, head.logId)) continue;
    return { offsetBytes: trailer === null ? at : at + TRAILER_BYTES - head.batchBytes, head, foundAt: at };
  }
  return null;
}

/** The last index of the log after the valid records at the beginning of the batch. */
export function lastIndexOfBatch(bytes: Uint8Array, later: LaterBatch): number {
  const start = later.offsetBytes + BATCH_HEAD_BYTES;
  const limit = Math.min(bytes.length, entriesEndOf(later.head, later.offsetBytes));
  const end = checkRecords(bytes, start, limit, later.head.lastIndexBefore)?.offsetBytes ?? limit;
  let lastIndex = later.head.lastIndexBefore;
  for (let at = start; at < end; at += readU32(bytes, at)) lastIndex = readU48(bytes, at + 8);
  return lastIndex;
}
