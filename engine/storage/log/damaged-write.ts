// Examines the damaged end of a segment. A segment reads as zeros before it is written, so an interrupted write can only leave
// zeros: a missing end, or missing sectors. Any other damage happened to a write that may have been acknowledged. [W7] [W8]
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { readU32, readU48 } from '../../protocol/bytes/little-endian.ts';
import { NODE_ID_MAX } from '../../protocol/control/member-address.ts';
import { FRAME_BYTES_MAX, FRAME_HEADER_BYTES } from '../../protocol/operations/entry-frame.ts';
import type { FileSystem } from '../files/file-system.ts';
import { SECTOR_BYTES } from '../files/torn-write.ts';
import { type ClosingMark, closesSegment } from './closing-mark.ts';
import { canRestoreCrc, findFlippedBit } from './flipped-bit.ts';
import { PIECE_BYTES } from './pieces.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  isZero,
  lastNonZero,
  readBatchHead,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  sameBytes,
  writeBatchHead,
} from './segment-format.ts';
import { entryDefect, frameLength } from './segment-scan.ts';

export interface DamagedWrite {
  /** An interrupted write can have left these bytes. */
  readonly isTorn: boolean;
  /** The head of the last batch, also if one of its bits is flipped. Null if its term and vote are unknown. */
  readonly head: BatchHead | null;
  /** The highest index that the batch can have held. If `head` is null, the last index that is still readable. */
  readonly maxIndex: number;
  /** The damage is confined to the batch of `head`. */
  readonly isOneBatch: boolean;
}

/** The head of the preceding batch in the same segment, if it is known, and the last index of the log after it. */
export type Preceding = Pick<DamagedWrite, 'head' | 'maxIndex'>;

/** The segment in which a write is examined. */
interface WrittenSegment {
  bytes: Uint8Array;
  sequence: number;
  /** Null matches any log. */
  logId: Uint8Array | null;
  closingMark: ClosingMark | null;
}

/** One write: a batch, preceded by the segment's header if `start` is 0. */
interface Write extends WrittenSegment {
  start: number;
  /** The offset after the segment's last byte that is not zero. */
  usedBytes: number;
}

interface ExaminedBatch extends DamagedWrite {
  endBytes: number;
  hasOnlyFlips: boolean;
}

/** The fields of a head that follow from the records before it. */
type HeadPlace = Pick<BatchHead, 'logId' | 'batchSequence' | 'lastIndexBefore'>;

/** `missing`: zeros explain the damage. `garbled`: neither zeros nor one flipped bit do. */
type RecordState = 'valid' | 'flipped' | 'missing' | 'garbled';

/** The offsets in a batch head after the low 32 bits of the commit index, and after the refetch index. */
const COMMIT_INDEX_END = 58;
const REFETCH_INDEX_END = 66;
const BATCH_BYTES_OFFSET = 44;
const VOTED_FOR_OFFSET = 48;
const COMMIT_INDEX_OFFSET = 54;
/** The ranges of a batch head that follow from its place: the index, and the kind up to the batch number. */
const PREDICTABLE_RANGES = [
  [8, 14],
  [20, BATCH_BYTES_OFFSET],
] as const;

/** Examines the batch at `offsetBytes` and everything after it, which contains no later valid head. */
export function examineWrite(
  disk: Pick<FileSystem, 'tearsAnyBytes'>,
  segment: WrittenSegment,
  offsetBytes: number,
  preceding: Preceding,
): DamagedWrite {
  if (disk.tearsAnyBytes) return { isTorn: true, head: null, maxIndex: 0, isOneBatch: true };
  const usedBytes = lastNonZero(segment.bytes) + 1;
  const start = offsetBytes <= SEGMENT_HEADER_BYTES ? 0 : offsetBytes;
  let batch = examineBatch({ ...segment, usedBytes, start }, preceding);
  // Bytes after a batch belong to a later write, which began only when that batch was durable. [W4]
  while (batch.head !== null && hasWriteAfter(segment.bytes, batch.endBytes, usedBytes)) {
    const next = examineBatch({ ...segment, usedBytes, start: batch.endBytes }, batch);
    // Any damage but a flipped bit can extend over the next head, and then only resembles a torn write there.
    if (next.isTorn && batch.hasOnlyFlips && emptyHeadOf(next) === null) break;
    batch = { ...next, isTorn: false, isOneBatch: false };
  }
  return batch;
}

