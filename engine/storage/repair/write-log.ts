// Replaces a log atomically. Does not use the log store, which would wait for space on a full disk instead of failing.
import { FRAME_HEADER_BYTES, sealFrame } from '../../protocol/operations/entry-frame.ts';
import { createSynced, type FileSystem, joinPath, removeIfThere } from '../files/file-system.ts';
import { noteNewest } from '../log/newest-segments.ts';
import {
  BATCH_HEAD_BYTES,
  emptyBatchBytes,
  SEGMENT_HEADER_BYTES,
  sealBatch,
  segmentName,
  sequenceOfSegmentName,
  writeSegmentHeader,
  writtenEntryVersion,
  writtenFormat,
} from '../log/segment-format.ts';
import type { SurvivingLog } from '../surviving-log.ts';

/** The node creates later segments in the size of its settings. */
const SEGMENT_BYTES = 64 * 1024;

export type LogContent = Pick<SurvivingLog, 'snapshot' | 'entries' | 'currentTerm' | 'committedIndex'>;

/** Writes one segment and resolves to its name. `logId` must be new, so that a start ignores all older segments. */
export async function writeLog(
  fs: FileSystem,
  folder: string,
  logId: Uint8Array,
  log: LogContent,
): Promise<string> {
  const { lastIncludedIndex: baseIndex = 0, lastIncludedTerm: baseTerm = 0 } = log.snapshot ?? {};
  const used = (await fs.readdir(folder)).map(
    (name) => sequenceOfSegmentName(name.replace(/\.bad$/, '')) ?? 0,
  );
  const sequence = Math.max(0, ...used) + 1;
  const format = writtenFormat(fs);
  const emptyBytes = emptyBatchBytes(format);
  const batchBytes = log.entries.reduce(
    (sum, { data }) => sum + FRAME_HEADER_BYTES + data.length,
    emptyBytes,
  );
  const bytes = new Uint8Array(Math.max(SEGMENT_BYTES, SEGMENT_HEADER_BYTES + batchBytes + emptyBytes));
  writeSegmentHeader(bytes, {
    format,
    entryVersion: writtenEntryVersion(format),
    logId,
    sequence,
    previousSequence: 0,
    previousEndBytes: 0,
    baseIndex,
    baseTerm,
    firstBatch: 1,
  });
  const hardState = { currentTerm: log.currentTerm, votedFor: 0, commitIndex: log.committedIndex };
  const head = { logId, segmentSequence: sequence, hardState, refetchIndex: 0 };
  let at = SEGMENT_HEADER_BYTES + BATCH_HEAD_BYTES;
  for (const entry of log.entries) {
    const record = bytes.subarray(at, at + FRAME_HEADER_BYTES + entry.data.length);
    record.set(entry.data, FRAME_HEADER_BYTES);
    sealFrame(record, entry);
    at += record.length;
  }
  const first = { ...head, batchSequence: 1, batchBytes, lastIndexBefore: baseIndex };
  sealBatch(bytes, SEGMENT_HEADER_BYTES, format, first);
  // Without a later batch, a sector of zeros in the entries would look like a torn write.
  const lastIndexBefore = baseIndex + log.entries.length;
  const closing = { ...head, batchSequence: 2, batchBytes: emptyBytes, lastIndexBefore };
  sealBatch(bytes, SEGMENT_HEADER_BYTES + batchBytes, format, closing);
  const segment = { name: segmentName(sequence), sizeBytes: bytes.length };
  await publishFile(fs, folder, segment.name, (path) => createSynced(fs, path, bytes));
  await noteNewest(fs, folder, { written: segment, next: segment });
  return segment.name;
}

/** Gives a file its name only after `create` has written and fsynced it. */
export async function publishFile(
  fs: FileSystem,
  folder: string,
  name: string,
  create: (path: string) => Promise<void>,
): Promise<void> {
  const temporary = joinPath(folder, 'repair.tmp');
  await removeIfThere(fs, temporary);
  await create(temporary);
  await fs.rename(temporary, joinPath(folder, name));
  await fs.syncFolder(folder);
}
