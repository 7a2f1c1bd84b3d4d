// Computes the keyspace of a surviving log, and stores it as a snapshot that begins a new history.
import { Keyspace } from '../../kv/keyspace.ts';
import { dumpKeyspace, KeyspaceRestorer } from '../../kv/keyspace-dump.ts';
import { DecodeError } from '../../protocol/bytes/decode-error.ts';
import { decodeProposal } from '../../protocol/operations/command-codec.ts';
import { type Entry, EntryKind } from '../../raft/types.ts';
import { type FileSystem, joinPath } from '../files/file-system.ts';
import { type SnapshotIdentity, snapshotName } from '../snapshots/snapshot-format.ts';
import { SnapshotReader } from '../snapshots/snapshot-reader.ts';
import { SnapshotStore } from '../snapshots/snapshot-store.ts';
import type { SurvivingLog } from '../surviving-log.ts';

interface State {
  keyspace: Keyspace;
  /** The cluster UID in the snapshot; 0 if unknown. */
  origin: number;
}

/** Computes the state after the entry at `index`. Throws if the snapshot or an entry cannot be interpreted. */
export async function replayLog(
  fs: FileSystem,
  { folder, snapshot, entries }: SurvivingLog,
  index: number,
): Promise<State> {
  const keyspace = new Keyspace();
  let origin = 0;
  if (snapshot !== null) {
    const reader = await SnapshotReader.open(fs, joinPath(folder, snapshotName(snapshot)));
    const restorer = new KeyspaceRestorer();
    try {
      for (let block = await reader.read(); block !== null; block = await reader.read()) restorer.push(block);
    } finally {
      await reader.close();
    }
    const state = restorer.finish();
    origin = state.origin ?? 0;
    keyspace.restore(state);
  }
  for (const entry of entries) {
    if (entry.index > index) break;
    if (entry.kind !== EntryKind.command) continue;
    if (keyspace.apply(entry.index, entry.term, entry.data).type === 'failed') requireDecodable(entry);
  }
  return { keyspace, origin };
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

export async function writeSnapshot(
  fs: FileSystem,
  folder: string,
  identity: SnapshotIdentity,
  { keyspace, origin }: State,
): Promise<void> {
  const index = identity.lastIncludedIndex;
  const writer = await (await SnapshotStore.open({ fs, folder })).begin(identity);
  const view = keyspace.view();
  // Every member descends from this snapshot, so a state without a checksum can begin one here. [L12]
  const state = { ...view, origin, revision: index, lastApplied: index, checksum: view.checksum ?? 0 };
  try {
    for (const block of dumpKeyspace(state)) await writer.write(block);
    await writer.finish();
  } catch (error) {
    await writer.abort().catch(() => {});
    throw error;
  } finally {
    view.records.release();
  }
}