/** A single byte among the zeros after `offset` is a flipped bit in unused space, not a write. */
function hasWriteAfter(bytes: Uint8Array, offset: number, usedBytes: number): boolean {
  return !isZero(bytes, offset, usedBytes - 1);
}

/** Returns the head of a damaged write that is known to have had no entries. */
export function emptyHeadOf(write: DamagedWrite | null): BatchHead | null {
  return write?.head?.batchBytes === BATCH_HEAD_BYTES && write.isOneBatch ? write.head : null;
}

function examineBatch(write: Write, preceding: Preceding): ExaminedBatch {
  const { head: previous, maxIndex: indexBefore } = preceding;
  const { bytes, start, usedBytes, closingMark: mark } = write;
  const headAt = Math.max(start, SEGMENT_HEADER_BYTES);
  const entriesAt = headAt + BATCH_HEAD_BYTES;
  const header = start === 0 ? examineRecord(write, 0, headAt, headAt) : null;
  const states = header === null ? [] : [header.state];
  // A batch sets no new refetch index within a segment, so those bytes are zeros in the complete head too.
  const isShort = previous?.refetchIndex === 0 && previous.lastIndexBefore < 2 ** 31;
  const fieldsEnd = headAt + (isShort ? COMMIT_INDEX_END : REFETCH_INDEX_END);
  const record = examineRecord(write, headAt, entriesAt, fieldsEnd);
  const head = readOwnHead(write, restore(bytes, headAt, BATCH_HEAD_BYTES, record.bit), previous);
  // Erasing a torn write can itself be interrupted, which leaves zeros at its start.
  const isErased = bytes[start] === 0;
  if (head === null) {
    const place = placeOfHead(preceding, restore(bytes, 0, SEGMENT_HEADER_BYTES, header?.bit ?? null));
    const isPartial = record.state === 'missing' && canBeHead(write, headAt, place);
    states.push(isPartial ? 'missing' : 'garbled');
    const isTorn = (isErased || isExplainedByZeros(states)) && !hasLogId(write, entriesAt);
    // The closing mark is a copy of a head. A torn write may have replaced that head after an earlier erasure.
    if (
      !isTorn &&
      mark !== null &&
      closesSegment(mark, write.logId, write.sequence) &&
      mark.offsetBytes >= headAt
    ) {
      const endBytes = mark.offsetBytes + BATCH_HEAD_BYTES;
      return {
        isTorn,
        head: mark.head,
        maxIndex: mark.head.lastIndexBefore,
        isOneBatch: mark.offsetBytes === headAt,
        endBytes,
        hasOnlyFlips: false,
      };
    }
    // The batch's length is unknown. The node rejoins as one that lost its state, which needs no estimate. [E14]
    const maxIndex = examineEntries(write, entriesAt, usedBytes, indexBefore).readIndex;
    return { isTorn, head, maxIndex, isOneBatch: false, endBytes: usedBytes, hasOnlyFlips: false };
  }
  const endBytes = headAt + Math.max(head.batchBytes, BATCH_HEAD_BYTES);
  const own = { ...write, usedBytes: lastNonZero(bytes.subarray(0, Math.min(usedBytes, endBytes))) + 1 };
  const entries = examineEntries(own, entriesAt, endBytes, head.lastIndexBefore);
  // An empty batch whose only wrong bit may be unwritten fits both explanations. Its head is known, so nothing is lost.
  const flippedAt = headAt + ((record.bit ?? 0) >> 3);
  const isUnwritten =
    record.bit !== null && endBytes === entriesAt && firstMissing(write, flippedAt, flippedAt + 1) !== null;
  states.push(isUnwritten ? 'missing' : record.state);
  const all = [...states, ...entries.states];
  const isTorn = isErased || isExplainedByZeros(all);
  const hasOnlyFlips = all.every((state) => state === 'valid' || state === 'flipped');
  return { isTorn, head, maxIndex: entries.maxIndex, isOneBatch: true, endBytes, hasOnlyFlips };
}

