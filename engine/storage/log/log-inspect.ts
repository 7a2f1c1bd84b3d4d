// Lists all records of a log with their offsets, for `quorumlab wal dump`, and tells what a start would find, for `wal
// verify`. Only reads. The node must be stopped, because the folder is not locked here.
import { readU32, readU48 } from '../../protocol/bytes/little-endian.ts';
import { FRAME_HEADER_BYTES } from '../../protocol/operations/entry-frame.ts';
import { type EntryKind, EntryKind as EntryKinds, type HardState } from '../../raft/types.ts';
import { type FileSystem, joinPath, readInto } from '../files/file-system.ts';
import type { RecoveryVerdict } from '../types.ts';
import { type LogFolder, readLogFolder } from './log-folder.ts';
import { findMemoryLoss } from './memory-mark.ts';
import { recoverLog } from './recovery.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  entriesEndOf,
  isZero,
  type LogFormat,
  lastNonZero,
  readBatchHead,
  readSegmentHeader,
  readTrailer,
  SEGMENT_HEADER_BYTES,
  segmentName,
  sequenceOfSegmentName,
  TRAILER_BYTES,
  trailerBytesOf,
} from './segment-format.ts';
import { entryDefect, findLaterBatch } from './segment-scan.ts';

interface Located {
  file: string;
  offsetBytes: number;
  lengthBytes: number;
  /** No longer part of the log: an earlier recovery cut it off, or a snapshot replaced the whole segment. */
  givenUp: boolean;
}

export type InspectedRecord = Located &
  (
    | {
        kind: 'segmentHeader';
        format: LogFormat;
        entryVersion: number;
        sequence: number;
        previousSequence: number;
        previousEndBytes: number;
        baseIndex: number;
      }
    | ({ kind: 'batch' } & BatchHead)
    | { kind: 'trailer'; batchSequence: number; zeroSectors: number }
    /** `data` is a view of the file's bytes. */
    | { kind: 'entry'; index: number; term: number; entryKind: keyof typeof EntryKinds; data: Uint8Array }
    /**
     * Bytes up to the next head or trailer, or to the last that is not zero. `copy` is set if they are the head or trailer of a
     * batch whose other copy is valid.
     */
    | {
        kind: 'bad';
        reason: string;
        bytes: Uint8Array;
        copy: { kind: 'head' | 'trailer'; head: BatchHead } | null;
      }
    /** Zeros to the end of the file. */
    | { kind: 'blank' }
  );

/**
 * The records of all segments, oldest first. One segment is in memory at a time. Rejects with a
 * FileSystemError, and with a LogStoreError `EVERSION` for a log of a later version.
 */
export async function* inspectLog(fs: FileSystem, folder: string): AsyncGenerator<InspectedRecord> {
  const ends = countedEnds(await readLogFolder(fs, folder, 0));
  const names = (await fs.readdir(folder)).filter((name) => sequenceOfSegmentName(name) !== null);
  for (const name of names.sort()) {
    const path = joinPath(folder, name);
    const bytes = new Uint8Array((await fs.stat(path))?.sizeBytes ?? 0);
    await readInto(fs, path, bytes);
    yield* inspectSegment(bytes, { file: name, start: 0, logId: null, countedEnd: ends.get(name) });
  }
}

/** For each segment with a successor: the offset up to which it is part of the log; 0 if a snapshot has replaced it. */
export function countedEnds({ chain, orphans, headless }: LogFolder): Map<string, number> {
  const ends = new Map<string, number>();
  for (const name of orphans) if (!headless.some((file) => file.name === name)) ends.set(name, 0);
  for (const { header } of chain) ends.set(segmentName(header.previousSequence), header.previousEndBytes);
  return ends;
}

interface SegmentPart {
  file: string;
  /** The offset of the bytes in the file: 0, or that of a batch head. */
  start: number;
  /** The log ID, for a part without the segment header. */
  logId: Uint8Array | null;
  countedEnd: number | undefined;
}

