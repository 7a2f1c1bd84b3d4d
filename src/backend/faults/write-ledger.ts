// Remembers the log position of each acknowledged write, and reads the positions back from the leader's log. Reading keys
// cannot reveal a loss under load, because the next write to a key hides it. A write has survived if the committed log has
// an entry with its index and term, and then so have all earlier writes of that term (Log Matching, Raft paper §5.3).
import type { EntriesRead } from '../../../engine/protocol/control/entry-view.ts';

/** The number of writes from before the first fault that an incident checks. */
export const RECENT_WRITES_MAX = 500;

interface LogPosition {
  index: number;
  term: number;
}

export interface LossCount {
  acknowledged: number;
  lost: number;
}

/** For etcd, `index` is a revision. `key` is present if the write set one key. */
export type AcknowledgedWrite = LogPosition & { at: number; key?: string | undefined };

/** Remembers the writes that were acknowledged to the app's clients, and counts the missing ones. */
export interface LossCheck {
  readonly isEmpty: boolean;
  /** Whether new writes call for another read-back. */
  readonly hasUnchecked: boolean;
  add(write: AcknowledgedWrite): void;
  /** `open` and `close` enclose an incident. */
  open?(): void;
  close(): void;
  elected?(election: { term: number; firstIndex: number; at: number }): void;
  markLost?(isLost: (write: AcknowledgedWrite) => boolean): void;
  truncated?(lastIndex: number): void;
  settle?(): LossCount | null;
  readBack(openLog: () => Promise<EntryReader>): Promise<LossCount>;
}

/** Reads the entry at one index from the leader's log. */
export type EntryReader = (
  index: number,
) => Promise<Pick<EntriesRead, 'firstIndex'> & { entries: readonly LogPosition[] }>;

type Range = [first: number, last: number];

/** The writes that one leader acknowledged. */
interface TermWrites {
  term: number;
  /** Sorted and disjoint. */
  ranges: Range[];
  /** The time of the last acknowledgement. */
  at: number;
  /** Set if the term was used a second time: entries from this index on belong to the second leader. */
  reusedFrom: number | null;
  /** Set if Repair has replaced the log with a snapshot of the entries up to this index. */
  keptIndex?: number;
  /** The result of the last read-back, which stands once the entries have been compacted. */
  counted: LossCount;
}

export class WriteLedger implements LossCheck {
  #recent: (AcknowledgedWrite & { isLost?: true })[] = [];
  /** Null outside an incident. */
  #terms: TermWrites[] | null = null;
  hasUnchecked = false;

  get isEmpty(): boolean {
    return (this.#terms ?? this.#recent).length === 0;
  }

  add(write: AcknowledgedWrite): void {
    this.#recent.push(write);
    if (this.#recent.length >= 2 * RECENT_WRITES_MAX) this.#recent = this.#recent.slice(-RECENT_WRITES_MAX);
    this.#file(write);
  }

  /** Begins an incident with the most recent writes. */
  open(): void {
    this.#terms = [];
    for (const write of this.#recent.slice(-RECENT_WRITES_MAX)) this.#file(write);
  }

  /** Ends an incident. After a loss the recent writes are dropped, so that the next incident is not blamed for it. */
  close(): void {
    if (this.#terms?.some(({ counted }) => counted.lost > 0)) this.#recent = [];
    this.#terms = null;
  }

  markLost(isLost: (write: AcknowledgedWrite) => boolean): void {
    for (const write of this.#recent.filter(isLost)) write.isLost = true;
  }

  truncated(lastIndex: number): void {
    this.markLost(({ index }) => index > lastIndex);
    for (const writes of this.#terms ?? [])
      writes.keptIndex = Math.min(lastIndex, writes.keptIndex ?? lastIndex);
  }

  /** Returns, once, the marked loss that no incident has counted. It needs no read, which would disturb step mode. */
  settle(): LossCount | null {
    if (this.#terms !== null) return null;
    const writes = this.#recent.splice(0, this.#recent.findLastIndex(({ isLost }) => isLost) + 1);
    const lost = writes.filter(({ isLost }) => isLost).length;
    return lost === 0 ? null : { acknowledged: writes.length, lost };
  }

  /** Nodes that have lost their durable term can elect a second leader in it, whose entries look like the lost ones. */
  elected({ term, firstIndex, at }: { term: number; firstIndex: number; at: number }): void {
    for (const writes of this.#terms ?? []) {
      if (writes.term === term && writes.at < at) writes.reusedFrom ??= firstIndex;
    }
  }

  /**
   * Counts the writes that were acknowledged before the call. `confirm` runs after they have been
   * listed and returns the reader. Writes that were compacted before any check are not counted.
   */
  async readBack(confirm: () => Promise<EntryReader>): Promise<LossCount> {
    const terms = (this.#terms ?? []).map((writes) => ({ writes, ranges: structuredClone(writes.ranges) }));
    this.hasUnchecked = false;
    const read = await confirm();
    const total = { acknowledged: 0, lost: 0 };
    for (const { writes, ranges } of terms) {
      writes.counted = await countTerm({ ...writes, ranges }, read);
      total.acknowledged += writes.counted.acknowledged;
      total.lost += writes.counted.lost;
    }
    return total;
  }

  #file({ index, term, at }: AcknowledgedWrite): void {
    if (this.#terms === null) return;
    this.hasUnchecked = true;
    let writes = this.#terms.findLast((known) => known.term === term && known.reusedFrom === null);
    if (writes === undefined) {
      writes = { term, ranges: [], at, reusedFrom: null, counted: { acknowledged: 0, lost: 0 } };
      this.#terms.push(writes);
    }
    writes.at = at;
    insert(writes.ranges, index);
  }
}

/** Acknowledgements arrive almost in order, so the search begins at the end. */
function insert(ranges: Range[], index: number): void {
  const position = ranges.findLastIndex(([first]) => first <= index);
  const [before, after] = [ranges[position], ranges[position + 1]];
  if (before !== undefined && index <= before[1]) return;
  const joinsBefore = before?.[1] === index - 1;
  const joinsAfter = after?.[0] === index + 1;
  const joined: Range = [joinsBefore ? before[0] : index, joinsAfter ? after[1] : index];
  ranges.splice(joinsBefore ? position : position + 1, Number(joinsBefore) + Number(joinsAfter), joined);
}

function countFrom(ranges: readonly Range[], from: number): number {
  return ranges.reduce((sum, [first, last]) => sum + Math.max(0, last - Math.max(first, from) + 1), 0);
}

async function countTerm(writes: TermWrites, read: EntryReader): Promise<LossCount> {
  const { term, ranges, reusedFrom, keptIndex, counted } = writes;
  const [first, last] = [ranges[0]?.[0] ?? 0, ranges.at(-1)?.[1] ?? 0];
  const acknowledged = countFrom(ranges, 0);
  if (keptIndex !== undefined)
    return { acknowledged, lost: Math.max(counted.lost, countFrom(ranges, keptIndex + 1)) };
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
  let [low, high] = [Math.max(first, firstIndex), last];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (await has(middle)) low = middle + 1;
    else high = middle;
  }
  const lost = countFrom(ranges, low);
  if (low > firstIndex || first >= firstIndex) return { acknowledged, lost };
  // No entry of the term is left that could vouch for the compacted writes.
  const kept = Math.min(counted.acknowledged - counted.lost, acknowledged - lost);
  const lostInAll = Math.max(lost, counted.lost);
  return { acknowledged: kept + lostInAll, lost: lostInAll };
}
