// What the operator does to the directories of stopped nodes. The repairs are the code of `wal repair` and `recover`.
import type { Clock } from '../../../../engine/platform/clock.ts';
import type { Random } from '../../../../engine/platform/random.ts';
import { createMemoryFileSystem } from '../../../../engine/storage/files/memory-file-system.ts';
import { repairLog } from '../../../../engine/storage/log/log-repair.ts';
import { LOG_ID_BYTES } from '../../../../engine/storage/log/segment-format.ts';
import { acceptLoss } from '../../../../engine/storage/repair/accept-loss.ts';
import type { NodeLog } from '../../../../engine/storage/repair/log-evidence.ts';
import { replayLog } from '../../../../engine/storage/repair/rebuild-state.ts';
import {
  recoveredConfiguration,
  writeRecoveredLog,
} from '../../../../engine/storage/repair/recovered-log.ts';
import { readSurvivingLog } from '../../../../engine/storage/surviving-log.ts';
import type { SimulatedNode } from '../node.ts';
import { FOLDER } from '../node-settings.ts';

/** Exceeds the entries of a run. */
const REVISION_BUMP = 1_000_000;

/** Copies the directory, and returns a function that puts the copy back. */
export function copyDirectory(node: SimulatedNode): () => void {
  const { disk, peerIds } = node;
  const { members } = disk;
  const files = disk.files.afterKill();
  return () => {
    disk.files = files.afterKill();
    disk.members = members;
    node.peerIds = peerIds;
  };
}

/** Deletes all segments, as a job that removes old logs would. */
export async function deleteSegments({ disk }: SimulatedNode): Promise<void> {
  for (const path of disk.files.paths()) if (path.endsWith('.log')) await disk.files.unlink(path);
  await disk.files.syncFolder(FOLDER);
}

/** Runs `wal repair`, and accepts the loss that it reports. */
export async function repairDirectory(
  node: SimulatedNode,
  random: Random,
): Promise<'repaired' | 'refused' | 'not needed'> {
  const { disk, id: nodeId, isJoining, peerIds } = node;
  const clock = { now: () => 0, random: random.next, after: () => () => {} } as unknown as Clock;
  const options = { fs: disk.files, clock, segmentBytes: node.options.plan.limits.segmentBytes };
  const log = await readSurvivingLog(disk.files, FOLDER);
  const { lastIncludedIndex: index = 0, lastIncludedTerm: term = 0 } = log.snapshot ?? {};
  const found = { folder: FOLDER, snapshot: { index, term }, lostSnapshot: log.lostSnapshot };
  const { outcome } = await repairLog({ ...options, ...found, loseAcknowledged: false });
  if (outcome !== 'refused') return 'not needed';
  const recorded = {
    nodeId,
    founders: isJoining ? [] : peerIds,
    ...(disk.members && { members: disk.members }),
  };
  return (await acceptLoss(options, log, recorded)) ? 'repaired' : 'refused';
}

export type Directory = NodeLog & { nodeId: number };

/** Copies the directories of stopped nodes to one machine, and reads them as `recover` does. */
export async function collectDirectories(nodes: readonly SimulatedNode[]): Promise<Directory[]> {
  const fs = createMemoryFileSystem();
  const directories: Directory[] = [];
  for (const { id: nodeId, disk, options } of nodes) {
    const folder = `/n${nodeId}`;
    await fs.mkdir(folder);
    for (const path of disk.files.paths())
      fs.plant(path.replace(FOLDER, folder), disk.files.contentOf(path) as Uint8Array);
    const founders = Array.from({ length: options.plan.nodes }, (_, at) => at + 1);
    directories.push({ ...(await readSurvivingLog(fs, folder)), fs, nodeId, owner: { nodeId, founders } });
  }
  return directories;
}

/** Writes the result of `recover`, and returns a function that gives it to a retired node. */
export async function recoverDirectory(
  merged: Directory,
  nodeId: number,
  random: Random,
): Promise<(node: SimulatedNode) => void> {
  const { keyspace } = await replayLog(merged.fs, merged, merged.lastIndex);
  const files = createMemoryFileSystem();
  await files.mkdir(FOLDER);
  const state = {
    nodeId,
    keyspace,
    index: merged.highestIndex + REVISION_BUMP,
    term: merged.currentTerm + 1,
  };
  const logId = Uint8Array.from({ length: LOG_ID_BYTES }, () => random.below(256));
  await writeRecoveredLog(files, FOLDER, state, { origin: 0, logId });
  return (node) => {
    node.disk.files = files;
    node.disk.members = recoveredConfiguration(nodeId);
    node.peerIds = [nodeId];
    node.isJoining = false;
  };
}