/** A flipped bit alone is corruption, but a write that also lacks data was never complete. */
function isExplainedByZeros(states: readonly RecordState[]): boolean {
  return states.find((state) => state === 'missing' || state === 'garbled') === 'missing';
}

/**
 * Returns true if the bytes of an invalid head are zeros or have possible values. A head ends in zeros even if it is complete,
 * so its CRC often cannot distinguish a tear from other damage.
 */
function canBeHead({ bytes, sequence }: Write, at: number, place: HeadPlace | null): boolean {
  if (place === null) return true;
  const expected = new Uint8Array(BATCH_HEAD_BYTES);
  const hardState = { currentTerm: 0, votedFor: 0, commitIndex: 0 };
  writeBatchHead(expected, 0, {
    ...place,
    segmentSequence: sequence,
    batchBytes: 0,
    hardState,
    refetchIndex: 0,
  });
  const found = new Uint8Array(BATCH_HEAD_BYTES);
  found.set(bytes.subarray(at, at + BATCH_HEAD_BYTES));
  const isExpected = ([start, end]: readonly [number, number]): boolean =>
    found.subarray(start, end).every((byte, offset) => byte === 0 || byte === expected[start + offset]);
  // Missing bytes can only lower a number.
  return (
    PREDICTABLE_RANGES.every(isExpected) &&
    readU32(found, BATCH_BYTES_OFFSET) <= bytes.length &&
    readU48(found, VOTED_FOR_OFFSET) <= NODE_ID_MAX &&
    readU48(found, COMMIT_INDEX_OFFSET) < place.lastIndexBefore + 2 ** 32
  );
}

/** Returns true if the log ID occurs from `start` on. No client knows it, so it remains of a later, damaged head. [W4] */
function hasLogId({ bytes, logId, usedBytes }: Write, start: number): boolean {
  if (logId === null) return false;
  for (let at = start; at < usedBytes; at++)
    if (bytes[at] === logId[0] && sameBytes(bytes.subarray(at, at + logId.length), logId)) return true;
  return false;
}

/** Derives the place of a head from the batch before it or, for the first one, from the segment's header. */
function placeOfHead({ head, maxIndex }: Preceding, headerBytes: Uint8Array): HeadPlace | null {
  if (head !== null)
    return { logId: head.logId, batchSequence: head.batchSequence + 1, lastIndexBefore: maxIndex };
  const reading = readSegmentHeader(headerBytes);
  if (reading.status !== 'whole') return null;
  const { logId, firstBatch, baseIndex } = reading.header;
  return { logId, batchSequence: firstBatch, lastIndexBefore: baseIndex };
}

/** Returns the head in `record` if it continues this segment. */
function readOwnHead(write: Write, record: Uint8Array, previous: BatchHead | null): BatchHead | null {
  const head = readBatchHead(record, 0);
  if (head === null || head.segmentSequence !== write.sequence) return null;
  const isOwn = sameBytes(head.logId, write.logId ?? head.logId);
  return isOwn && head.batchSequence > (previous?.batchSequence ?? 0) ? head : null;
}

/** Examines the entries in `[start, end)`, which follow `indexBefore`. `readIndex` is the last readable one's. */
function examineEntries(
  write: Write,
  start: number,
  end: number,
  indexBefore: number,
): { states: RecordState[]; maxIndex: number; readIndex: number } {
  const { bytes } = write;
  const states: RecordState[] = [];
  let index = indexBefore;
  let readIndex = indexBefore;
  let maxIndex = start < end ? 0 : indexBefore;
  for (let at = start; at < end; maxIndex = Math.max(maxIndex, index)) {
    const { state, bit } = examineRecord(write, at, end, null);
    states.push(state);
    if (state === 'valid' || state === 'flipped') {
      const header = restore(bytes, at, FRAME_HEADER_BYTES, bit);
      index = readIndex = readU48(header, 8);
      at += readU32(header, 0);
      continue;
    }
    // Each entry raises the index by at most one, and takes at least a frame header.
    const next = findEntry(bytes, at, end, index);
    if (next === end)
      index += at + (frameLength(bytes, at) ?? 0) === end ? 1 : Math.ceil((end - at) / FRAME_HEADER_BYTES);
    at = next;
  }
  return { states, maxIndex, readIndex };
}

