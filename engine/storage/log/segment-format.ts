// The records of a segment file besides entries: its header, and the head and trailer of each batch. Also the names of these files.
// docs/internals/storage-format.md has the bytes; entries are written as in engine/protocol/operations/entry-frame.ts.
import { crc32 } from '../../protocol/bytes/crc32.ts';
import {
  readU16,
  readU32,
  readU48,
  writeU16,
  writeU32,
  writeU48,
} from '../../protocol/bytes/little-endian.ts';
import {
  FRAME_HEADER_BYTES,
  FRAME_VERSION,
  RecordKind,
  SEGMENT_HEADER_BYTES,
  sealFrame,
} from '../../protocol/operations/entry-frame.ts';
import { ENTRY_VERSION } from '../../protocol/operations/entry-version.ts';
import type { HardState } from '../../raft/types.ts';
import type { FileSystem } from '../files/file-system.ts';
import { SECTOR_BYTES } from '../files/torn-write.ts';

/** The version of a segment and its batches. Format 2 added the trailers of batches, and format 3 the entry version. */
export type LogFormat = 1 | 2 | 3;
export const LOG_FORMAT_VERSION = 3;
/** The first release that reads both LOG_FORMAT_VERSION and ENTRY_VERSION. Earlier releases name it in their error. */
export const REQUIRED_RELEASE = [0, 15, 0] as const;
/** The offsets of REQUIRED_RELEASE in a header. Every later format must keep them. */
const RELEASE_OFFSETS = [72, 74, 76];
export const LOG_ID_BYTES = 8;

export function writtenFormat(disk: Pick<FileSystem, 'emulation'>): LogFormat {
  return disk.emulation?.format ?? LOG_FORMAT_VERSION;
}

/** Returns the entry version that this release records in a header of the format. */
export function writtenEntryVersion(format: LogFormat): number {
  return format < 3 ? 0 : ENTRY_VERSION;
}

/** `QLOGSEG`, which the format version follows as a digit. */
const MAGIC = Uint8Array.of(0x51, 0x4c, 0x4f, 0x47, 0x53, 0x45, 0x47);
const DIGIT_ZERO = 0x30;
/** The last byte of a head or trailer since format 2. Like their first byte, it cannot become zero by one flipped bit. */
const END_BYTE = 0xff;

/** The first record of a segment. It names the segment that this one continues. */
export interface SegmentHeader {
  format: LogFormat;
  /** The newest version of the entries that the segment may contain; 0 before format 3. */
  entryVersion: number;
  /** Random bytes, drawn when the log was created. They tell its records from those of another log, or in clients' values. */
  logId: Uint8Array;
  /** From 1, rising; as in the file's name. */
  sequence: number;
  /** The segment that this one continues; 0 when the log begins here. */
  previousSequence: number;
  /** Up to this offset, that segment is part of the log. What is behind was dropped when this one began. */
  previousEndBytes: number;
  /** Index and term of the last entry before this segment; 0 and 0 when there is none. */
  baseIndex: number;
  baseTerm: number;
  /** Sequence of the first batch in here. */
  firstBatch: number;
}

/**
 * The first record of every batch, which the trailer repeats as its last. A batch is written only when the one before is
 * durable, so either copy proves that everything before the batch was on disk.
 */
export interface BatchHead {
  logId: Uint8Array;
  segmentSequence: number;
  /** Rises by one with each batch of the log. */
  batchSequence: number;
  /** The size of the whole batch, including its head and trailer. */
  batchBytes: number;
  /** Last index of the log before this batch. */
  lastIndexBefore: number;
  hardState: HardState;
  /** Up to here, this log may have lost entries that it had acknowledged. 0: it has lost none, or has them back. */
  refetchIndex: number;
  /** The number of sectors in which the batch's own bytes are all zeros. Absent if the batch has no trailer. */
  zeroSectors?: number | undefined;
}

export { SEGMENT_HEADER_BYTES };
export const BATCH_HEAD_BYTES = FRAME_HEADER_BYTES + 48;
/** @alias A trailer repeats the head of its batch. */
export const TRAILER_BYTES = BATCH_HEAD_BYTES;

export function emptyBatchBytes(format: LogFormat): number {
  return BATCH_HEAD_BYTES + (format === 1 ? 0 : TRAILER_BYTES);
}

export function trailerBytesOf(head: BatchHead): number {
  return head.zeroSectors === undefined ? 0 : TRAILER_BYTES;
}

/** Returns the offset after the entries of the batch that begins at `offsetBytes`. */
export function entriesEndOf(head: BatchHead, offsetBytes: number): number {
  return offsetBytes + Math.max(head.batchBytes - trailerBytesOf(head), BATCH_HEAD_BYTES);
}

