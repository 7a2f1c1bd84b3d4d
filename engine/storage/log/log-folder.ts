// Finds the segment files of a folder, and which of them make up the log: each one names the segment that it continues.
import { VERSION } from '../../protocol/control/version.ts';
import { type FileSystem, joinPath, readInto } from '../files/file-system.ts';
import { LogStoreError } from '../types.ts';
import { CLOSING_MARK_NAME, type ClosingMark, readClosingMark } from './closing-mark.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  isZero,
  readBatchHead,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  sameBytes,
  segmentName,
  sequenceOfSegmentName,
} from './segment-format.ts';
import { findTrailerOf } from './segment-scan.ts';

export interface SegmentFile {
  name: string;
  sequence: number;
  sizeBytes: number;
  /** The bytes from which the header and the first batch head were validated. */
  start: Uint8Array;
  /** The head of the first batch, which may come from its trailer. Null unless the header counts. */
  firstHead: BatchHead | null;
}

export interface ChainedSegment extends SegmentFile {
  header: SegmentHeader;
  /** The segment before this one is needed, but missing or without a valid header. */
  brokenBefore: boolean;
}

export interface LogFolder {
  /** The names of all files in the directory. */
  names: readonly string[];
  /** Null when no segment has a valid header. */
  logId: Uint8Array | null;
  /** The log, oldest first. */
  chain: ChainedSegment[];
  /** No segment is missing at the beginning of the chain: it begins the log, or the snapshot covers what is before it. */
  complete: boolean;
  /** Prepared and never used: all zeros. */
  blank: string[];
  /** Newer than the chain and without a valid header: either a torn write or damaged. */
  suspects: SegmentFile[];
  /** Older than the newest segment and not in the chain: left by an earlier recovery, or covered by a snapshot. */
  orphans: string[];
  /** The orphans without a valid header. */
  headless: SegmentFile[];
  highestSequence: number;
  /** Null when the log was never closed. */
  closingMark: ClosingMark | null;
}

export type FoundSegment = SegmentFile & { reading: ReturnType<typeof readSegmentHeader> };

export async function readLogFolder(
  fs: FileSystem,
  folder: string,
  snapshotIndex: number,
): Promise<LogFolder> {
  const found: FoundSegment[] = [];
  const names = await fs.readdir(folder);
  for (const name of names) {
    const sequence = sequenceOfSegmentName(name);
    if (sequence !== null) found.push(await readSegmentFile(fs, folder, sequence));
  }
  const closingMark = names.includes(CLOSING_MARK_NAME) ? await readClosingMark(fs, folder) : null;
  return linkSegments(found, { names, closingMark, snapshotIndex });
}

/** Rejects with a LogStoreError `EVERSION` if a later release has written a segment. [W9] */
export async function requireKnownVersions(fs: FileSystem, folder: string): Promise<void> {
  for (const name of await fs.readdir(folder)) {
    const sequence = sequenceOfSegmentName(name);
    if (sequence !== null) await readSegmentFile(fs, folder, sequence, true);
  }
}

/** Determines which segments make up the log. Sorts `found` by sequence number. */
export function linkSegments(
  found: FoundSegment[],
  { names, closingMark, snapshotIndex }: Pick<LogFolder, 'names' | 'closingMark'> & { snapshotIndex: number },
): LogFolder {
  found.sort((left, right) => left.sequence - right.sequence);
  const whole = new Map<number, ChainedSegment>();
  for (const { reading, ...file } of found) {
    if (reading.status === 'whole' && reading.header.sequence === file.sequence) {
      whole.set(file.sequence, { ...file, header: reading.header, brokenBefore: false });
    }
  }
  const newest = [...whole.values()].at(-1);
  for (const [sequence, segment] of whole) {
    if (newest !== undefined && !sameBytes(segment.header.logId, newest.header.logId)) whole.delete(sequence);
  }
  const { chain, complete } = linkChain(whole, snapshotIndex);
  const chained = new Set(chain.map((segment) => segment.sequence));
  const newestSequence = newest?.sequence ?? 0;
  const rest = found.filter((file) => !chained.has(file.sequence) && file.reading.status !== 'blank');
  const orphans = rest.filter((file) => file.sequence < newestSequence);
  return {
    names,
    logId: newest?.header.logId ?? null,
    chain,
    complete,
    blank: found.filter((file) => file.reading.status === 'blank').map((file) => file.name),
    suspects: rest.filter((file) => file.sequence > newestSequence),
    orphans: orphans.map((file) => file.name),
    headless: orphans.filter((file) => file.reading.status === 'bad'),
    highestSequence: found.at(-1)?.sequence ?? 0,
    closingMark,
  };
}

