// Writes the log of a recovered one-node cluster: one snapshot and an empty log after it. [W15]
import type { Keyspace } from '../../kv/keyspace.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import type { FileSystem } from '../files/file-system.ts';
import { writeSnapshot } from './rebuild-state.ts';
import { writeLog } from './write-log.ts';

export interface RecoveredState {
  nodeId: NodeId;
  keyspace: Keyspace;
  /** The index of the snapshot, which is also the revision of the store. Keys keep their own revisions. */
  index: number;
  term: number;
}

/** Lists no former members, so their IDs can be used again: no configuration of this cluster gave them a vote. [M9] */
export function recoveredConfiguration(nodeId: NodeId): Configuration {
  return { voters: [nodeId], votersOutgoing: [], learners: [] };
}

export async function writeRecoveredLog(
  fs: FileSystem,
  folder: string,
  { nodeId, keyspace, index, term }: RecoveredState,
  { origin, logId }: { origin: number; logId: Uint8Array },
): Promise<void> {
  const configuration = recoveredConfiguration(nodeId);
  const snapshot = { lastIncludedIndex: index, lastIncludedTerm: term, configuration };
  await writeSnapshot(fs, folder, snapshot, { keyspace, origin });
  await writeLog(fs, folder, logId, { snapshot, entries: [], currentTerm: term, committedIndex: index });
  await fs.syncFolder(folder);
}
