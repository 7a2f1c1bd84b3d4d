// Writes the data directory of a recovered one-node cluster: node.json, one snapshot and an empty log after it. [W15]
import { randomBytes } from 'node:crypto';
import type { Keyspace } from '../../kv/keyspace.ts';
import type { NodeId } from '../../raft/types.ts';
import { type FileSystem, joinPath } from '../../storage/files/file-system.ts';
import { LOG_ID_BYTES } from '../../storage/log/segment-format.ts';
import { writeSnapshot } from '../../storage/repair/rebuild-state.ts';
import { writeLog } from '../../storage/repair/write-log.ts';
import { drawRecoveredIdentity } from './cluster-origin.ts';
import { writeNodeOwner } from './node-owner.ts';
import { readSurvivor } from './survivor.ts';

export interface RecoveredNode {
  nodeId: NodeId;
  keyspace: Keyspace;
  /** The index of the snapshot, which is also the revision of the store. Keys keep their own revisions. */
  index: number;
  term: number;
  /** See NodeOwner. */
  clockAheadMs: number;
}

/** Writes into an empty directory, and reads the result back. Resolves to the new cluster ID when all of it is durable. */
export async function writeRecoveredNode(
  fs: FileSystem,
  folder: string,
  node: RecoveredNode,
): Promise<string> {
  const { nodeId, keyspace, index, term, clockAheadMs } = node;
  const { clusterId, origin } = drawRecoveredIdentity();
  // Written first: a node starts on this directory only with the cluster ID, which is reported last.
  writeNodeOwner(folder, {
    clusterId,
    nodeId,
    origin,
    met: [],
    founders: [nodeId],
    promiseMs: 0,
    clockAheadMs,
  });
  // This empty marker identifies the cluster if node.json is ever lost.
  await (await fs.open(joinPath(folder, clusterId), 'create')).close();
  // No former members are listed, so their IDs can be used again: no configuration of this cluster gave them a vote. [M9]
  const configuration = { voters: [nodeId], votersOutgoing: [], learners: [] };
  const snapshot = { lastIncludedIndex: index, lastIncludedTerm: term, configuration };
  await writeSnapshot(fs, folder, snapshot, { keyspace, origin });
  await writeLog(fs, folder, randomBytes(LOG_ID_BYTES), {
    snapshot,
    entries: [],
    currentTerm: term,
    committedIndex: index,
  });
  await fs.syncFolder(folder);
  const written = await readSurvivor(fs, folder);
  if (written.damage.length > 0 || written.committedIndex !== index || written.owner?.origin !== origin)
    throw new Error('the new files are corrupt when read back');
  return clusterId;
}
