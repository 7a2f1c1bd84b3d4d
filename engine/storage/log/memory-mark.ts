// Finds out whether a node's files were lost, and marks that in the folder by a file, until the node has caught up. The mark
// is written before anything else, so that a node that crashes while it catches up is not taken for a whole one. [E14]
import { createSynced, type FileSystem, FileSystemError, joinPath } from '../files/file-system.ts';
import type { RecoveryVerdict } from '../types.ts';
import { findMissingIn, hasBegunSegment, readNote } from './newest-segments.ts';
import { sequenceOfSegmentName } from './segment-format.ts';

const MARK_NAME = 'memory-lost';
/** Segments, snapshots, damaged ones that were renamed, the node's notes, which are written once there is a log, and the mark. */
export const FILES_OF_A_NODE =
  /^(segment-\d+\.log|snapshot-[\d-]+\.snap)(\.bad)?$|^node\.json$|^newest-segments$|^memory-lost$|^legacy-log-\d+-\d+$/;

const MARKED = 'it has not caught up since an earlier loss';

interface Evidence {
  folder: string;
  wasMember: boolean;
  /** See FoundLog. */
  lostSegment: string | null;
}

/** Finds the loss, and marks it until `forgetLoss`. Rejects with a FileSystemError. */
export async function markMemoryLoss(fs: FileSystem, of: Evidence): Promise<RecoveryVerdict | null> {
  const how = await howItWasLost(fs, of);
  if (how === null) return null;
  await markLoss(fs, of.folder);
  return verdictOf(how);
}

/** Creates the mark durably, unless it exists. */
export async function markLoss(fs: FileSystem, folder: string): Promise<void> {
  if ((await fs.stat(joinPath(folder, MARK_NAME))) !== null) return;
  await createSynced(fs, joinPath(folder, MARK_NAME));
  await fs.syncFolder(folder);
}

/** What a start would find. Only reads. */
export async function findMemoryLoss(
  fs: FileSystem,
  folder: string,
  lostSegment: string | null,
): Promise<RecoveryVerdict | null> {
  const how = await howItWasLost(fs, { folder, wasMember: false, lostSegment });
  return how === null ? null : verdictOf(how);
}

function verdictOf(how: string): RecoveryVerdict {
  const message = `this node has lost its votes and log entries (${how}) and will not vote until it has caught up`;
  return { kind: 'memoryLost', file: '', offsetBytes: 0, lostBytes: 0, message };
}

/**
 * In words; null when nothing was lost. The newest segments hold the votes and latest entries, so without them everything
 * counts as lost. `wasMember`: the node took part before, so an empty folder is a loss too.
 */
async function howItWasLost(
  fs: FileSystem,
  { folder, wasMember, lostSegment }: Evidence,
): Promise<string | null> {
  if ((await fs.stat(joinPath(folder, MARK_NAME))) !== null) return MARKED;
  const note = await readNote(fs, folder);
  const missing = (note && (await findMissingIn(fs, folder, note))) ?? lostSegment;
  if (missing !== null) return `${missing} is missing, overwritten or truncated`;
  const names = (await fs.readdir(folder)).filter((name) => FILES_OF_A_NODE.test(name));
  if (names.length === 0) return wasMember ? 'the data directory was emptied' : null;
  // The other files are created after the first write to a segment, so segments alone can be an interrupted first start.
  if (note !== null || names.every((name) => sequenceOfSegmentName(name) !== null)) return null;
  return (await hasBegunSegment(fs, folder, names))
    ? null
    : 'the data directory contains node files but no log';
}

/** The node has caught up: removes the mark. If it crashes before that is durable, it only catches up once more. */
export async function forgetLoss(fs: FileSystem, folder: string): Promise<void> {
  try {
    await fs.unlink(joinPath(folder, MARK_NAME));
    await fs.syncFolder(folder);
  } catch (error) {
    // The disk failed. The mark stays, and the node catches up again after its next start.
    if (!(error instanceof FileSystemError)) throw error;
  }
}
