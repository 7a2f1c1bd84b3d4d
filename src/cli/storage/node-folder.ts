// Opens the folder of a stopped node, for commands that inspect its log and snapshots. The folder is locked meanwhile, so that
// no node can start on it.
import { stat } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { readError } from '../../../engine/node/disk/read-error.ts';
import { installHostCodecs } from '../../../engine/node/process/host-codecs.ts';
import {
  explained,
  type FileSystem,
  FileSystemError,
  type FolderLock,
  joinPath,
} from '../../../engine/storage/files/file-system.ts';
import { sequenceOfSegmentName } from '../../../engine/storage/log/segment-format.ts';
import {
  compareNewestFirst,
  isSnapshotName,
  pointOfName,
  snapshotName,
} from '../../../engine/storage/snapshots/snapshot-format.ts';
import {
  inspectSnapshot,
  type SnapshotInspection,
} from '../../../engine/storage/snapshots/snapshot-inspect.ts';
import { LogStoreError } from '../../../engine/storage/types.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { UnavailableError } from '../common/exit-code.ts';

export interface NodeFolder {
  fs: FileSystem;
  /** The path as the user has given it, for messages. */
  shown: string;
  path: string;
  lock: FolderLock;
  names: readonly string[];
}

/**
 * Locks the folder while `use` runs. Throws a UsageError when there is no such folder or a process uses it, and an
 * UnavailableError when the disk cannot be read or written.
 */
export async function withNodeFolder<Result>(
  shown: string,
  use: (folder: NodeFolder) => Promise<Result>,
): Promise<Result> {
  installHostCodecs(null);
  const path = resolve(shown);
  const stats = await stat(path).catch((error: unknown) => {
    const missing = `${shown} does not exist. Specify the data directory of a stopped node`;
    throw new UsageError(readError(shown, error)?.message ?? missing);
  });
  if (!stats.isDirectory())
    throw new UsageError(`${shown} is a file. Specify the data directory of a stopped node`);
  const fs = createNodeFileSystem();
  try {
    const lock = await takeLock(fs, { path, shown });
    try {
      return await use({ fs, shown, path, lock, names: await fs.readdir(path) });
    } finally {
      await lock.release();
    }
  } catch (error) {
    if (error instanceof LogStoreError && error.code === 'EVERSION') throw new UsageError(error.message);
    if (error instanceof FileSystemError) throw new UnavailableError(explained(error));
    if (error instanceof LogStoreError) throw new UnavailableError(error.message);
    throw error;
  }
}

async function takeLock(
  fs: FileSystem,
  { path, shown }: { path: string; shown: string },
): Promise<FolderLock> {
  try {
    return await fs.lockFolder(path);
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    // No lock is needed on a read-only disk, because no node can run on it.
    if (error.code === 'EROFS') return { release: () => Promise.resolve() };
    if (error.code === 'ENOSPC') {
      throw new UnavailableError(
        `cannot lock ${shown}: the disk is full. Free some space, or inspect a copy of the directory`,
      );
    }
    if (error.code !== 'ELOCKED') throw error;
    // The folder of a running cluster is locked too.
    requireLog({ names: await fs.readdir(path), shown });
    throw new UsageError(`${shown} is ${error.detail}`);
  }
}

/** Throws a UsageError when the folder has no log. If it is a cluster's folder, the error names those of its nodes. */
export function requireLog({ names, shown }: Pick<NodeFolder, 'names' | 'shown'>): void {
  if (names.some((name) => sequenceOfSegmentName(name) !== null)) return;
  const nodes = names.filter((name) => /^n\d+$/.test(name)).sort();
  const hint = nodes.length > 0 ? `. Specify one of the node directories in it: ${nodes.join(', ')}` : '';
  throw new UsageError(`${shown} contains no log (segment-….log)${hint}`);
}

export interface InspectedSnapshot extends SnapshotInspection {
  name: string;
}

/** Reads all snapshots of the folder to their end, the newest first. */
export async function inspectSnapshots(folder: NodeFolder): Promise<InspectedSnapshot[]> {
  const inspected: InspectedSnapshot[] = [];
  for (const name of folder.names.filter(isSnapshotName).sort(compareNewestFirst)) {
    inspected.push(await inspectOneSnapshot(folder, name));
  }
  return inspected;
}

export async function inspectOneSnapshot({ fs, path }: NodeFolder, name: string): Promise<InspectedSnapshot> {
  const inspection = await inspectSnapshot(fs, joinPath(path, name));
  const { identity } = inspection;
  const isNamed = isSnapshotName(name);
  if (isNamed && inspection.problem === null && identity !== null && snapshotName(identity) !== name) {
    const message = `the name ${name} does not match the contents, which are those of ${snapshotName(identity)}`;
    inspection.problem = { offsetBytes: 0, message };
  }
  return { name, ...inspection };
}

/** Where the newest undamaged snapshot ends, which is the one that the node would start from. Undefined when there is none. */
export function snapshotPoint(
  snapshots: readonly InspectedSnapshot[],
): { index: number; term: number } | undefined {
  const identity = snapshots.find(({ problem }) => problem === null)?.identity;
  if (identity === undefined || identity === null) return undefined;
  return { index: identity.lastIncludedIndex, term: identity.lastIncludedTerm };
}

/** Snapshots that cannot be read, those included that a start has set aside. */
export function damagedNames(names: readonly string[], snapshots: readonly InspectedSnapshot[]): string[] {
  const damaged = snapshots.filter(({ problem }) => problem !== null).map(({ name }) => name);
  return [...damaged, ...names.filter((name) => name.endsWith('.snap.bad'))];
}

/** Where the newest of them ended; null when there are none. */
export function lostSnapshotPoint(damaged: readonly string[]): { index: number; term: number } | null {
  const points = damaged.flatMap((name) => pointOfName(name.replace(/\.bad$/, '')) ?? []);
  return points.sort((one, other) => other.index - one.index)[0] ?? null;
}

/** Splits a path to a snapshot file; null for a folder. Throws a UsageError when nothing is there. */
export async function fileOf(shown: string): Promise<{ folder: string; name: string } | null> {
  const path = resolve(shown);
  const stats = await stat(path).catch((error: unknown) => {
    const missing = `${shown} does not exist. Specify a snapshot file or the data directory of a stopped node`;
    throw new UsageError(readError(shown, error)?.message ?? missing);
  });
  return stats.isDirectory() ? null : { folder: dirname(path), name: basename(path) };
}