export function isEmptyBatch(head: BatchHead): boolean {
  return entriesEndOf(head, 0) === BATCH_HEAD_BYTES;
}

/** Fills the first SEGMENT_HEADER_BYTES of `into`. */
export function writeSegmentHeader(into: Uint8Array, header: SegmentHeader): void {
  const record = into.subarray(0, SEGMENT_HEADER_BYTES);
  record.fill(0);
  record.set(MAGIC, 24);
  record[24 + MAGIC.length] = DIGIT_ZERO + header.format;
  writeU32(record, 32, header.format);
  writeU32(record, 36, header.entryVersion);
  record.set(header.logId, 40);
  writeU48(record, 48, header.sequence);
  writeU48(record, 54, header.previousSequence);
  writeU48(record, 60, header.previousEndBytes);
  writeU48(record, 66, header.firstBatch);
  if (header.format >= 3)
    for (const [part, offset] of RELEASE_OFFSETS.entries())
      writeU16(record, offset, REQUIRED_RELEASE[part] ?? 0);
  sealFrame(record, { index: header.baseIndex, term: header.baseTerm, kind: RecordKind.segmentHeader });
}

export type SegmentHeaderReading =
  | { status: 'whole'; header: SegmentHeader }
  | { status: 'blank' }
  /** Valid, but with the format or entry version of a later release. `release` is the first that reads it. */
  | { status: 'unknownVersion'; format: number; entryVersion: number; release: string }
  | { status: 'bad' };

/** `bytes`: the beginning of the file, at least SEGMENT_HEADER_BYTES. */
export function readSegmentHeader(bytes: Uint8Array): SegmentHeaderReading {
  if (isZero(bytes, 0, Math.min(bytes.length, SEGMENT_HEADER_BYTES))) return { status: 'blank' };
  if (!isSoundRecord(bytes, 0, SEGMENT_HEADER_BYTES, RecordKind.segmentHeader)) return { status: 'bad' };
  for (let at = 0; at < MAGIC.length; at++) {
    if (bytes[24 + at] !== MAGIC[at]) return { status: 'bad' };
  }
  const format = readU32(bytes, 32);
  const entryVersion = readU32(bytes, 36);
  if (!isLogFormat(format) || entryVersion > ENTRY_VERSION) {
    const release = RELEASE_OFFSETS.map((offset) => readU16(bytes, offset)).join('.');
    return { status: 'unknownVersion', format, entryVersion, release };
  }
  return {
    status: 'whole',
    header: {
      format,
      entryVersion,
      logId: bytes.slice(40, 40 + LOG_ID_BYTES),
      sequence: readU48(bytes, 48),
      previousSequence: readU48(bytes, 54),
      previousEndBytes: readU48(bytes, 60),
      baseIndex: readU48(bytes, 8),
      baseTerm: readU48(bytes, 14),
      firstBatch: readU48(bytes, 66),
    },
  };
}

function isLogFormat(format: number): format is LogFormat {
  return format >= 1 && format <= LOG_FORMAT_VERSION;
}

/** Fills BATCH_HEAD_BYTES of `into` from `at`. */
export function writeBatchHead(into: Uint8Array, at: number, head: BatchHead): void {
  writeCopy(into, at, head, RecordKind.hardState);
}

/** Fills TRAILER_BYTES of `into` from `at`. */
export function writeTrailer(into: Uint8Array, at: number, head: BatchHead): void {
  writeCopy(into, at, head, RecordKind.trailer);
}

function writeCopy(into: Uint8Array, at: number, head: BatchHead, kind: number): void {
  const record = into.subarray(at, at + BATCH_HEAD_BYTES);
  record.set(head.logId, 24);
  writeU48(record, 32, head.segmentSequence);
  writeU48(record, 38, head.batchSequence);
  writeU32(record, 44, head.batchBytes);
  writeU48(record, 48, head.hardState.votedFor);
  writeU48(record, 54, head.hardState.commitIndex);
  writeU48(record, 60, head.refetchIndex);
  record.fill(0, 66, BATCH_HEAD_BYTES);
  if (head.zeroSectors !== undefined) {
    writeU32(record, 66, head.zeroSectors);
    record[71] = END_BYTE;
  }
  sealFrame(record, { index: head.lastIndexBefore, term: head.hardState.currentTerm, kind });
}

/** Null when there is no valid head at `at`. */
export function readBatchHead(bytes: Uint8Array, at: number): BatchHead | null {
  return readCopy(bytes, at, RecordKind.hardState);
}

