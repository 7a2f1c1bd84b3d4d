// Performs the read-backs that the incident reducer requests.
import type { Client } from '../../../engine/client/client-api.ts';
import type { EntriesRead } from '../../../engine/protocol/control/entry-view.ts';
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
) => Promise<Pick<EntriesRead, 'firstIndex'> & { entries: readonly { index: number; term: number }[] }>;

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

/** Writes that were compacted before any check are not counted. */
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
  const { firstIndex } = await read(last);
  const has = async (index: number): Promise<boolean> => {
    const found = await read(index);
    if (found.firstIndex > index) throw new Error('The log was compacted during the read-back.');
    return (
      found.entries.some((entry) => entry.index === index && entry.term === term) &&
      index < (reusedFrom ?? Number.POSITIVE_INFINITY)
    );
  };
  if (await has(Math.max(last, firstIndex))) return { acknowledged, lost: 0 };
  if (last < firstIndex) return counted;
  let low = Math.max(first, firstIndex);
  let high = last;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (await has(middle)) low = middle + 1;
    else high = middle;
  }
  const { lost, keys = [] } = lostFrom(low);
  if (low > firstIndex || first >= firstIndex) return { acknowledged, lost, keys };
  // No entry of the term is left that could vouch for the compacted writes.
  const kept = Math.min(counted.acknowledged - counted.lost, acknowledged - lost);
  const lostInAll = Math.max(lost, counted.lost);
  return { acknowledged: kept + lostInAll, lost: lostInAll, keys };
}