/** Returns the offset of a valid entry that can follow `index` and the damaged records from `start` on, or `end`. */
function findEntry(bytes: Uint8Array, start: number, end: number, index: number): number {
  const limit = Math.min(end, bytes.length);
  for (let at = start + FRAME_HEADER_BYTES; at + FRAME_HEADER_BYTES <= limit; at++) {
    if (frameLength(bytes, at) === null) continue;
    const skipped = readU48(bytes, at + 8) - index - 1;
    if (skipped >= 1 && skipped * FRAME_HEADER_BYTES <= at - start && entryDefect(bytes, at, limit) === null)
      return at;
  }
  return end;
}

/**
 * Examines the record at `at`. An entry ends by `limit`. A header or head ends at `limit`, and only its bytes before
 * `fieldsEnd` can be other than zero. `bit` is the position of the flipped bit.
 */
function examineRecord(
  write: Write,
  at: number,
  limit: number,
  fieldsEnd: number | null,
): { state: RecordState; bit: number | null } {
  const { bytes, start, usedBytes } = write;
  const length = frameLength(bytes, at) ?? 0;
  const end = at + length;
  const hasLength = length > 0 && (fieldsEnd === null ? end <= limit : end === limit);
  const isInFile = hasLength && end <= bytes.length;
  if (isInFile && crc32(bytes, at + 8, end) === readU32(bytes, at + 4)) return { state: 'valid', bit: null };
  // Some bit restores the CRC of a torn record of several MiB too often, so an end between two pieces takes precedence.
  const endsAtPiece = usedBytes > at && usedBytes < end && (usedBytes - start) % PIECE_BYTES === 0;
  const bit = endsAtPiece ? null : findFlippedBit(bytes.subarray(at, limit), FRAME_BYTES_MAX);
  if (bit !== null) return { state: 'flipped', bit };
  const checkedEnd = hasLength ? (fieldsEnd ?? end) : at + 4;
  const missing = firstMissing(write, at, checkedEnd);
  // A segment has its full size before it is written, so a record that the end of the file cuts off is not torn.
  if (missing === null || (hasLength && !isInFile)) return { state: 'garbled', bit };
  const isMissing = !hasLength || canRestoreCrc(bytes.subarray(at, end), missing - at, checkedEnd - at);
  return { state: isMissing ? 'missing' : 'garbled', bit };
}

/** Returns the first offset in `[from, to)` that the write may not have reached, or null if there is none. */
function firstMissing({ bytes, start, usedBytes }: Write, from: number, to: number): number | null {
  const end = Math.min(to, usedBytes);
  for (let sector = from - (from % SECTOR_BYTES); sector < end; sector += SECTOR_BYTES) {
    const sectorEnd = Math.min(sector + SECTOR_BYTES, bytes.length);
    // Each piece is fsynced separately, so a lost sector keeps the bytes of earlier pieces.
    const pieceStart = start + Math.floor((sectorEnd - 1 - start) / PIECE_BYTES) * PIECE_BYTES;
    const lostFrom = Math.max(sector, pieceStart);
    if (lostFrom < end && isZero(bytes, lostFrom, sectorEnd)) return Math.max(lostFrom, from);
  }
  return usedBytes < to ? Math.max(usedBytes, from) : null;
}

/** Returns a copy of the first `length` bytes of a record, with `bit` inverted. No entry is recovered from such a copy. */
function restore(bytes: Uint8Array, at: number, length: number, bit: number | null): Uint8Array {
  const copy = Uint8Array.from(bytes.subarray(at, at + length));
  if (bit !== null && bit >> 3 < copy.length) copy[bit >> 3] = (copy[bit >> 3] as number) ^ (1 << (bit & 7));
  return copy;
}