/** Returns the head that the trailer at `at` repeats, or null if there is no valid trailer. */
export function readTrailer(bytes: Uint8Array, at: number): BatchHead | null {
  return readCopy(bytes, at, RecordKind.trailer);
}

function readCopy(bytes: Uint8Array, at: number, kind: number): BatchHead | null {
  if (!isSoundRecord(bytes, at, BATCH_HEAD_BYTES, kind)) return null;
  return {
    logId: bytes.slice(at + 24, at + 24 + LOG_ID_BYTES),
    segmentSequence: readU48(bytes, at + 32),
    batchSequence: readU48(bytes, at + 38),
    batchBytes: readU32(bytes, at + 44),
    lastIndexBefore: readU48(bytes, at + 8),
    hardState: {
      currentTerm: readU48(bytes, at + 14),
      votedFor: readU48(bytes, at + 48),
      commitIndex: readU48(bytes, at + 54),
    },
    refetchIndex: readU48(bytes, at + 60),
    zeroSectors: bytes[at + 71] === END_BYTE ? readU32(bytes, at + 66) : undefined,
  };
}

/** Writes the head and trailer around the entries of the batch at `offsetBytes` in the bytes of a segment. */
export function sealBatch(
  segment: Uint8Array,
  offsetBytes: number,
  format: LogFormat,
  head: BatchHead,
): void {
  if (format === 1) {
    writeBatchHead(segment, offsetBytes, head);
    return;
  }
  const trailerAt = offsetBytes + head.batchBytes - TRAILER_BYTES;
  const entriesAt = offsetBytes + BATCH_HEAD_BYTES;
  const sealed = {
    ...head,
    zeroSectors: countZeroSectors([segment.subarray(entriesAt, trailerAt)], entriesAt),
  };
  writeBatchHead(segment, offsetBytes, sealed);
  writeTrailer(segment, trailerAt, sealed);
}

/**
 * Counts the whole sectors of zeros in buffers that follow each other from the file offset `position`. For the entries of a
 * batch this is its `zeroSectors`, because every other sector holds the first or last byte of the head or trailer.
 */
export function countZeroSectors(buffers: readonly Uint8Array[], position: number): number {
  let count = 0;
  let room = SECTOR_BYTES - (position % SECTOR_BYTES);
  let isBlank = room === SECTOR_BYTES;
  for (const buffer of buffers) {
    for (let at = 0; at < buffer.length; ) {
      const end = Math.min(buffer.length, at + room);
      isBlank &&= isZero(buffer, at, end);
      room -= end - at;
      at = end;
      if (room > 0) continue;
      if (isBlank) count++;
      room = SECTOR_BYTES;
      isBlank = true;
    }
  }
  return count;
}

/** The fast checks come first, because `findLaterBatch` calls this for every byte. */
function isSoundRecord(bytes: Uint8Array, at: number, length: number, kind: number): boolean {
  return (
    at + length <= bytes.length &&
    bytes[at + 20] === kind &&
    bytes[at + 21] === FRAME_VERSION &&
    readU32(bytes, at) === length &&
    readU32(bytes, at + 4) === crc32(bytes, at + 8, at + length)
  );
}

export function isZero(bytes: Uint8Array, start: number, end: number): boolean {
  if (start < end && bytes[start] !== 0) return false;
  let at = start;
  // Four bytes at a time: every start checks some 16 MiB.
  while (at < end && (bytes.byteOffset + at) % 4 !== 0) if (bytes[at++] !== 0) return false;
  if (at >= end) return true;
  const words = new Int32Array(bytes.buffer, bytes.byteOffset + at, (end - at) >> 2);
  for (let word = 0; word < words.length; word++) if (words[word] !== 0) return false;
  for (at += words.length * 4; at < end; at++) if (bytes[at] !== 0) return false;
  return true;
}

/** The offset of the last byte that is not zero; -1 when all are. */
export function lastNonZero(bytes: Uint8Array): number {
  let at = bytes.length - 1;
  while (at >= 0 && bytes[at] === 0) at--;
  return at;
}

export function sameBytes(left: Uint8Array, right: Uint8Array): boolean {
  if (left.length !== right.length) return false;
  for (let at = 0; at < left.length; at++) if (left[at] !== right[at]) return false;
  return true;
}

const SEGMENT_NAME = /^segment-(\d{12})\.log$/;

export function segmentName(sequence: number): string {
  return `segment-${String(sequence).padStart(12, '0')}.log`;
}

/** Null when this is not the name of a segment. */
export function sequenceOfSegmentName(name: string): number | null {
  const match = SEGMENT_NAME.exec(name);
  return match?.[1] === undefined ? null : Number(match[1]);
}