/** Yields the records of a segment, or of a part of it, in order. Together they cover all of `bytes`. */
export function* inspectSegment(
  bytes: Uint8Array,
  { file, start, logId: knownId, countedEnd = Number.POSITIVE_INFINITY }: SegmentPart,
): Generator<InspectedRecord> {
  const sequence = sequenceOfSegmentName(file) ?? 0;
  const locate = (offsetBytes: number, lengthBytes: number): Located => ({
    file,
    offsetBytes: start + offsetBytes,
    lengthBytes,
    givenUp: start + offsetBytes >= countedEnd,
  });
  const reading = readSegmentHeader(bytes);
  let offset = 0;
  if (reading.status === 'whole') {
    const { format, entryVersion, previousSequence, previousEndBytes, baseIndex } = reading.header;
    const located = locate(0, SEGMENT_HEADER_BYTES);
    yield {
      ...located,
      kind: 'segmentHeader',
      format,
      entryVersion,
      sequence,
      previousSequence,
      previousEndBytes,
      baseIndex,
    };
    offset = SEGMENT_HEADER_BYTES;
  }
  const logId = reading.status === 'whole' ? reading.header.logId : knownId;
  /** The last valid head, and the offset at which its trailer belongs. */
  let open: { head: BatchHead; trailerAt: number } | null = null;
  while (offset < bytes.length) {
    const lacksTrailer = offset === open?.trailerAt && offset + TRAILER_BYTES <= bytes.length;
    if (!lacksTrailer && isZero(bytes, offset, bytes.length)) {
      yield { ...locate(offset, bytes.length - offset), kind: 'blank' };
      return;
    }
    const record = recordAt(bytes, offset);
    if (typeof record !== 'string') {
      if (record.kind === 'batch' && trailerBytesOf(record) > 0)
        open = { head: record, trailerAt: entriesEndOf(record, offset) };
      yield Object.assign(locate(offset, record.lengthBytes), record);
      offset += record.lengthBytes;
      continue;
    }
    const later = findLaterBatch(bytes, offset + 1, { logId, segmentSequence: sequence, afterBatch: 0 });
    let copy: Extract<InspectedRecord, { kind: 'bad' }>['copy'] = null;
    if (open !== null && lacksTrailer) copy = { kind: 'trailer', head: open.head };
    else if (later?.offsetBytes === offset) copy = { kind: 'head', head: later.head };
    let end = lastNonZero(bytes) + 1;
    if (copy !== null) end = offset + BATCH_HEAD_BYTES;
    else if (later !== null) end = later.offsetBytes > offset ? later.offsetBytes : later.foundAt;
    const reason = copy === null ? record : `invalid ${copy.kind} of batch ${copy.head.batchSequence}`;
    yield { ...locate(offset, end - offset), kind: 'bad', reason, bytes: bytes.subarray(offset, end), copy };
    offset = end;
  }
}

type FoundRecord = { lengthBytes: number } & (
  | Omit<Extract<InspectedRecord, { kind: 'batch' }>, keyof Located>
  | Omit<Extract<InspectedRecord, { kind: 'trailer' }>, keyof Located>
  | Omit<Extract<InspectedRecord, { kind: 'entry' }>, keyof Located>
);

/** The record at `offset`, or why there is none. */
function recordAt(bytes: Uint8Array, offset: number): FoundRecord | string {
  const head = readBatchHead(bytes, offset);
  if (head !== null) return { ...head, lengthBytes: BATCH_HEAD_BYTES, kind: 'batch' };
  const trailer = readTrailer(bytes, offset);
  if (trailer !== null) {
    const { batchSequence, zeroSectors = 0 } = trailer;
    return { lengthBytes: TRAILER_BYTES, kind: 'trailer', batchSequence, zeroSectors };
  }
  const defect = entryDefect(bytes, offset, bytes.length);
  if (defect !== null) return defect;
  const length = readU32(bytes, offset);
  return {
    lengthBytes: length,
    kind: 'entry',
    index: readU48(bytes, offset + 8),
    term: readU48(bytes, offset + 14),
    entryKind: nameOfKind(bytes[offset + 20] as EntryKind),
    data: bytes.subarray(offset + FRAME_HEADER_BYTES, offset + length),
  };
}

function nameOfKind(kind: EntryKind): keyof typeof EntryKinds {
  if (kind === EntryKinds.command) return 'command';
  return kind === EntryKinds.noop ? 'noop' : 'configuration';
}

export interface LogVerification {
  /** Nothing is torn, corrupt or waiting to be refetched. */
  sound: boolean;
  firstIndex: number;
  lastIndex: number;
  hardState: HardState;
  /** Above `lastIndex`: entries that were acknowledged are missing. */
  lastDurableIndexKnown: number;
  segments: number;
  verdicts: RecoveryVerdict[];
}

/** What the node would find when it is started. `snapshot`: the newest one that is not damaged; `lostSnapshot`: that is. */
export async function verifyLog(
  fs: FileSystem,
  folder: string,
  snapshot: { index: number; term: number } = { index: 0, term: 0 },
  lostSnapshot: { index: number; term: number } | null = null,
): Promise<LogVerification> {
  const { replay, kept, verdicts, lastDurableIndexKnown, lostSegment } = await recoverLog(
    fs,
    folder,
    snapshot,
    lostSnapshot,
  );
  const memoryLoss = await findMemoryLoss(fs, folder, lostSegment);
  if (memoryLoss !== null) verdicts.push(memoryLoss);
  return {
    sound: verdicts.length === 0 && lastDurableIndexKnown <= replay.lastIndex,
    firstIndex: replay.entriesBase + 1,
    lastIndex: replay.lastIndex,
    hardState: replay.hardState,
    lastDurableIndexKnown,
    segments: kept.length,
    verdicts,
  };
}

/** A hex dump with sixteen bytes a line: offset in the file, bytes, printable characters. */
export function hexView(bytes: Uint8Array, offsetBytes: number, linesMax = 16): string[] {
  const lines: string[] = [];
  for (let start = 0; start < bytes.length && lines.length < linesMax; start += 16) {
    const row = [...bytes.subarray(start, start + 16)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${(offsetBytes + start).toString(16).padStart(8, '0')}  ${hex.padEnd(47)}  ${text}`);
  }
  const left = bytes.length - lines.length * 16;
  if (left > 0) lines.push(`… ${left} more bytes`);
  return lines;
}
