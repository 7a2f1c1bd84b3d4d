// Changes the files of a recovered log so that it can be written again. Nothing is removed before its replacement is durable,
// so a crash at any point does no harm.
import type { Clock } from '../../platform/clock.ts';
import {
  type FileHandle,
  type FileSystem,
  FileSystemError,
  joinPath,
  UNDO_SUFFIX,
} from '../files/file-system.ts';
import type { FoundLog } from './found-log.ts';
import { FILES_OF_A_NODE } from './memory-mark.ts';
import { noteNewest, readNote } from './newest-segments.ts';
import type { OpenedLog } from './opened-log.ts';
import {
  emptyBatchBytes,
  LOG_ID_BYTES,
  SEGMENT_HEADER_BYTES,
  sealBatch,
  segmentName,
  sequenceOfSegmentName,
  writeSegmentHeader,
  writtenEntryVersion,
  writtenFormat,
} from './segment-format.ts';
import type { PreparedSegment, SegmentPoolOptions } from './segment-pool.ts';

/** Added to the names of damaged segments, which are kept for an operator to inspect. */
const SET_ASIDE_SUFFIX = '.bad';
const SEGMENT_HINTS = { overZeros: true, durableWrites: true };

export interface ResumeOptions {
  fs: FileSystem;
  folder: string;
  clock: Pick<Clock, 'random'>;
  segmentBytes: number;
  /** The writer may begin the next segment, and wait for disk space to do so. [W12] */
  mayWait: boolean;
}

export interface Tail extends Pick<OpenedLog, 'logId' | 'active' | 'nextBatch'> {
  /** The sequence number of the next segment file to create. */
  nextSequence: number;
}

/**
 * Opens the newest segment. The log continues in a new one after corruption, after a segment of an older format or entry
 * version, and after a torn write that no emulation erases. The segment is returned sealed if the writer must begin that one.
 */
export async function openTail(options: ResumeOptions, found: FoundLog, refetchIndex: number): Promise<Tail> {
  const { fs, folder, mayWait } = options;
  const { tail, lastWrite, nextSequence, nextBatch } = found;
  if (tail === null || lastWrite === null) {
    if (lastWrite !== null) await (await rewriteLastWrite(options, lastWrite)).close();
    return beginSegment(options, found, refetchIndex);
  }
  const { header, positionBytes, sizeBytes, usedBytes } = tail;
  const { logId, sequence, format, entryVersion, baseIndex } = header;
  const name = segmentName(sequence);
  const isTorn = usedBytes > positionBytes;
  const erase = isTorn && !tail.isSealed ? fs.emulation?.eraseTornWrite : undefined;
  if (erase) await erase(fs, joinPath(folder, name), positionBytes, usedBytes);
  const handle = await rewriteLastWrite(options, lastWrite);
  const isOutdated = format !== writtenFormat(fs) || entryVersion !== writtenEntryVersion(format);
  const isSealed = tail.isSealed || (isTorn && !erase) || isOutdated;
  if (isSealed && !mayWait) {
    await handle.close();
    return beginSegment(options, found, refetchIndex);
  }
  const maxIndex = found.kept.at(-1)?.maxIndex ?? 0;
  const active = { name, sequence, handle, sizeBytes, positionBytes, baseIndex, maxIndex, isSealed };
  return { logId, active, nextBatch, nextSequence };
}

/**
 * Makes the end of the log durable, and returns its open segment. This process acknowledges what it has read, but its
 * predecessor may have been killed before the fsync [L8], or may have exited because the write failed. [W17]
 */
