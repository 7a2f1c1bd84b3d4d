// Compares the histories of stopped nodes: by their entries, and by checksums and term spans where a snapshot has replaced
// the entries. [L12]
import { checksumInSpans } from '../../kv/command-checksums.ts';
import { asLegacyProposal } from '../../protocol/operations/command-codec.ts';
import type { FileSystem } from '../files/file-system.ts';
import { sameBytes } from '../log/segment-format.ts';
import type { SurvivingLog } from '../surviving-log.ts';
import { replayLog } from './rebuild-state.ts';
import type { Position } from './salvage-log.ts';

export interface History {
  /** The ends of the snapshot's term spans, the snapshot's last entry, and the entries after it. */
  positions: readonly Position[];
  snapshotIndex: number;
  /** Returns the checksum of the commands up to `index`, or null if the directory does not record it. */
  checksumAt(index: number): number | null;
}

/** `compactedIndex` is the highest snapshot index of the logs to compare. Above it, their entries are compared directly. */
export async function readHistory(
  log: SurvivingLog & { fs: FileSystem },
  compactedIndex: number,
): Promise<History> {
  const { checksums } = (await replayLog(log.fs, log, compactedIndex)).keyspace;
  const spans = checksums.termSpans;
  const { lastIncludedIndex: snapshotIndex = 0, lastIncludedTerm = 0 } = log.snapshot ?? {};
  const compacted = spans
    .flatMap(({ term, firstIndex, lastIndex }) => [firstIndex, lastIndex].map((index) => ({ index, term })))
    .filter(({ index, term }) => term > 0 && index < snapshotIndex);
  const snapshot = log.snapshot === null ? [] : [{ index: snapshotIndex, term: lastIncludedTerm }];
  return {
    positions: [...compacted, ...snapshot, ...log.entries],
    snapshotIndex,
    checksumAt: (index) => checksums.at(index) ?? checksumInSpans(spans, index),
  };
}

export function lastIndexOf({ positions }: History): number {
  return positions.at(-1)?.index ?? 0;
}

/** Returns the first index at which `own` is known to differ from `other`, or Infinity. They may have forked earlier. */
export function firstDifference(own: History, other: History): number {
  return Math.min(firstConflict(own.positions, other.positions), firstChecksumConflict(own, other));
}

/** Returns the highest index up to which both histories are known to be equal. */
export function sharedIndex(own: History, other: History): number {
  const end = firstDifference(own, other);
  const terms = new Map(other.positions.map(({ index, term }) => [index, term]));
  const match = own.positions.findLast(({ index, term }) => index < end && terms.get(index) === term);
  // One leader wrote all entries of a term, so the overlap of both ranges is equal unless it contains a difference.
  const otherRanges = termRanges(other);
  const overlapEnds = [...termRanges(own)].map(([term, { first, last }]) => {
    const range = otherRanges.get(term) ?? { first: Infinity, last: 0 };
    const overlapEnd = Math.min(last, range.last);
    return Math.max(first, range.first) <= overlapEnd && overlapEnd < end ? overlapEnd : 0;
  });
  return overlapEnds.reduce((a, b) => Math.max(a, b), match?.index ?? 0);
}

/** Returns the first and last known index of each term. */
function termRanges({ positions }: History): Map<number, { first: number; last: number }> {
  const ranges = new Map<number, { first: number; last: number }>();
  for (const { index, term } of positions)
    ranges.set(term, { first: ranges.get(term)?.first ?? index, last: index });
  return ranges;
}

/** Returns the first index within a snapshot at which both checksums are known and differ, or Infinity. */
export function firstChecksumConflict(own: History, other: History): number {
  const compactedIndex = Math.max(own.snapshotIndex, other.snapshotIndex);
  const end = Math.min(lastIndexOf(own), lastIndexOf(other), compactedIndex);
  const differs = ({ index }: Position): boolean => {
    const checksum = index <= end ? own.checksumAt(index) : null;
    return checksum !== null && checksum !== (other.checksumAt(index) ?? checksum);
  };
  return Math.min(...[own, other].map(({ positions }) => positions.find(differs)?.index ?? Infinity));
}

/** Returns the index of the first position that cannot be part of `log`, or Infinity. */
export function firstConflict(positions: readonly Position[], log: readonly Position[]): number {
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
