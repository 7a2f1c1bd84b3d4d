// Reads the data directory of a stopped node for `quorumlab recover`, by the rules of a start but without writing. [W15]

import { join } from 'node:path';
import type { Keyspace } from '../../kv/keyspace.ts';
import { members } from '../../raft/quorum.ts';
import type { Configuration } from '../../raft/types.ts';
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

/** Returns the configuration if the directory proves that its node is the only member, and otherwise null. */
export function soleMemberConfiguration({ owner, configuration }: Survivor): Configuration | null {
  if (owner === null) return null;
  const alone = { voters: [owner.nodeId], votersOutgoing: [], learners: [] };
  // The lost entries may have added members, which `grownTo` records.
  const ids = [
    ...(owner.grownTo ?? owner.founders),
    ...(configuration === null ? [] : members(configuration)),
  ];
  return owner.founders.length === 1 && ids.every((id) => id === owner.nodeId) ? alone : null;
}

/** Computes the state after the entry at `index`. Throws if the snapshot or an entry cannot be interpreted. */
export async function replaySurvivor(fs: FileSystem, survivor: Survivor, index: number): Promise<Keyspace> {
  const { folder, snapshot } = survivor;
  const { keyspace, origin } = await replayLog(fs, survivor, index);
  if (snapshot !== null)
    refuseForeignSnapshot({ readOwner: () => survivor.owner }, join(folder, snapshotName(snapshot)), origin);
  return keyspace;
}
