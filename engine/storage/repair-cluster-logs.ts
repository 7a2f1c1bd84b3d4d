// Gives every node of a stopped cluster the most complete log that remains, and accepts the loss of all other entries.
// Repairing each log separately would let a majority of short logs outvote the longest one.

import type { Clock } from '../platform/clock.ts';
import type { RepairedLogs } from '../protocol/control/control.ts';
import { encodeConfiguration } from '../protocol/operations/configuration-codec.ts';
import { members } from '../raft/quorum.ts';
import { type Configuration, type Entry, EntryKind } from '../raft/types.ts';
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
/** Limits the memory and time that a repair needs. */
const NOOPS_MAX = 500_000;

/**
 * `directories` must include every member. `current` lists them as voters, or is null if the members never changed.
 * An interrupted repair can be repeated.
 */
export async function repairClusterLogs(
  directories: readonly Directory[],
  clock: Clock,
  current: Configuration | null,
): Promise<RepairedLogs> {
  const logs: (SurvivingLog & Directory)[] = [];
  for (const { fs, folder } of directories) {
    await fs.mkdir(folder);
    logs.push({ ...(await readSurvivingLog(fs, folder)), fs });
  }
  const source = mostCompleteSurvivor(logs);
  if (source === undefined) throw new Error('no data directory was specified');
  const { fs, folder, snapshot, lostSnapshot, lastIndex } = source;
  const highestIndex = Math.max(...logs.map((log) => log.highestIndex));
  // The copies replace the votes of the other nodes, so no earlier term may have another election.
  const term = Math.max(...logs.map(({ currentTerm }) => currentTerm)) + 1;
  await truncateLog({
    fs,
    folder,
    clock,
    snapshot: { index: snapshot?.lastIncludedIndex ?? 0, term: snapshot?.lastIncludedTerm ?? 0 },
    lostSnapshot,
    loseAcknowledged: true,
    term,
    entries: replacements(source, highestIndex, current).map(({ kind, data }, offset) => ({
      index: lastIndex + 1 + offset,
      term,
      kind,
      data,
    })),
    segmentBytes: SEGMENT_BYTES,
  });
  // A start would wait for the entries of a damaged snapshot. [W8]
  for (const { kind, file } of source.damage)
    if (kind === 'snapshotCorrupt') await fs.unlink(joinPath(folder, file));
  await fs.syncFolder(folder);
  await forgetLoss(fs, folder);
  for (const target of logs) if (target !== source) await replaceLog(source, target);
  return { folder, lastIndex, highestIndex };
}

/** Returns a no-op for each lost entry, so that no revision is reused, and the current members if the log has others. */
function replacements(
  { lastIndex, configuration }: SurvivingLog,
  highestIndex: number,
  current: Configuration | null,
): Pick<Entry, 'kind' | 'data'>[] {
  const noop = { kind: EntryKind.noop, data: new Uint8Array(0) };
  const noops = Array.from({ length: Math.min(highestIndex - lastIndex, NOOPS_MAX) }, () => noop);
  if (current === null) return noops;
  const logged = configuration === null ? [] : members(configuration);
  const voters = current.voters.filter((id) => logged.includes(id) || !configuration?.former?.includes(id));
  if (voters.length === logged.length && voters.every((id) => logged.includes(id))) return noops;
  return [...noops, { kind: EntryKind.configuration, data: encodeConfiguration({ ...current, voters }) }];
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
