// Performs the read-backs that the incident reducer requests.
import type { Client } from '../../../engine/client/client-api.ts';
import type { EntriesRead } from '../../../engine/protocol/control/entry-view.ts';
import type { TermSpan } from '../../../engine/raft/types.ts';
import {
  countFrom,
  type LossCount,
  type ReadBack,
  type TermWrites,
} from '../../analysis/incident/write-ledger.ts';

const READS_IN_FLIGHT_MAX = 20;

/** Reads the entry at one index from the leader's log. */
export type EntryReader = (
  index: number,
) => Promise<
  Pick<EntriesRead, 'firstIndex' | 'termSpans'> & { entries: readonly { index: number; term: number }[] }
>;

interface Source {
  get: Client['get'];
  /** Completes a linearizable read, and returns a reader for the log of the leader that served it. */
  openLog: () => Promise<EntryReader>;
}

/** Returns a count for each term or key. Rejects if a read fails. */
export async function performReadBack(readBack: ReadBack, { get, openLog }: Source): Promise<LossCount[]> {
  const counts: LossCount[] = [];
  if (readBack.kind === 'log') {
    const read = await openLog();
    for (const writes of readBack.terms) counts.push(await countTerm(writes, read));
    return counts;
  }
  while (counts.length < readBack.writes.length) {
    const writes = readBack.writes.slice(counts.length, counts.length + READS_IN_FLIGHT_MAX);
    counts.push(...(await Promise.all(writes.map((write) => countKey(write, get)))));
  }
  return counts;
}

async function countKey(write: { key: string; revision: number }, get: Client['get']): Promise<LossCount> {
  const { revision, receipt } = await get(write.key);
  // An absent key may have been deleted or have expired, unless the whole store is older than the write.
  const lost = Number((revision || (receipt.index ?? Infinity)) < write.revision);
  return { acknowledged: revision ? 1 : lost, lost };
}

/** Writes are not counted if the leader no longer knows the term at their index, and no earlier check has counted them. */
async function countTerm(writes: TermWrites, read: EntryReader): Promise<LossCount> {
  const { term, ranges, reusedFrom, keptIndex, counted } = writes;
  const first = ranges[0]?.[0] ?? 0;
  const last = ranges.at(-1)?.[1] ?? 0;
  const acknowledged = countFrom(ranges, 0);
  const lostFrom = (from: number): LossCount => ({
    acknowledged,
    lost: countFrom(ranges, from),
    keys: [...writes.keys].flatMap(([key, index]) => (index >= from ? key : [])),
  });
  if (keptIndex !== undefined)
    return countFrom(ranges, keptIndex + 1) > counted.lost
      ? lostFrom(keptIndex + 1)
      : { ...counted, acknowledged };
  const { firstIndex, termSpans = [] } = await read(first);
  const reusedIndex = reusedFrom ?? Number.POSITIVE_INFINITY;
  const has = async (index: number): Promise<boolean> => {
    const found = await read(index);
    if (found.firstIndex > index) throw new Error('The log was compacted during the read-back.');
    return index < reusedIndex && found.entries.some((entry) => entry.index === index && entry.term === term);
  };
  if (await has(Math.max(last, firstIndex))) return { acknowledged, lost: 0 };
  let low = Math.max(first, firstIndex);
  let high = last;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (await has(middle)) low = middle + 1;
    else high = middle;
  }
  if (low > firstIndex || first >= firstIndex) return lostFrom(low);

  // The log has no entry of the term, so the term spans decide about the compacted writes.
  const span = termSpans.findLast((each) => each.term === term);
  if (span !== undefined) return lostFrom(Math.min(span.lastIndex + 1, reusedIndex));
  const knownIndex = Math.min(firstIndex, firstIndexInSpans(termSpans));
  if (knownIndex <= first) return lostFrom(first);
  const { lost, keys = [] } = lostFrom(knownIndex);
  const kept = Math.min(counted.acknowledged - counted.lost, acknowledged - lost);
  const lostInAll = Math.max(lost, counted.lost);
  return { acknowledged: kept + lostInAll, lost: lostInAll, keys, earlier: kept };
}

/** Returns the index from which every applied command lies in a span. Term 0 stands for a state whose terms are unknown. */
function firstIndexInSpans([oldest]: readonly TermSpan[]): number {
  if (oldest === undefined) return Number.POSITIVE_INFINITY;
  return oldest.term === 0 ? oldest.lastIndex + 1 : oldest.firstIndex;
}
