// Merges the logs of stopped nodes, without writing. Starts from the most up-to-date log [E5], and fills its holes with
// entries that are committed, or that the Log Matching Property places in it.
import type { RepairedLogs } from '../../protocol/control/control.ts';
import { asLegacyProposal } from '../../protocol/operations/command-codec.ts';
import type { Entry } from '../../raft/types.ts';
import type { FileSystem } from '../files/file-system.ts';
import { sameBytes } from '../log/segment-format.ts';
import { newestConfiguration, type SurvivingLog } from '../surviving-log.ts';
import { type Fragment, type Position, salvageLog } from './salvage-log.ts';

interface Evidence<Log> {
  log: Log;
  /** What a start would read. In a damaged log, its uncommitted entries may have been superseded. */
  prefix: Fragment;
  fragments: Fragment[];
  superseded: Position[];
}

/** `merged` has the directory and the snapshot of one of `logs`, which must not be empty. */
export async function mergeLogs<Log extends SurvivingLog & { fs: FileSystem }>(
  logs: readonly Log[],
): Promise<{ merged: Log; lost: RepairedLogs['lost'] }> {
  const nodes: Evidence<Log>[] = [];
  for (const log of logs) nodes.push(await readEvidence(log));
  const trusted = nodes.filter((node) => !isOutvoted(node, nodes));
  const newest = mostUpToDate(trusted.length > 0 ? trusted : nodes);
  const fillers = nodes.filter(({ prefix }) => !hasDiverged(prefix, newest));
  const fragments = fillers.flatMap((node) => [...new Set([node.prefix, ...node.fragments])]);
  const proved = fillHoles(newest, fragments);
  const byIndex = new Map(proved.map((each) => [each.index, each]));
  const [base] = nodes
    .map(({ log, prefix }) => {
      const isUsable =
        log.snapshot !== null &&
        byIndex.get(log.snapshot.lastIncludedIndex)?.term === log.snapshot.lastIncludedTerm &&
        fragments.includes(prefix);
      const ownIndex = Math.min(log.lastIndex, firstConflict(prefix.positions, proved) - 1);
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
  return { merged, lost: lostRange(all, proved, merged.lastIndex) };
}

async function readEvidence<Log extends SurvivingLog & { fs: FileSystem }>(log: Log): Promise<Evidence<Log>> {
  const { snapshot, lostSnapshot, committedIndex, lastIndex, highestIndex } = log;
  const start =
    snapshot === null ? [] : [{ index: snapshot.lastIncludedIndex, term: snapshot.lastIncludedTerm }];
  const prefix = { positions: [...start, ...log.entries], committedIndex, lastIndex };
  if (highestIndex === lastIndex) return { log, prefix, fragments: [prefix], superseded: [] };
  const { fragments, superseded } = await salvageLog(log.fs, log.folder);
  for (const point of lostSnapshot === null ? start : [...start, lostSnapshot])
    fragments.push({ positions: [point], committedIndex: point.index, lastIndex: point.index });
  // A start counts one extra entry as missing when it cannot rule out a truncation.
  if (highestIndex > lastIndex + 1 && fragments.every((each) => each.lastIndex < highestIndex))
    fragments.push({ positions: [], committedIndex: 0, lastIndex: highestIndex });
  return { log, prefix, fragments, superseded };
}

/** Returns true if a majority has committed entries that contradict the node's committed entries. */
function isOutvoted<Log>({ prefix }: Evidence<Log>, nodes: readonly Evidence<Log>[]): boolean {
  const own = prefix.positions.filter(({ index }) => index <= prefix.committedIndex);
  return (
    nodes.filter(({ fragments }) => fragments.some((each) => hasDiverged(each, own))).length >
    nodes.length / 2
  );
}

/** An entry that one node has truncated counts only if it was committed, or if a surviving entry follows it. */
function mostUpToDate<Log>(nodes: readonly Evidence<Log>[]): Position[] {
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

/** Returns the index of the first position that cannot be part of `log`, or Infinity. */
function firstConflict(positions: readonly Position[], log: readonly Position[]): number {
  let at = 0;
  for (const own of positions) {
    while ((log[at]?.index ?? Infinity) < own.index) at++;
    const next = log[at];
    if (own.term < (log[at - 1]?.term ?? 0) || own.term > (next?.term ?? Infinity)) return own.index;
    if (next?.index === own.index && (next.term !== own.term || !hasSameData(own, next))) return own.index;
  }
  return Infinity;
}

/** After a lying fsync, two leaders can have used the same term. */
function hasSameData(a: Position, b: Position): boolean {
  if (!('data' in a && 'data' in b) || sameBytes(a.data, b.data)) return true;
  return sameBytes(asLegacyProposal(a.data) ?? a.data, asLegacyProposal(b.data) ?? b.data);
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

function lostRange(
  fragments: readonly Fragment[],
  proved: readonly Position[],
  keptIndex: number,
): RepairedLogs['lost'] {
  const lost = { from: Infinity, to: 0 };
  for (const { positions, committedIndex, lastIndex } of fragments) {
    const conflict = firstConflict(positions, proved);
    const from = Math.min(conflict, keptIndex + 1);
    // Any leader would replace uncommitted entries that conflict with its log.
    const to = conflict <= committedIndex ? lastIndex : Math.min(lastIndex, conflict - 1);
    if (from > to) continue;
    lost.from = Math.min(lost.from, from);
    lost.to = Math.max(lost.to, to);
  }
  return lost.to === 0 ? null : lost;
}
