// Opens everything that a node keeps on its disk: locks the folder, loads the newest snapshot that is not damaged, then
// reads the log after it.

import { explained, type FileSystem, FileSystemError } from './files/file-system.ts';
import { type FileLogOptions, openFileLog } from './log/file-log-store.ts';
import { requireKnownVersions } from './log/log-folder.ts';
import { SnapshotCorruptError, type SnapshotReader } from './snapshots/snapshot-reader.ts';
import { type SnapshotOnDisk, SnapshotStore } from './snapshots/snapshot-store.ts';
import { type LogStore, LogStoreError, type Recovered } from './types.ts';

export interface StorageOptions extends Omit<FileLogOptions, 'snapshot' | 'lostSnapshot' | 'lock'> {
  fs: FileSystem;
  /** Data in one block of a new snapshot. */
  snapshotBlockBytes?: number;
  /** Builds the state from a snapshot, reading its data to the end. Called again with an older one if this one is damaged. */
  load: (snapshot: SnapshotOnDisk, reader: SnapshotReader) => Promise<void>;
  /** The snapshot that was being loaded is damaged: empties the state. */
  reset: () => void;
}

export interface OpenedStorage {
  log: LogStore;
  snapshots: SnapshotStore;
  recovered: Recovered;
}

/** Rejects with a LogStoreError. Closing the log releases the lock on the folder. */
export async function openStorage(options: StorageOptions): Promise<OpenedStorage> {
  const { fs, folder } = options;
  try {
    await fs.mkdir(folder);
    const lock = await fs.lockFolder(folder);
    try {
      // The snapshot store deletes and renames files, and would take a later release's snapshot for a damaged one.
      await requireKnownVersions(fs, folder);
      const snapshots = await SnapshotStore.open({ fs, folder, blockBytes: options.snapshotBlockBytes });
      const loaded = await loadNewest(snapshots, options);
      await snapshots.removeOld();
      // Compaction also deletes damaged segments, which an operator must have the chance to inspect.
      const mayCompact =
        snapshots.snapshots.length > 1 && !(await fs.readdir(folder)).some((name) => name.endsWith('.bad'));
      const snapshot =
        loaded === null
          ? undefined
          : {
              index: loaded.lastIncludedIndex,
              term: loaded.lastIncludedTerm,
              configuration: loaded.configuration,
            };
      const { store, recovered } = await openFileLog({
        ...options,
        lock,
        snapshot,
        lostSnapshot: snapshots.newestCorrupt,
      });
      // A crash directly after a snapshot leaves the old segments behind. [S1]
      if (mayCompact && recovered.verdicts.every(({ kind }) => kind === 'tornTail'))
        await store.compact(snapshots.compactableIndex);
      return {
        log: store,
        snapshots,
        recovered: { ...recovered, verdicts: [...snapshots.verdicts, ...recovered.verdicts] },
      };
    } catch (error) {
      await lock.release();
      throw error;
    }
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    const message = `cannot open the storage: ${explained(error)}`;
    throw new LogStoreError(message, error.operation, error.code, { cause: error });
  }
}

async function loadNewest(snapshots: SnapshotStore, options: StorageOptions): Promise<SnapshotOnDisk | null> {
  for (const snapshot of [...snapshots.snapshots]) {
    try {
      const reader = await snapshots.read(snapshot);
      try {
        await options.load(snapshot, reader);
        if ((await reader.read()) !== null) throw new Error('the snapshot was not read to its end');
      } finally {
        await reader.close();
      }
      return snapshot;
    } catch (error) {
      if (!(error instanceof SnapshotCorruptError)) throw error;
      await snapshots.reject(snapshot, error.message);
      options.reset();
    }
  }
  return null;
}
