// Gives every node of a stopped cluster the most complete log that remains, and accepts the loss of all other entries.
// Repairing each log separately would let a majority of short logs outvote the longest one.
import type { RepairedLogs } from '../../protocol/control/control.ts';
import type { Clock } from '../platform/clock.ts';
import { type FileSystem, joinPath } from './files/file-system.ts';
import { truncateLog } from './log/log-repair.ts';
import { forgetLoss, markLoss } from './log/memory-mark.ts';
import { mostCompleteSurvivor, readSurvivingLog, type SurvivingLog } from './surviving-log.ts';

interface Directory {
  fs: FileSystem;
  folder: string;
}

/** The files of the log and its snapshots. None of them identifies a node. */
const LOG_FILES = /^(segment-|snapshot-|legacy-log-|newest-segments$|closing-mark$|term-and-vote$)/;
/** A node creates later segments in the size of its settings. */
const SEGMENT_BYTES = 16 * 1024;
const COPY_BYTES = 1024 * 1024;

/** `directories` must include every member. An interrupted repair can be repeated. */
export async function repairClusterLogs(
  directories: readonly Directory[],
  clock: Clock,
): Promise<RepairedLogs> {
  const logs: (SurvivingLog & Directory)[] = [];
  for (const { fs, folder } of directories) {
    await fs.mkdir(folder);
    logs.push({ ...(await readSurvivingLog(fs, folder)), fs });
  }
  const source = mostCompleteSurvivor(logs);
  if (source === undefined) throw new Error('no data directory was specified');
  const { fs, folder, snapshot, lostSnapshot, lastIndex } = source;
  await truncateLog({
    fs,
    folder,
    clock,
    snapshot: { index: snapshot?.lastIncludedIndex ?? 0, term: snapshot?.lastIncludedTerm ?? 0 },
    lostSnapshot,
    loseAcknowledged: true,
    // The copies replace the votes of the other nodes, so no earlier term may have another election.
    term: Math.max(...logs.map(({ currentTerm }) => currentTerm)) + 1,
    segmentBytes: SEGMENT_BYTES,
  });
  // A start would wait for the entries of a damaged snapshot. [W8]
  for (const { kind, file } of source.damage)
    if (kind === 'snapshotCorrupt') await fs.unlink(joinPath(folder, file));
  await fs.syncFolder(folder);
  await forgetLoss(fs, folder);
  for (const target of logs) if (target !== source) await replaceLog(source, target);
  return { folder, lastIndex, highestIndex: Math.max(...logs.map(({ highestIndex }) => highestIndex)) };
}

/** The target is marked as having lost its data until the copy is complete. [E14] */
async function replaceLog(source: Directory, target: Directory): Promise<void> {
  const { fs, folder } = target;
  await markLoss(fs, folder);
  for (const name of await logFiles(target)) await fs.unlink(joinPath(folder, name));
  for (const name of await logFiles(source)) await copyFile(source, target, name);
  await fs.syncFolder(folder);
  await forgetLoss(fs, folder);
}

async function logFiles({ fs, folder }: Directory): Promise<string[]> {
  return (await fs.readdir(folder)).filter((name) => LOG_FILES.test(name));
}

async function copyFile(source: Directory, target: Directory, name: string): Promise<void> {
  const from = await source.fs.open(joinPath(source.folder, name), 'read');
  const to = await target.fs.open(joinPath(target.folder, name), 'create');
  try {
    const buffer = new Uint8Array(COPY_BYTES);
    for (let position = 0, length = COPY_BYTES; length === COPY_BYTES; position += length) {
      length = await from.read(buffer, position);
      await to.write(buffer.subarray(0, length), position);
    }
    await to.sync();
  } finally {
    await Promise.all([from.close(), to.close()]);
  }
}
