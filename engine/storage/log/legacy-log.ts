// Migrates a log that only release d06619e has opened. That release applied some commands by other rules, and its entries
// without a client ID have the same bytes as current ones. The first open records the log's last index and term in the name
// of an empty file. Every open then returns the entries up to that point with a proposal version that selects the legacy
// rules. Replication carries that version to followers and new members. The segments are not rewritten. [K12]
import { asLegacyProposal, isLaterThanLegacy } from '../../protocol/operations/command-codec.ts';
import { type Entry, EntryKind } from '../../raft/types.ts';
import { createSynced, type FileSystem, joinPath } from '../files/file-system.ts';

const MARKER = /^legacy-log-(\d+)-(\d+)$/;
/** Later releases create these files when they first open a directory. */
const LATER_FILES = ['node.json', 'newest-segments'];

interface RecoveredLog {
  entries: Entry[];
  lastIndex: number;
  lastTerm: number;
}

interface Directory {
  names: readonly string[];
  /** Whether every segment has log format 1, the only one that release d06619e wrote. */
  isFormat1: boolean;
}

interface Boundary {
  index: number;
  term: number;
}

/**
 * Returns the recovered entries, with those of release d06619e marked as legacy. Must complete before any of LATER_FILES
 * is created. Rejects with a FileSystemError.
 */
export async function migrateLegacyEntries(
  fs: FileSystem,
  folder: string,
  directory: Directory,
  log: RecoveredLog,
): Promise<Entry[]> {
  const { entries } = log;
  const isFirstOpen = isUnmigrated(directory);
  const boundary =
    findBoundary(directory.names) ?? (isFirstOpen ? await createBoundary(fs, folder, log) : null);
  if (boundary === null) return entries;
  // An earlier open may have been killed before the marker was durable.
  if (isFirstOpen) await fs.syncFolder(folder);
  return markLegacy(entries, boundary);
}

/** Returns the same entries as `migrateLegacyEntries`, without writing to the directory. */
export function readLegacyEntries(directory: Directory, log: RecoveredLog): Entry[] {
  const boundary = findBoundary(directory.names) ?? (isUnmigrated(directory) ? firstBoundary(log) : null);
  return boundary === null ? log.entries : markLegacy(log.entries, boundary);
}

/** Returns true if release d06619e wrote the log in a directory that has since been opened. */
export function hasLegacyMarker(names: readonly string[]): boolean {
  return findBoundary(names) !== null;
}

function isUnmigrated({ names, isFormat1 }: Directory): boolean {
  return isFormat1 && !names.some((name) => LATER_FILES.includes(name));
}

function markLegacy(entries: readonly Entry[], boundary: Boundary): Entry[] {
  return entries.map((entry) => {
    const { index, term, kind } = entry;
    // A leader of a later release can replace an uncommitted entry, but only with an entry of a higher term.
    if (kind !== EntryKind.command || index > boundary.index || term > boundary.term) return entry;
    const data = asLegacyProposal(entry.data);
    return data === null ? entry : { index, term, kind, data };
  });
}

function findBoundary(names: readonly string[]): Boundary | null {
  for (const name of names) {
    const match = MARKER.exec(name);
    if (match !== null) return { index: Number(match[1]), term: Number(match[2]) };
  }
  return null;
}

/** Returns null if the log is empty, or if its entries show that LATER_FILES were only deleted. */
function firstBoundary({ entries, lastIndex, lastTerm }: RecoveredLog): Boundary | null {
  const isLater = entries.some(({ kind, data }) => kind === EntryKind.command && isLaterThanLegacy(data));
  return lastIndex === 0 || isLater ? null : { index: lastIndex, term: lastTerm };
}

async function createBoundary(fs: FileSystem, folder: string, log: RecoveredLog): Promise<Boundary | null> {
  const boundary = firstBoundary(log);
  if (boundary === null) return null;
  await createSynced(fs, joinPath(folder, `legacy-log-${boundary.index}-${boundary.term}`));
  return boundary;
}
