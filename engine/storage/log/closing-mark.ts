// Keeps a copy of the empty batch with which a log was closed, in a file of its own. That batch proves those before it, but it
// lies in the same block of the disk as they do: when the block is lost, the log would just seem to end earlier. [W8]
import { readU32, writeU32 } from '../../protocol/bytes/little-endian.ts';
import {
  createSynced,
  type FileSystem,
  FileSystemError,
  joinPath,
  readInto,
  removeIfThere,
} from '../files/file-system.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  readBatchHead,
  sameBytes,
  writeBatchHead,
} from './segment-format.ts';

export const CLOSING_MARK_NAME = 'closing-mark';
const FILE_BYTES = BATCH_HEAD_BYTES + 4;

export interface ClosingMark {
  head: BatchHead;
  /** In its segment. */
  offsetBytes: number;
}

/** The batch must be durable. When the disk fails, there is no copy, as after a crash. */
export async function saveClosingMark(fs: FileSystem, folder: string, mark: ClosingMark): Promise<void> {
  const bytes = new Uint8Array(FILE_BYTES);
  writeBatchHead(bytes, 0, mark.head);
  writeU32(bytes, BATCH_HEAD_BYTES, mark.offsetBytes);
  const path = joinPath(folder, CLOSING_MARK_NAME);
  try {
    await removeIfThere(fs, path);
    await createSynced(fs, path, bytes);
    await fs.syncFolder(folder);
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
  }
}

/** Null when it is not whole. What it proves stays true when the log goes on, so it is never removed. */
export async function readClosingMark(fs: FileSystem, folder: string): Promise<ClosingMark | null> {
  const bytes = new Uint8Array(FILE_BYTES);
  await readInto(fs, joinPath(folder, CLOSING_MARK_NAME), bytes);
  const head = readBatchHead(bytes, 0);
  return head === null ? null : { head, offsetBytes: readU32(bytes, BATCH_HEAD_BYTES) };
}

/** Returns true if the mark belongs to the segment. A null `logId` matches any log. */
export function closesSegment({ head }: ClosingMark, logId: Uint8Array | null, sequence: number): boolean {
  return head.segmentSequence === sequence && sameBytes(head.logId, logId ?? head.logId);
}

/** Returns the mark's batch head if it was written after `batch` of this log, and so proves that batch durable. */
export function markAfter(
  mark: ClosingMark | null,
  logId: Uint8Array | null,
  batch: number,
): BatchHead | null {
  if (mark === null || mark.head.batchSequence <= batch) return null;
  return closesSegment(mark, logId, mark.head.segmentSequence) ? mark.head : null;
}
