// Reads the data directory of a stopped node for `quorumlab recover`, by the rules of a start but without writing. [W15]

import { join } from 'node:path';
import { Keyspace } from '../../kv/keyspace.ts';
import { DecodeError } from '../../protocol/bytes/decode-error.ts';
import { decodeProposal } from '../../protocol/operations/command-codec.ts';
import { type Entry, EntryKind } from '../../raft/types.ts';
import { readKeyspace } from '../../replica/driver/snapshot-receiver.ts';
import { refuseForeignSnapshot } from '../../replica/runtime/cluster-origin.ts';
import { type FileSystem, joinPath } from '../../storage/files/file-system.ts';
import { snapshotName } from '../../storage/snapshots/snapshot-format.ts';
import { SnapshotReader } from '../../storage/snapshots/snapshot-reader.ts';
import { readSurvivingLog, type SurvivingLog } from '../../storage/surviving-log.ts';
import { markersOf, type NodeOwner, readNodeOwner } from './node-owner.ts';

export interface Survivor extends SurvivingLog {
  /** Null if node.json is damaged or absent, as in release d06619e. */
  owner: NodeOwner | null;
}

/** Rejects with a FileSystemError, or with a LogStoreError if the log has a newer format. */
export async function readSurvivor(fs: FileSystem, folder: string): Promise<Survivor> {
  return { ...(await readSurvivingLog(fs, folder)), owner: readNodeOwner(folder) };
}

/** Computes the state after the entry at `index`. Throws if the snapshot or an entry cannot be interpreted. */
export async function replaySurvivor(
  fs: FileSystem,
  { folder, snapshot, entries }: Survivor,
  index: number,
): Promise<Keyspace> {
  const keyspace = new Keyspace();
  if (snapshot !== null) {
    const name = snapshotName(snapshot);
    const reader = await SnapshotReader.open(fs, joinPath(folder, name));
    const state = await readKeyspace(reader).finally(() => reader.close());
    refuseForeignSnapshot(markersOf(folder), join(folder, name), state.origin);
    keyspace.restore(state);
  }
  for (const entry of entries) {
    if (entry.index > index) break;
    if (entry.kind !== EntryKind.command) continue;
    if (keyspace.apply(entry.index, entry.term, entry.data).type === 'failed') requireDecodable(entry);
  }
  return keyspace;
}

/** Skipping a command of a newer release would lose its write unnoticed. */
function requireDecodable({ index, data }: Entry): void {
  try {
    decodeProposal(data);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new Error(`entry ${index} cannot be decoded (${error.message}). Use the version that wrote it`);
  }
}
