// Writes the data directory of a recovered one-node cluster: node.json, one snapshot and an empty log after it. [W15]
import { randomBytes } from 'node:crypto';
import { type FileSystem, joinPath } from '../../storage/files/file-system.ts';
import { LOG_ID_BYTES } from '../../storage/log/segment-format.ts';
import {
  type RecoveredState,
  recoveredConfiguration,
  writeRecoveredLog,
} from '../../storage/repair/recovered-log.ts';
import { drawRecoveredIdentity } from './cluster-origin.ts';
import { writeNodeOwner } from './node-owner.ts';
import { readSurvivor } from './survivor.ts';

export interface RecoveredNode extends RecoveredState {
  /** See NodeOwner. */
  clockAheadMs: number;
}

/** Writes into an empty directory, and reads the result back. Resolves to the new cluster ID when all of it is durable. */
export async function writeRecoveredNode(
  fs: FileSystem,
  folder: string,
  node: RecoveredNode,
): Promise<string> {
  const { nodeId, index, clockAheadMs } = node;
  const { clusterId, origin } = drawRecoveredIdentity();
  // Written first: a node starts on this directory only with the cluster ID, which is reported last.
  writeNodeOwner(folder, {
    clusterId,
    nodeId,
    origin,
    met: [],
    founders: [nodeId],
    members: recoveredConfiguration(nodeId),
    promiseMs: 0,
    clockAheadMs,
  });
  // This empty marker identifies the cluster if node.json is ever lost.
  await (await fs.open(joinPath(folder, clusterId), 'create')).close();
  await writeRecoveredLog(fs, folder, node, { origin, logId: randomBytes(LOG_ID_BYTES) });
  const written = await readSurvivor(fs, folder);
  if (written.damage.length > 0 || written.committedIndex !== index || written.owner?.origin !== origin)
    throw new Error('the new files are corrupt when read back');
  return clusterId;
}
