// Reads the batches of one segment into a LogReplay, and tells where they end and why.
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { readU32, readU48 } from '../../protocol/bytes/little-endian.ts';
import {
  FRAME_BYTES_MAX,
  FRAME_HEADER_BYTES,
  FRAME_VERSION,
  isEntryKind,
} from '../../protocol/operations/entry-frame.ts';
import type { EntryKind } from '../../raft/types.ts';
import type { LogReplay } from './log-replay.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  isZero,
  readBatchHead,
  type SegmentHeader,
  sameBytes,
} from './segment-format.ts';

export interface ScanEnd {
  /** Offset behind the last valid batch. */
  endBytes: number;
  /** Sequence of the last valid batch; one less than the first one's when there is none. */
  lastBatch: number;
  /** The offset of the last valid batch, or `endBytes` if there is none. */
  lastBatchOffsetBytes: number;
  /** Highest index that was added to the replay, even if replaced later; 0 when there was none. */
  maxIndex: number;
  /** The first damage; null when everything up to the end is valid. */
  hole: Hole | null;
}

/** Damaged or missing records. */
export interface Hole {
  /** Offset of the first one. */
  offsetBytes: number;
  /** The batch that it belongs to. */
  batchSequence: number;
  reason: string;
}

/**
 * Adds the batches from `offset` up to `endBytes` to the replay, and stops at the first damage. The valid records at the
 * beginning of a damaged batch are added only if `keepPartial`: a batch that is treated as a torn write is discarded
 * entirely [W7]. In the newest segment, a batch that extends beyond `endBytes` is damaged.
 */
export function scanSegment(
  bytes: Uint8Array,
  from: { header: SegmentHeader; offset: number; batch: number; endBytes: number; keepPartial: boolean },
  replay: LogReplay,
  isNewest = false,
): ScanEnd {
  let { offset, batch } = from;
  let maxIndex = 0;
  let lastBatchOffsetBytes = offset;
  let hole: Hole | null = null;
  while (offset < from.endBytes) {
    const head = readBatchHead(bytes, offset);
    const reason = misplaced(head, { header: from.header, batch, lastIndex: replay.lastIndex });
    if (head === null || reason !== null) {
      if (isZero(bytes, offset, from.endBytes)) break;
      hole = { offsetBytes: offset, batchSequence: batch, reason: reason ?? 'missing batch header' };
      break;
    }
    // If this batch was torn and the log went on in the next segment, `endBytes` is within the batch.
    const limit = Math.min(offset + head.batchBytes, from.endBytes);
    let broken = checkRecords(bytes, offset + BATCH_HEAD_BYTES, limit, head.lastIndexBefore);
    if (isNewest && limit < offset + head.batchBytes)
      broken ??= { offsetBytes: limit, reason: 'the file ends inside a batch' };
    if (broken === null || from.keepPartial) {
      const reached = enterRecords(bytes, { offset, limit: broken?.offsetBytes ?? limit, head }, replay);
      maxIndex = Math.max(maxIndex, reached);
    }
    if (broken !== null) {
      hole = { ...broken, batchSequence: batch };
      break;
    }
    lastBatchOffsetBytes = offset;
    offset = limit;
    batch++;
  }
  return { endBytes: offset, lastBatch: batch - 1, lastBatchOffsetBytes, maxIndex, hole };
}

interface Break {
  offsetBytes: number;
  reason: string;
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
function checkRecords(
  bytes: Uint8Array,
  start: number,
  limit: number,
  lastIndexBefore: number,
): Break | null {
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

function enterRecords(
  bytes: Uint8Array,
  batch: { offset: number; limit: number; head: BatchHead },
  replay: LogReplay,
): number {
  replay.hardState = batch.head.hardState;
  replay.refetchIndex = batch.head.refetchIndex;
  let at = batch.offset + BATCH_HEAD_BYTES;
  let maxIndex = 0;
  while (at < batch.limit) {
    const end = at + readU32(bytes, at);
    const index = readU48(bytes, at + 8);
    replay.add(
      index,
      readU48(bytes, at + 14),
      bytes[at + 20] as EntryKind,
      bytes.subarray(at + FRAME_HEADER_BYTES, end),
    );
    if (index > maxIndex) maxIndex = index;
    at = end;
  }
  return maxIndex;
}

/** A valid batch behind damaged records. It proves that those were durable once. */
export interface LaterBatch {
  offsetBytes: number;
  head: BatchHead;
}

/**
 * The first valid head from `start` on of a batch later than `afterBatch`. Tries every byte, because the lengths that lead
 * there may be damaged. The log's id makes sure that it is no client's value that looks like a head. `logId` null: any log,
 * if the only segment has lost its header.
 */
export function findLaterBatch(
  bytes: Uint8Array,
  start: number,
  wanted: { logId: Uint8Array | null; segmentSequence: number; afterBatch: number },
): LaterBatch | null {
  // A head begins with its length. `indexOf` passes the zeros of a segment many times as fast as a loop does.
  const next = (from: number) => bytes.indexOf(BATCH_HEAD_BYTES, from);
  for (let at = next(start); at >= 0 && at + BATCH_HEAD_BYTES <= bytes.length; at = next(at + 1)) {
    const head = readBatchHead(bytes, at);
    if (head === null || head.segmentSequence !== wanted.segmentSequence) continue;
    if (head.batchSequence <= wanted.afterBatch) continue;
    if (wanted.logId !== null && !sameBytes(wanted.logId, head.logId)) continue;
    return { offsetBytes: at, head };
  }
  return null;
}

/** The last index of the log after the valid records at the beginning of the batch. */
export function lastIndexOfBatch(bytes: Uint8Array, later: LaterBatch): number {
  const start = later.offsetBytes + BATCH_HEAD_BYTES;
  const limit = Math.min(bytes.length, later.offsetBytes + later.head.batchBytes);
  const end = checkRecords(bytes, start, limit, later.head.lastIndexBefore)?.offsetBytes ?? limit;
  let lastIndex = later.head.lastIndexBefore;
  for (let at = start; at < end; at += readU32(bytes, at)) lastIndex = readU48(bytes, at + 8);
  return lastIndex;
}
