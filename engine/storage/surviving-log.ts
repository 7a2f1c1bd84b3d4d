// Reads what remains of a stopped node's log, by the rules of a start but without writing. [W15]
import { configurationCodec } from '../protocol/operations/configuration-codec.ts';
import { type Configuration, type Entry, EntryKind, type NodeId } from '../raft/types.ts';
import { type FileSystem, joinPath } from './files/file-system.ts';
import { readLegacyEntries } from './log/legacy-log.ts';
import { findMemoryLoss } from './log/memory-mark.ts';
import { recoverLog } from './log/recovery.ts';
import { readMarker } from './number-marker.ts';
import {
  compareNewestFirst,
  isSnapshotName,
  pointOfName,
  type SnapshotIdentity,
  snapshotName,
} from './snapshots/snapshot-format.ts';
import { inspectSnapshot } from './snapshots/snapshot-inspect.ts';
import type { RecoveryVerdict } from './types.ts';

type Damage = Pick<RecoveryVerdict, 'kind' | 'file' | 'message'>;

export interface SurvivingLog {
  folder: string;
  /** The newest intact snapshot. */
  snapshot: SnapshotIdentity | null;
  /** The last entry of a newer snapshot that is damaged. */
  lostSnapshot: { index: number; term: number } | null;
  /** The entries after the snapshot, up to the end of the log or the first damage. */
  entries: readonly Entry[];
  /** The newest configuration; null if neither the log nor the snapshot has one. */
  configuration: Configuration | null;
  currentTerm: number;
  /** Entries up to this index are certainly committed. Later ones may be. */
  committedIndex: number;
  lastIndex: number;
  lastTerm: number;
  /** The highest index that the node may have stored. It exceeds `lastIndex` if damage destroyed entries. */
  highestIndex: number;
  /** The leader against which the node is fenced, or 0. [L12] */
  divergedFrom: NodeId;
  damage: Damage[];
}

/** Rejects with a FileSystemError, or with a LogStoreError if the log has a newer format. */
export async function readSurvivingLog(fs: FileSystem, folder: string): Promise<SurvivingLog> {
  const names = await fs.readdir(folder);
  const { snapshot, lost, damage } = await findSnapshot(fs, folder, names);
  const point = { index: snapshot?.lastIncludedIndex ?? 0, term: snapshot?.lastIncludedTerm ?? 0 };
  const found = await recoverLog(fs, folder, point, lost);
  const { replay, verdicts, lastDurableIndexKnown, lostSegment } = found;
  const { lastIndex, hardState } = replay;
  const entries = readLegacyEntries(found, replay);
  const hasLostMemory = (await findMemoryLoss(fs, folder, lostSegment)) !== null;
  damage.push(...verdicts.map(describeVerdict));
  // A start ends the log at the damage, and afterwards only the refetch index records the loss. [E11]
  if (replay.refetchIndex > lastIndex) {
    const message = `an earlier start found the log damaged, and the entries after ${lastIndex} have not been repaired`;
    damage.push({ kind: 'corruption', file: '', message });
  }
  if (hasLostMemory) {
    const message =
      'the node lost log files and has not caught up, so an unknown number of entries is missing';
    damage.push({ kind: 'memoryLost', file: '', message });
  }
  // Lost entries may have replaced surviving ones [C7], but no leader can have replaced an entry of the newest term.
  const hinted = entries[Math.min(hardState.commitIndex, lastIndex) - point.index - 1];
  const isIntact = !hasLostMemory && lastDurableIndexKnown <= lastIndex;
  const isTrusted = hinted !== undefined && (isIntact || hinted.term === hardState.currentTerm);
  const lastTerm = entries.at(-1)?.term ?? point.term;
  return {
    folder,
    snapshot,
    lostSnapshot: lost,
    entries,
    configuration: newestConfiguration(snapshot, entries),
    currentTerm: Math.max(hardState.currentTerm, lastTerm),
    committedIndex: isTrusted ? hinted.index : point.index,
    lastIndex,
    lastTerm,
    highestIndex: Math.max(
      lastIndex,
      lastDurableIndexKnown,
      hardState.commitIndex,
      readMarker(names, 'lost-through'),
    ),
    divergedFrom: readMarker(names, 'diverged-from'),
    damage,
  };
}

/** A verdict about a torn write describes the truncation that a start would perform. */
function describeVerdict({ kind, file, message }: RecoveryVerdict): Damage {
  const torn = `${file} ends in a torn write, which is ignored; this is normal after a crash`;
  return { kind, file, message: kind === 'tornTail' ? torn : message };
}

/** `lost` is the last entry of the newest damaged snapshot. */
async function findSnapshot(
  fs: FileSystem,
  folder: string,
  names: readonly string[],
): Promise<{
  snapshot: SnapshotIdentity | null;
  lost: { index: number; term: number } | null;
  damage: Damage[];
}> {
  const damage: Damage[] = [];
  let lost: { index: number; term: number } | null = null;
  for (const file of names.toSorted(compareNewestFirst)) {
    const name = file.replace(/\.bad$/, '');
    if (!isSnapshotName(name)) continue;
    if (name === file) {
      const { identity, problem } = await inspectSnapshot(fs, joinPath(folder, name));
      if (problem === null && identity !== null && snapshotName(identity) === name)
        return { snapshot: identity, lost, damage };
    }
    lost ??= pointOfName(name);
    damage.push({ kind: 'snapshotCorrupt', file, message: `${file} is corrupt and is ignored` });
  }
  return { snapshot: null, lost, damage };
}

export function newestConfiguration(
  snapshot: SnapshotIdentity | null,
  entries: readonly Entry[],
): Configuration | null {
  const change = entries.findLast(({ kind }) => kind === EntryKind.configuration);
  return (change && configurationCodec.decode(change.data)) ?? snapshot?.configuration ?? null;
}
