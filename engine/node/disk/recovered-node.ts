// Writes the data directory of a recovered one-node cluster: node.json, one snapshot and an empty log after it. [W15]
import { randomBytes } from 'node:crypto';
import type { Keyspace } from '../../kv/keyspace.ts';
import { dumpKeyspace } from '../../kv/keyspace-dump.ts';
import type { NodeId } from '../../raft/types.ts';
import { type FileSystem, joinPath } from '../../storage/files/file-system.ts';
import { noteNewest } from '../../storage/log/newest-segments.ts';
import {
  BATCH_HEAD_BYTES,
  LOG_ID_BYTES,
  SEGMENT_HEADER_BYTES,
  segmentName,
  writeBatchHead,
  writeSegmentHeader,
} from '../../storage/log/segment-format.ts';
import { SnapshotStore } from '../../storage/snapshots/snapshot-store.ts';
import { drawRecoveredIdentity } from './cluster-origin.ts';
import { writeNodeOwner } from './node-owner.ts';
import { readSurvivor } from './survivor.ts';

/** The node creates later segments in the size of its settings. */
const SEGMENT_BYTES = 64 * 1024;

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
  const { nodeId, index, clockAheadMs } = node;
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
  await writeSnapshot(fs, folder, node, origin);
  await writeEmptyLog(fs, folder, node);
  await fs.syncFolder(folder);
  const written = await readSurvivor(fs, folder);
  if (written.damage.length > 0 || written.committedIndex !== index || written.owner?.origin !== origin)
    throw new Error('the new files are corrupt when read back');
  return clusterId;
}

async function writeSnapshot(
  fs: FileSystem,
  folder: string,
  { nodeId, keyspace, index, term }: RecoveredNode,
  origin: number,
): Promise<void> {
  const store = await SnapshotStore.open({ fs, folder });
  // No former members are listed, so their IDs can be used again: no configuration of this cluster gave them a vote. [M9]
  const configuration = { voters: [nodeId], votersOutgoing: [], learners: [] };
  const writer = await store.begin({ lastIncludedIndex: index, lastIncludedTerm: term, configuration });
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

/** Does not use the log store, which would wait for space on a full disk instead of failing. */
async function writeEmptyLog(fs: FileSystem, folder: string, { index, term }: RecoveredNode): Promise<void> {
  const logId = randomBytes(LOG_ID_BYTES);
  const bytes = new Uint8Array(SEGMENT_BYTES);
  writeSegmentHeader(bytes, {
    logId,
    sequence: 1,
    previousSequence: 0,
    previousEndBytes: 0,
    baseIndex: index,
    baseTerm: term,
    firstBatch: 1,
  });
  writeBatchHead(bytes, SEGMENT_HEADER_BYTES, {
    logId,
    segmentSequence: 1,
    batchSequence: 1,
    batchBytes: BATCH_HEAD_BYTES,
    lastIndexBefore: index,
    hardState: { currentTerm: term, votedFor: 0, commitIndex: index },
    refetchIndex: 0,
  });
  const segment = { name: segmentName(1), sizeBytes: SEGMENT_BYTES };
  const handle = await fs.open(joinPath(folder, segment.name), 'create');
  try {
    await handle.write(bytes, 0);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await noteNewest(fs, folder, { written: segment, next: segment });
}
