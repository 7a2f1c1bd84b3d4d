// Merges the logs of stopped nodes, without writing. Among the logs of one history, it starts from the most up-to-date [E5],
// and fills its holes with entries that are committed, or that the Log Matching Property places in it.
import type { DiscardedHistory, HistoryConflict, RepairedLogs } from '../../protocol/control/control.ts';
import type { Entry } from '../../raft/types.ts';
import { newestConfiguration, type SurvivingLog } from '../surviving-log.ts';
import { chooseHistory } from './choose-history.ts';
import { findForkedTails } from './forked-tails.ts';
import { type Evidence, type NodeLog, readEvidence } from './log-evidence.ts';
import { firstConflict } from './log-history.ts';
import type { Fragment, Position } from './salvage-log.ts';

type Range = NonNullable<RepairedLogs['lost']>;

export interface MergedLog<Log> extends Pick<RepairedLogs, 'lost' | 'discarded'> {
  /** Has the directory and the snapshot of one of the merged logs. */
  merged: Log;
}

/** `logs` must not be empty. Throws if a snapshot, or an entry that another log has compacted, cannot be interpreted. */
export async function mergeLogs<Log extends NodeLog>(
  logs: readonly Log[],
): Promise<MergedLog<Log> | HistoryConflict> {
  const compactedIndex = Math.max(...logs.map(({ snapshot }) => snapshot?.lastIncludedIndex ?? 0));
  const nodes: Evidence<Log>[] = [];
  for (const log of logs) nodes.push(await readEvidence(log, compactedIndex));
  const chosen = chooseHistory(nodes);
  if ('choices' in chosen) return chosen;
  const { kept } = chosen;
  const newest = mostUpToDate(kept);
  const fragments = kept.flatMap((node) => [...new Set([node.prefix, ...node.fragments])]);
  const proved = fillHoles(newest, fragments);
  const byIndex = new Map(proved.map((each) => [each.index, each]));
  const [base] = kept
    .map(({ log, prefix }) => {
      const isUsable =
        log.snapshot !== null &&
        byIndex.get(log.snapshot.lastIncludedIndex)?.term === log.snapshot.lastIncludedTerm;
      const ownIndex = Math.min(prefix.lastIndex, firstConflict(prefix.positions, proved) - 1);
      return { log: extend(isUsable ? log : { ...log, snapshot: null }, byIndex), ownIndex };
    })
    .sort((a, b) => b.log.lastIndex - a.log.lastIndex || b.ownIndex - a.ownIndex);
  if (base === undefined) throw new Error('no data directory was specified');
  const all = nodes.flatMap((node) => node.fragments);
  const committed = fragments.filter((each) => !hasDiverged(each, proved)).map((each) => each.committedIndex);
  const merged = {
    ...base.log,
    committedIndex: Math.min(base.log.lastIndex, Math.max(0, ...committed)),
    currentTerm: Math.max(...logs.map((log) => log.currentTerm), newest.at(-1)?.term ?? 0),
    highestIndex: Math.max(...logs.map((log) => log.highestIndex), ...all.map((each) => each.lastIndex)),
  };
  // A leader of a later term replaces uncommitted entries as a matter of course. Any others belong to another history.
  const tails = chosen.tails.filter(({ term }) => term >= (proved.at(-1)?.term ?? 0));
  const untrimmed = nodes.filter(({ log }) => kept.some((node) => node.log === log));
  const forked = findForkedTails(untrimmed, proved);
  const discarded = joinByFolder([...chosen.discarded, ...tails.map(({ range }) => range), ...forked]);
  const missing = missingRanges(
    kept.flatMap((node) => node.fragments),
    proved,
    merged.lastIndex,
  );
  return { merged, lost: enclosingRange([...missing, ...discarded]), discarded };
}

/** Returns one enclosing range for each directory. */
function joinByFolder(ranges: readonly DiscardedHistory[]): DiscardedHistory[] {
  const byFolder = new Map<string, DiscardedHistory>();
  for (const range of ranges) {
    const known = byFolder.get(range.folder) ?? range;
    byFolder.set(range.folder, { ...range, ...enclosingRange([known, range]) });
  }
  return [...byFolder.values()];
}

/** An entry that one node has truncated counts only if it was committed, or if a surviving entry follows it. */
function mostUpToDate(nodes: readonly Evidence[]): Position[] {
  const superseded = new Set(
    nodes.flatMap((node) => node.superseded.map(({ index, term }) => `${index}/${term}`)),
  );
  const candidates = nodes
    .flatMap((node) => node.fragments)
    .map(({ positions, committedIndex }) => {
      const last = positions.findLastIndex(
        ({ index, term }) => index <= committedIndex || !superseded.has(`${index}/${term}`),
      );
      return { index: 0, term: 0, ...positions[last], positions: positions.slice(0, last + 1) };
    });
  return candidates.sort((a, b) => b.term - a.term || b.index - a.index)[0]?.positions ?? [];
}

/** Repeats until nothing changes, because each filler can prove the entries of another. */
function fillHoles(start: Position[], fragments: readonly Fragment[]): Position[] {
  const byIndex = new Map(start.map((each) => [each.index, each]));
  let proved = start;
  for (let size = -1; size !== byIndex.size; ) {
    size = byIndex.size;
    for (const { positions, committedIndex } of fragments) {
      // One leader wrote all entries of a term, so a log that has one of them also has the earlier ones.
      const termEnds = new Map(proved.map(({ index, term }) => [term, index]));
      const match = positions.findLast(({ index, term }) => index <= (termEnds.get(term) ?? 0));
      const limit = Math.max(committedIndex, match?.index ?? 0);
      if (firstConflict(positions, proved) <= limit) continue;
      for (const each of positions)
        if (each.index <= limit && ('data' in each || !byIndex.has(each.index)))
          byIndex.set(each.index, each);
      proved = [...byIndex.values()].sort((a, b) => a.index - b.index);
    }
  }
  return proved;
}

function hasDiverged({ positions, committedIndex }: Fragment, log: readonly Position[]): boolean {
  return firstConflict(positions, log) <= committedIndex;
}

/** Continues the log's snapshot up to the first hole. */
function extend<Log extends SurvivingLog>(log: Log, proved: ReadonlyMap<number, Position>): Log {
  const { lastIncludedIndex = 0, lastIncludedTerm = 0 } = log.snapshot ?? {};
  const entries: Entry[] = [];
  for (
    let next = proved.get(lastIncludedIndex + 1);
    next && 'data' in next;
    next = proved.get(next.index + 1)
  )
    entries.push(next);
  return {
    ...log,
    entries,
    configuration: newestConfiguration(log.snapshot, entries),
    lastIndex: lastIncludedIndex + entries.length,
    lastTerm: entries.at(-1)?.term ?? lastIncludedTerm,
  };
}

function missingRanges(
  fragments: readonly Fragment[],
  proved: readonly Position[],
  keptIndex: number,
): Range[] {
  return fragments.flatMap(({ positions, committedIndex, lastIndex }) => {
    const conflict = firstConflict(positions, proved);
    const from = Math.min(conflict, keptIndex + 1);
    // Any leader would replace uncommitted entries that conflict with its log.
    const to = conflict <= committedIndex ? lastIndex : Math.min(lastIndex, conflict - 1);
    return from > to ? [] : { from, to };
  });
}

/** Returns the smallest range that contains all `ranges`, or null if there are none. */
export function enclosingRange(ranges: readonly Range[]): Range | null {
  if (ranges.length === 0) return null;
  return { from: Math.min(...ranges.map(({ from }) => from)), to: Math.max(...ranges.map(({ to }) => to)) };
}