async function rewriteLastWrite(
  { fs, folder }: ResumeOptions,
  { name, offsetBytes, bytes }: NonNullable<FoundLog['lastWrite']>,
): Promise<FileHandle> {
  const handle = await fs.open(joinPath(folder, name), 'write', SEGMENT_HINTS);
  try {
    await handle.rewrite(bytes, offsetBytes);
    await handle.sync();
    return handle;
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/** Creates a segment with its header and an empty batch that holds the hard state. */
async function beginSegment(options: ResumeOptions, found: FoundLog, refetchIndex: number): Promise<Tail> {
  const { fs, folder, segmentBytes: sizeBytes } = options;
  const { replay, previous, nextSequence: sequence, nextBatch } = found;
  const logId = found.logId ?? Uint8Array.from({ length: LOG_ID_BYTES }, () => options.clock.random() * 256);
  const format = writtenFormat(fs);
  const baseIndex = replay.lastIndex;
  const batchBytes = emptyBatchBytes(format);
  const records = new Uint8Array(SEGMENT_HEADER_BYTES + batchBytes);
  writeSegmentHeader(records, {
    format,
    entryVersion: writtenEntryVersion(format),
    logId,
    sequence,
    previousSequence: previous.sequence,
    previousEndBytes: previous.endBytes,
    baseIndex,
    baseTerm: replay.lastTerm,
    firstBatch: nextBatch,
  });
  sealBatch(records, SEGMENT_HEADER_BYTES, format, {
    logId,
    segmentSequence: sequence,
    batchSequence: nextBatch,
    batchBytes,
    lastIndexBefore: replay.lastIndex,
    hardState: replay.hardState,
    refetchIndex,
  });
  const name = segmentName(sequence);
  const handle = await fs.open(joinPath(folder, name), 'create', SEGMENT_HINTS);
  await handle.write(new Uint8Array(sizeBytes), 0);
  await handle.sync();
  await fs.syncFolder(folder);
  await writeDurably(handle, records);
  const positionBytes = records.length;
  const active = {
    name,
    sequence,
    handle,
    sizeBytes,
    positionBytes,
    baseIndex,
    maxIndex: 0,
    isSealed: false,
  };
  return { logId, active, nextBatch: nextBatch + 1, nextSequence: sequence + 1 };
}

function writeDurably(handle: FileHandle, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    handle.writeDurable([bytes], 0, (error) => (error === null ? resolve() : reject(error)));
  });
}

/**
 * Notes the newest segment, and removes or renames the segments that are not part of the log. Adds the names of all damaged
 * files to `setAside`. Keeps the preallocated segment if the log needs a new one, which then takes no free space. [W12]
 */
export async function cleanUp(
  options: ResumeOptions,
  found: FoundLog,
  { active, setAside }: Pick<OpenedLog, 'active' | 'setAside'>,
): Promise<Pick<SegmentPoolOptions, 'ready' | 'pendingCleanup'>> {
  const { fs, folder, mayWait } = options;
  const ready = active.isSealed ? await openPreallocated(options, found) : null;
  const cleanup = async (): Promise<void> => {
    if (ready === null) await noteNewest(fs, folder, { written: active, next: active });
    else await fs.syncFolder(folder);
    const discard = found.discard.filter((name) => name !== ready?.name);
    setAside.push(...(await putInOrder(options, discard, found.setAside)));
  };
  try {
    await cleanup();
    return { ready, pendingCleanup: null };
  } catch (error) {
    // A segment that this start has created must be noted before compaction removes the noted ones. [E14]
    const isNoted = active.sequence < found.nextSequence;
    // Until a destroyed segment is set aside, every start reports its loss again, even after the node has caught up.
    const hasLoss = found.verdicts.some(({ kind, isCovered }) => kind === 'corruption' && !isCovered);
    const mayDefer = mayWait && isNoted && !hasLoss;
    if (!(error instanceof FileSystemError && error.code === 'ENOSPC' && mayDefer)) throw error;
    return { ready, pendingCleanup: cleanup };
  }
}

/** `newest-segments` names a segment only after its zeros and its name are durable. [W17] */
async function openPreallocated(
  { fs, folder }: ResumeOptions,
  found: FoundLog,
): Promise<PreparedSegment | null> {
  const { name = '', sizeBytes = 0 } = (await readNote(fs, folder))?.next ?? {};
  const sequence = sequenceOfSegmentName(name);
  const path = joinPath(folder, name);
  if (sequence === null || !found.unused.includes(name)) return null;
  if ((await fs.stat(path))?.sizeBytes !== sizeBytes) return null;
  return { name, sequence, sizeBytes, handle: await fs.open(path, 'write', SEGMENT_HINTS) };
}

/** Returns the names of all damaged files in the directory. It can be repeated after a failure. */
async function putInOrder(
  { fs, folder }: ResumeOptions,
  discard: readonly string[],
  setAside: readonly string[],
): Promise<string[]> {
  const names = await fs.readdir(folder);
  for (const name of names.filter((each) => discard.includes(each) || each.endsWith(UNDO_SUFFIX)))
    await fs.unlink(joinPath(folder, name));
  for (const name of setAside.filter((each) => names.includes(each)))
    await fs.rename(joinPath(folder, name), joinPath(folder, `${name}${SET_ASIDE_SUFFIX}`));
  if (discard.length + setAside.length > 0) await fs.syncFolder(folder);
  return (await fs.readdir(folder)).filter(
    (name) => name.endsWith(SET_ASIDE_SUFFIX) && FILES_OF_A_NODE.test(name),
  );
}
