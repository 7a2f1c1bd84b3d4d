// Reads the data directory of a stopped node for `quorumlab recover`, by the rules of a start but without writing. [W15]

import { join } from 'node:path';
import type { Keyspace } from '../../kv/keyspace.ts';
import { refuseForeignSnapshot } from '../../replica/runtime/cluster-origin.ts';
import type { FileSystem } from '../../storage/files/file-system.ts';
import { replayLog } from '../../storage/repair/rebuild-state.ts';
import { snapshotName } from '../../storage/snapshots/snapshot-format.ts';
import { readSurvivingLog, type SurvivingLog } from '../../storage/surviving-log.ts';
import { type NodeOwner, readNodeOwner } from './node-owner.ts';

export interface Survivor extends SurvivingLog {
  /** Null if node.json is damaged or absent, as in release d06619e. */
  owner: NodeOwner | null;
}

/** Rejects with a FileSystemError, or with a LogStoreError if the log has a newer format. */
export async function readSurvivor(fs: FileSystem, folder: string): Promise<Survivor> {
  const log = await readSurvivingLog(fs, folder);
  try {
    return { ...log, owner: readNodeOwner(folder) };
  } catch (error) {
    // The data on a failing disk can be recovered without node.json.
    if ((error as NodeJS.ErrnoException).code === 'EIO') return { ...log, owner: null };
    throw error;
  }
}

/** Computes the state after the entry at `index`. Throws if the snapshot or an entry cannot be interpreted. */
export async function replaySurvivor(fs: FileSystem, survivor: Survivor, index: number): Promise<Keyspace> {
  const { folder, snapshot } = survivor;
  const { keyspace, origin } = await replayLog(fs, survivor, index);
  if (snapshot !== null)
    refuseForeignSnapshot({ readOwner: () => survivor.owner }, join(folder, snapshotName(snapshot)), origin);
  return keyspace;
}
