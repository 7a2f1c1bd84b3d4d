// The records of a segment file besides entries: its header, and the head of each batch. Also the names of these files.
// docs/internals/storage-format.md has the bytes; entries are written as in engine/protocol/operations/entry-frame.ts.
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { readU32, readU48, writeU32, writeU48 } from '../../protocol/bytes/little-endian.ts';
import {
  FRAME_HEADER_BYTES,
  FRAME_VERSION,
  RecordKind,
  SEGMENT_HEADER_BYTES,
  sealFrame,
} from '../../protocol/operations/entry-frame.ts';
import type { HardState } from '../../raft/types.ts';

/** Version of segments and batches. */
export const LOG_FORMAT_VERSION = 1;
export const LOG_ID_BYTES = 8;

/** `QLOGSEG` and the format version as a digit. */
const MAGIC = Uint8Array.of(0x51, 0x4c, 0x4f, 0x47, 0x53, 0x45, 0x47, 0x31);

/** The first record of a segment. It names the segment that this one continues. */
export interface SegmentHeader {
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
 * The first record of every write. A batch is written only when the one before is durable. So a valid head proves that
 * everything before it was on disk, which tells corruption from a torn write.
 */
export interface BatchHead {
  logId: Uint8Array;
  segmentSequence: number;
  /** Rises by one with each batch of the log. */
  batchSequence: number;
  /** Size of the whole batch, this record included. */
  batchBytes: number;
  /** Last index of the log before this batch. */
  lastIndexBefore: number;
  hardState: HardState;
  /** Up to here, this log may have lost entries that it had acknowledged. 0: it has lost none, or has them back. */
  refetchIndex: number;
}

export { SEGMENT_HEADER_BYTES };
export const BATCH_HEAD_BYTES = FRAME_HEADER_BYTES + 48;

/** Fills the first SEGMENT_HEADER_BYTES of `into`. */
export function writeSegmentHeader(into: Uint8Array, header: SegmentHeader): void {
  const record = into.subarray(0, SEGMENT_HEADER_BYTES);
  record.fill(0);
  record.set(MAGIC, 24);
  writeU32(record, 32, LOG_FORMAT_VERSION);
  record.set(header.logId, 40);
  writeU48(record, 48, header.sequence);
  writeU48(record, 54, header.previousSequence);
  writeU48(record, 60, header.previousEndBytes);
  writeU48(record, 66, header.firstBatch);
  sealFrame(record, { index: header.baseIndex, term: header.baseTerm, kind: RecordKind.segmentHeader });
}

export type SegmentHeaderReading =
  | { status: 'whole'; header: SegmentHeader }
  | { status: 'blank' }
  /** Valid, but written by a later version of this program. */
  | { status: 'unknownVersion'; version: number }
  | { status: 'bad' };

/** `bytes`: the beginning of the file, at least SEGMENT_HEADER_BYTES. */
export function readSegmentHeader(bytes: Uint8Array): SegmentHeaderReading {
  if (isZero(bytes, 0, Math.min(bytes.length, SEGMENT_HEADER_BYTES))) return { status: 'blank' };
  if (!isSoundRecord(bytes, 0, SEGMENT_HEADER_BYTES, RecordKind.segmentHeader)) return { status: 'bad' };
  for (let at = 0; at < MAGIC.length - 1; at++) {
    if (bytes[24 + at] !== MAGIC[at]) return { status: 'bad' };
  }
  const version = readU32(bytes, 32);
  if (version !== LOG_FORMAT_VERSION) return { status: 'unknownVersion', version };
  return {
    status: 'whole',
    header: {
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

/** Fills BATCH_HEAD_BYTES of `into` from `at`. */
export function writeBatchHead(into: Uint8Array, at: number, head: BatchHead): void {
  const record = into.subarray(at, at + BATCH_HEAD_BYTES);
  record.set(head.logId, 24);
  writeU48(record, 32, head.segmentSequence);
  writeU48(record, 38, head.batchSequence);
  writeU32(record, 44, head.batchBytes);
  writeU48(record, 48, head.hardState.votedFor);
  writeU48(record, 54, head.hardState.commitIndex);
  writeU48(record, 60, head.refetchIndex);
  record.fill(0, 66, BATCH_HEAD_BYTES);
  sealFrame(record, {
    index: head.lastIndexBefore,
    term: head.hardState.currentTerm,
    kind: RecordKind.hardState,
  });
}

/** Null when there is no valid head at `at`. */
export function readBatchHead(bytes: Uint8Array, at: number): BatchHead | null {
  if (!isSoundRecord(bytes, at, BATCH_HEAD_BYTES, RecordKind.hardState)) return null;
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
  };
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
