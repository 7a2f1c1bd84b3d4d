// Decides whether an invalid batch of format 2 is torn. A segment reads as zeros before it is written, so an interrupted write
// lacks its end or whole sectors, and the batch records which zeros it wrote itself. Any other damage is corruption. [W7] [W8]
import { SECTOR_BYTES } from '../files/torn-write.ts';
import { correctFlippedBit } from './flipped-bit.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  countZeroSectors,
  entriesEndOf,
  isZero,
  lastNonZero,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  TRAILER_BYTES,
} from './segment-format.ts';
import { checkRecords, isIncompleteCopy } from './segment-scan.ts';

/** `head` comes from a valid head or trailer of the batch at `headAt`, and is null if it has neither. */
export function isTornBatch(bytes: Uint8Array, headAt: number, head: BatchHead | null): boolean {
  // A segment's header is written with its first batch.
  const start = headAt === SEGMENT_HEADER_BYTES ? 0 : headAt;
  const entriesAt = headAt + BATCH_HEAD_BYTES;
  const lastUsed = lastNonZero(bytes);
  const lacksSectorAt = (offset: number): boolean => {
    const sector = offset - (offset % SECTOR_BYTES);
    return isZero(bytes, Math.max(start, sector), Math.min(sector + SECTOR_BYTES, bytes.length));
  };
  // A single byte is a flipped bit in unused space.
  if (lastUsed > start && isZero(bytes, start, lastUsed)) return true;
  // An interrupted write neither shortens the file nor removes the last byte of the preceding trailer.
  if (headAt + (head?.batchBytes ?? BATCH_HEAD_BYTES + TRAILER_BYTES) > bytes.length) return false;
  if (start > 0 && bytes[start - 1] === 0) return false;
  if (lacksSectorAt(start) || lacksSectorAt(entriesAt - 1)) return true;
  if (start === 0 && readSegmentHeader(bytes).status !== 'whole') return lastUsed < headAt;
  if (head === null) return lastUsed < entriesAt - 1;

  const trailerAt = entriesEndOf(head, headAt);
  const end = trailerAt + TRAILER_BYTES;
  if (isZero(bytes, trailerAt, end) || lacksSectorAt(trailerAt) || lacksSectorAt(end - 1)) return true;
  const entries = bytes.subarray(entriesAt, trailerAt);
  const missingSectors = countZeroSectors([entries], entriesAt) - (head.zeroSectors ?? 0);
  if (missingSectors !== 1 || isIncompleteCopy(bytes, trailerAt)) return missingSectors > 0;
  // A flipped bit can clear the only set bit of a sector. A tear that loses only that sector leaves the same bytes. [W13]
  return !lacksOneBit(entries, entriesAt, head);
}

/** Returns true if one bit in a sector of zeros makes all entries valid. */
function lacksOneBit(entries: Uint8Array, position: number, head: BatchHead): boolean {
  const at = checkRecords(entries, 0, entries.length, head.lastIndexBefore)?.offsetBytes ?? 0;
  const rest = correctFlippedBit(entries.subarray(at));
  return (
    rest !== null &&
    countZeroSectors([entries.subarray(0, at), rest], position) === head.zeroSectors &&
    checkRecords(rest, 0, rest.length, Number.POSITIVE_INFINITY) === null
  );
}
