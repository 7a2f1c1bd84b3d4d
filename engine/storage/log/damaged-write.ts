// Examines the damaged end of a segment: whether it is torn, and which term, vote and indexes it can have held. [W7] [W8]
import type { FileSystem } from '../files/file-system.ts';
import { type ClosingMark, closesSegment } from './closing-mark.ts';
import { type BatchFinding, examineFormat1Batch, readFormat1Head } from './format-1.ts';
import { boundIndexes } from './lost-entries.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  entriesEndOf,
  isEmptyBatch,
  isZero,
  lastNonZero,
  readBatchHead,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  sameBytes,
  trailerBytesOf,
  writtenFormat,
} from './segment-format.ts';
import { findTrailerOf } from './segment-scan.ts';
import { isTornBatch } from './torn-batch.ts';

export interface DamagedWrite {
  /** An interrupted write can have left these bytes. */
  readonly isTorn: boolean;
  /** The head of the last batch. Null if its term and vote are unknown. */
  readonly head: BatchHead | null;
  /** The highest index that the batch can have held. If `head` is null, the last index that is still readable. */
  readonly maxIndex: number;
  /** The damage is confined to the batch of `head`. */
  readonly isOneBatch: boolean;
}

/** The head of the preceding batch in the same segment, if it is known, and the last index of the log after it. */
export type Preceding = Pick<DamagedWrite, 'head' | 'maxIndex'>;

interface WrittenSegment {
  disk: Pick<FileSystem, 'emulation'>;
  bytes: Uint8Array;
  sequence: number;
  /** Null matches any log. */
  logId: Uint8Array | null;
  closingMark: ClosingMark | null;
}

type ExaminedBatch = DamagedWrite & BatchFinding & { endBytes: number };

/** Examines the batch at `offsetBytes` and everything after it, which contains no head or trailer of a later batch. */
export function examineWrite(
  segment: WrittenSegment,
  offsetBytes: number,
  preceding: Preceding,
): DamagedWrite {
  if (segment.disk.emulation?.assumesTornWrite)
    return { isTorn: true, head: null, maxIndex: 0, isOneBatch: true };
  // A single byte among the zeros is a flipped bit in unused space, not a write.
  const lastUsed = lastNonZero(segment.bytes);
  let batch = examineBatch(segment, Math.max(offsetBytes, SEGMENT_HEADER_BYTES), preceding);
  // Bytes after a batch belong to a later write, which began only when that batch was durable. [W4]
  while (batch.head !== null && !isZero(segment.bytes, batch.endBytes, lastUsed)) {
    const next = examineBatch(segment, batch.endBytes, batch);
    if (next.isTorn && !batch.mayExtend && emptyHeadOf(next) === null) return { ...batch, isTorn: false };
    batch = { ...next, isTorn: false, isOneBatch: false };
  }
  return batch;
}

/** Returns the head of a damaged write that is known to have had no entries. */
export function emptyHeadOf(write: DamagedWrite | null): BatchHead | null {
  return write?.head && write.isOneBatch && isEmptyBatch(write.head) ? write.head : null;
}

function examineBatch(segment: WrittenSegment, headAt: number, preceding: Preceding): ExaminedBatch {
  const { bytes, sequence, logId, closingMark } = segment;
  const mark = closingMark && closesSegment(closingMark, logId, sequence) ? closingMark : null;
  const entriesAt = headAt + BATCH_HEAD_BYTES;
  const isFormat1 = hasFormat1(segment, headAt);
  const found = isFormat1
    ? readFormat1Head(bytes, headAt)
    : (readBatchHead(bytes, headAt) ?? findTrailerOf(bytes, headAt, segment));
  const isOwn =
    found?.segmentSequence === sequence &&
    sameBytes(found.logId, logId ?? found.logId) &&
    found.batchSequence > (preceding.head?.batchSequence ?? 0);
  const head = isOwn ? found : null;
  const finding = isFormat1
    ? examineFormat1Batch(segment, headAt, head)
    : { isTorn: isTornBatch(bytes, headAt, head), mayExtend: false };
  if (head !== null) {
    const entriesEnd = entriesEndOf(head, headAt);
    const endBytes = entriesEnd + trailerBytesOf(head);
    const { maxIndex } =
      mark?.offsetBytes === endBytes && mark.head.batchSequence === head.batchSequence + 1
        ? { maxIndex: mark.head.lastIndexBefore }
        : boundIndexes(bytes, entriesAt, entriesEnd, head.lastIndexBefore);
    return { ...finding, head, maxIndex, isOneBatch: true, endBytes };
  }
  // The closing mark is another copy of a head. In format 1, a torn write may have replaced that head.
  if (!finding.isTorn && mark !== null && mark.offsetBytes >= headAt) {
    const endBytes = mark.offsetBytes + mark.head.batchBytes;
    const isOneBatch = mark.offsetBytes === headAt;
    return { ...finding, head: mark.head, maxIndex: mark.head.lastIndexBefore, isOneBatch, endBytes };
  }
  // The batch's length is unknown. The node rejoins as one that lost its state, which needs no estimate. [E14]
  const endBytes = lastNonZero(bytes) + 1;
  const maxIndex = boundIndexes(bytes, entriesAt, endBytes, preceding.maxIndex).readIndex;
  return { ...finding, head, maxIndex, isOneBatch: false, endBytes };
}

/** If the segment's header is damaged, the batch's head shows the format. */
function hasFormat1({ bytes, disk }: WrittenSegment, headAt: number): boolean {
  const reading = readSegmentHeader(bytes);
  if (reading.status === 'whole') return reading.header.format === 1;
  const head = readBatchHead(bytes, headAt);
  return head === null ? writtenFormat(disk) === 1 : trailerBytesOf(head) === 0;
}
