// The last batch of a segment in log format 1, which releases up to 0.11 wrote and all sandboxes still write. Such a batch
// has no trailer, so its own zeros cannot be told from missing ones. A doubtful tear therefore counts as corruption. [W7] [W8]
import { readU32 } from '../../protocol/bytes/little-endian.ts';
import { FRAME_HEADER_BYTES } from '../../protocol/operations/entry-frame.ts';
import type { FileSystem } from '../files/file-system.ts';
import { SECTOR_BYTES } from '../files/torn-write.ts';
import { correctFlippedBit } from './flipped-bit.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  isZero,
  lastNonZero,
  readBatchHead,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  sameBytes,
} from './segment-format.ts';
import { entryDefect, frameLength } from './segment-scan.ts';

/** The offset in a frame of its version, which is never zero. */
const VERSION_OFFSET = 21;

interface Format1Segment {
  disk: Pick<FileSystem, 'emulation'>;
  bytes: Uint8Array;
  logId: Uint8Array | null;
}

export interface BatchFinding {
  isTorn: boolean;
  /** The damage may extend over the next head, where it would only resemble a torn write. A trailer rules that out. */
  mayExtend: boolean;
}

/** Returns the head at `at`, also if one of its bits is flipped. */
export function readFormat1Head(bytes: Uint8Array, at: number): BatchHead | null {
  const record = bytes.subarray(at, at + BATCH_HEAD_BYTES);
  return readBatchHead(correctFlippedBit(record) ?? record, 0);
}

/** The batch is torn if its first record that one flipped bit does not explain lacks data. */
export function examineFormat1Batch(
  { bytes, logId, disk }: Format1Segment,
  headAt: number,
  head: BatchHead | null,
): BatchFinding {
  const start = headAt === SEGMENT_HEADER_BYTES ? 0 : headAt;
  const entriesAt = headAt + BATCH_HEAD_BYTES;
  const end = headAt + (head?.batchBytes ?? BATCH_HEAD_BYTES);
  let record = start === 0 && !hasHeader(bytes) ? { at: 0, end: headAt } : null;
  record ??= head === null ? { at: headAt, end } : findGarbledEntry(bytes, entriesAt, end);
  if (record === null) return { isTorn: false, mayExtend: false };
  // No client knows the log ID, so another occurrence remains of a later batch. [W4]
  const isFollowed = head === null && logId !== null && includes(bytes.subarray(entriesAt), logId);
  const usedBytes = lastNonZero(head === null ? bytes : bytes.subarray(0, end)) + 1;
  let lacksData = usedBytes <= (disk.emulation?.tearsAtAnyByte ? record.end - 1 : record.at + VERSION_OFFSET);
  for (let sector = record.at - (record.at % SECTOR_BYTES); sector < record.end; sector += SECTOR_BYTES) {
    // Many batches end in a few zeros, as does the TTL of a `set`.
    const isLong = sector <= record.at || sector + FRAME_HEADER_BYTES <= end;
    lacksData ||=
      isLong && isZero(bytes, Math.max(start, sector), Math.min(sector + SECTOR_BYTES, bytes.length));
  }
  return { isTorn: lacksData && !isFollowed && end <= bytes.length, mayExtend: true };
}

function hasHeader(bytes: Uint8Array): boolean {
  const record = bytes.subarray(0, SEGMENT_HEADER_BYTES);
  return readSegmentHeader(correctFlippedBit(record) ?? record).status === 'whole';
}

function findGarbledEntry(bytes: Uint8Array, start: number, end: number): { at: number; end: number } | null {
  for (let at = start; at < end; ) {
    const rest = bytes.subarray(at, end);
    const frame = entryDefect(rest, 0, rest.length) === null ? rest : correctFlippedBit(rest);
    const length = frameLength(frame ?? rest);
    if (frame === null) return { at, end: at + (length !== null && at + length <= end ? length : 4) };
    at += readU32(frame, 0);
  }
  return null;
}

function includes(bytes: Uint8Array, part: Uint8Array): boolean {
  for (let at = bytes.indexOf(part[0] ?? 0); at >= 0; at = bytes.indexOf(part[0] ?? 0, at + 1))
    if (sameBytes(bytes.subarray(at, at + part.length), part)) return true;
  return false;
}
