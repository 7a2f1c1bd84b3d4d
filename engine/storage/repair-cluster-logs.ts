// Gives every node of a stopped cluster the merge of their logs, and accepts the loss of all other entries.
// Repairing each log separately would let a majority of short logs outvote the longest one.

import type { Clock } from '../platform/clock.ts';
import type { HistoryConflict, RepairedLogs } from '../protocol/control/control.ts';
import { encodeConfiguration } from '../protocol/operations/configuration-codec.ts';
import { members } from '../raft/quorum.ts';
import { type Configuration, EntryKind } from '../raft/types.ts';
import { createSynced, type FileSystem, joinPath } from './files/file-system.ts';
import { forgetLoss, markLoss } from './log/memory-mark.ts';
import { LOG_ID_BYTES } from './log/segment-format.ts';
import type { NodeLog } from './repair/log-evidence.ts';
import { enclosingRange, type MergedLog, mergeLogs } from './repair/merge-logs.ts';
import { replayLog, writeSnapshot } from './repair/rebuild-state.ts';
import { type LogContent, publishFile, writeLog } from './repair/write-log.ts';
import { snapshotName } from './snapshots/snapshot-format.ts';
import { readSurvivingLog, type SurvivingLog } from './surviving-log.ts';

interface Directory {
  fs: FileSystem;
  folder: string;
}

/** The files of the log and its snapshots. None of them identifies a node. */
const LOG_FILES = /^(segment-|snapshot-|legacy-log-|diverged-from-|closing-mark$|term-and-vote$)/;
const COPY_BYTES = 1024 * 1024;
/** An empty file that keeps the lost range until the repair is complete, so that a repeated repair still reports it. */
const LOSS_MARKER = /^repair-lost-(\d+)-(\d+)$/;

/**
 * `directories` must include every member. `current` lists them as voters in the same order, or is null if they are still
 * the founders, n1 and up. An interrupted repair can be repeated.
 */
export async function repairClusterLogs(
  directories: readonly Directory[],
  clock: Pick<Clock, 'random'>,
  current: Configuration | null,
): Promise<RepairedLogs | HistoryConflict> {
  const founders = current?.voters ?? directories.map((_, at) => at + 1);
  const logs: NodeLog[] = [];
  for (const [at, { fs, folder }] of directories.entries()) {
    await fs.mkdir(folder);
    logs.push({
      ...(await readSurvivingLog(fs, folder)),
      fs,
      owner: { nodeId: founders[at] ?? 0, founders },
    });
  }
  const result = await mergeLogs(logs);
  return 'choices' in result ? result : replaceLogs(logs, result, clock, current);
}

/** Writes `merged`, which has the directory of one of `directories`, to all of them. */
export async function replaceLogs(
  directories: readonly Directory[],
  { merged, lost: found, discarded }: MergedLog<SurvivingLog & Directory>,
  clock: Pick<Clock, 'random'>,
  current: Configuration | null,
): Promise<RepairedLogs> {
  const { fs, folder, lastIndex, highestIndex } = merged;
  const markers = await findLossMarkers(directories);
  const lost = enclosingRange(found === null ? markers : [found, ...markers]);
  // The new logs replace all votes, so no earlier term may have another election.
  const term = merged.currentTerm + 1;
  const changed = changedMembers(merged.configuration, current);
  let content: LogContent = { ...merged, currentTerm: term };
  if (lost !== null) {
    const state = await replayLog(fs, merged, lastIndex);
    if (markers.length === 0) await createSynced(fs, joinPath(folder, `repair-lost-${lost.from}-${lost.to}`));
    await fs.syncFolder(folder);
    const founders = { voters: directories.map((_, at) => at + 1), votersOutgoing: [], learners: [] };
    const configuration = changed ?? merged.configuration ?? founders;
    // With a snapshot above every old index, no revision is reused and old watch positions fail with COMPACTED.
    const snapshot = { lastIncludedIndex: highestIndex + 1, lastIncludedTerm: term, configuration };
    await writeSnapshot(fs, folder, snapshot, state);
    content = { snapshot, entries: [], currentTerm: term, committedIndex: highestIndex + 1 };
  } else if (changed !== null) {
    const data = encodeConfiguration(changed);
    content.entries = [
      ...merged.entries,
      { index: lastIndex + 1, term, kind: EntryKind.configuration, data },
    ];
  }
  // The first directory has the whole result before any other is changed.
  for (const target of [merged, ...directories.filter((each) => each.folder !== folder)]) {
    const logId = Uint8Array.from({ length: LOG_ID_BYTES }, () => clock.random() * 256);
    await replaceLog(merged, target, logId, content);
  }
  for (const marker of await findLossMarkers(directories)) {
    await marker.fs.unlink(joinPath(marker.folder, marker.name));
    await marker.fs.syncFolder(marker.folder);
  }
  return { folder, lastIndex, highestIndex, lost, discarded };
}

type LossMarker = Directory & { name: string; from: number; to: number };

async function findLossMarkers(directories: readonly Directory[]): Promise<LossMarker[]> {
  const markers: LossMarker[] = [];
  for (const { fs, folder } of directories) {
    for (const name of await fs.readdir(folder)) {
      const match = LOSS_MARKER.exec(name);
      if (match !== null) markers.push({ fs, folder, name, from: Number(match[1]), to: Number(match[2]) });
    }
  }
  return markers;
}

/** Returns the current members if the log has others. */
function changedMembers(
  configuration: Configuration | null,
  current: Configuration | null,
): Configuration | null {
  if (current === null) return null;
  const logged = configuration === null ? [] : members(configuration);
  const voters = current.voters.filter((id) => logged.includes(id) || !configuration?.former?.includes(id));
  if (voters.length === logged.length && voters.every((id) => logged.includes(id))) return null;
  return { ...current, voters };
}

/** The target is marked as having lost its data until it has only the new files. [E14] */
async function replaceLog(
  source: Directory,
  target: Directory,
  logId: Uint8Array,
  content: LogContent,
): Promise<void> {
  const { fs, folder } = target;
  const snapshot = content.snapshot && snapshotName(content.snapshot);
  // The source is not marked, because a repeated repair would then distrust its commit index.
  if (target !== source) {
    await markLoss(fs, folder);
    if (snapshot !== null)
      await publishFile(fs, folder, snapshot, (path) => copyFile(source, snapshot, fs, path));
  }
  const segment = await writeLog(fs, folder, logId, content);
  for (const name of await fs.readdir(folder))
    if (LOG_FILES.test(name) && name !== segment && name !== snapshot)
      await fs.unlink(joinPath(folder, name));
  await fs.syncFolder(folder);
  await forgetLoss(fs, folder);
}

async function copyFile(source: Directory, name: string, fs: FileSystem, path: string): Promise<void> {
  const from = await source.fs.open(joinPath(source.folder, name), 'read');
  const to = await fs.open(path, 'create');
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