/** Reads a segment's header. With `trustsHeader`, a blank header counts as a blank file without reading the rest. */
export async function readSegmentFile(
  fs: FileSystem,
  folder: string,
  sequence: number,
  trustsHeader = false,
): Promise<FoundSegment> {
  const name = segmentName(sequence);
  const handle = await fs.open(joinPath(folder, name), 'read');
  try {
    const start = new Uint8Array(SEGMENT_HEADER_BYTES + BATCH_HEAD_BYTES);
    await handle.read(start, 0);
    const reading = readSegmentHeader(start);
    if (reading.status === 'unknownVersion') {
      const { release, format, entryVersion } = reading;
      throw new LogStoreError(
        `${folder} needs Quorumlab ${release} or later, because ${name} has log format ${format} and entry version ${entryVersion}. This is ${VERSION}, which has changed nothing. Upgrade Quorumlab`,
        'open',
        'EVERSION',
      );
    }
    const sizeBytes = (await fs.stat(joinPath(folder, name)))?.sizeBytes ?? 0;
    // If the header is zeros but the rest is not, the header was lost.
    const lostHeader = reading.status === 'blank' && !trustsHeader && !(await isBlank(handle, sizeBytes));
    const readAll = () => readInto(fs, joinPath(folder, name), new Uint8Array(sizeBytes));
    const firstHead = reading.status === 'whole' ? await findFirstHead(reading.header, start, readAll) : null;
    const isBad = lostHeader || (reading.status === 'whole' && firstHead === null);
    return { name, sequence, sizeBytes, start, firstHead, reading: isBad ? { status: 'bad' } : reading };
  } finally {
    await handle.close();
  }
}

/** The first batch was written together with the header. Without its head or trailer, the segment does not count. */
async function findFirstHead(
  header: SegmentHeader,
  start: Uint8Array,
  readAll: () => Promise<Uint8Array>,
): Promise<BatchHead | null> {
  const head =
    readBatchHead(start, SEGMENT_HEADER_BYTES) ??
    findTrailerOf(await readAll(), SEGMENT_HEADER_BYTES, header);
  const isOwn =
    head?.segmentSequence === header.sequence &&
    head.batchSequence === header.firstBatch &&
    sameBytes(head.logId, header.logId);
  return isOwn ? head : null;
}

async function isBlank(handle: Awaited<ReturnType<FileSystem['open']>>, sizeBytes: number): Promise<boolean> {
  const bytes = new Uint8Array(sizeBytes);
  await handle.read(bytes, 0);
  return isZero(bytes, 0, bytes.length);
}

/**
 * Follows `previousSequence` from the newest segment back. If a segment is missing that the log needs, the chain goes on
 * with the next older one, and `brokenBefore` is set: recovery keeps what is before the gap.
 */
function linkChain(
  whole: ReadonlyMap<number, ChainedSegment>,
  snapshotIndex: number,
): { chain: ChainedSegment[]; complete: boolean } {
  const sequences = [...whole.keys()].sort((left, right) => right - left);
  const chain: ChainedSegment[] = [];
  let current = whole.get(sequences[0] ?? 0);
  while (current !== undefined) {
    chain.unshift(current);
    const { header } = current;
    if (header.previousSequence === 0) return { chain, complete: true };
    const previous = whole.get(header.previousSequence);
    if (previous === undefined) {
      // Compaction has removed it, because the snapshot covers it.
      if (header.baseIndex <= snapshotIndex) return { chain, complete: true };
      current.brokenBefore = true;
      const older = sequences.find((sequence) => sequence < header.sequence);
      current = older === undefined ? undefined : whole.get(older);
    } else {
      current = previous;
    }
  }
  return { chain, complete: chain.length === 0 };
}
