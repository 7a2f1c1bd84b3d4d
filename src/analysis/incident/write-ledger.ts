// Remembers the log position of each acknowledged write, so that it can be read back from the leader's log. Reading keys
// cannot reveal a loss under load, because the next write to a key hides it. A write has survived if the committed log has
// an entry with its index and term, and then so have all earlier writes of that term (Log Matching, Raft paper §5.3).
import { isAppKey } from '../model/fault-result.ts';

/** The number of writes from before the first fault that an incident checks by default. */
export const RECENT_WRITES_MAX = 500;

/** The number of keys that are remembered for each term, to name those of lost writes. */
const KEYS_MAX = 1000;

export interface LossCount {
  acknowledged: number;
  lost: number;
  /** The known keys of the lost writes. */
  keys?: readonly string[];
  /** The part of `acknowledged` that only an earlier read-back could check. */
  earlier?: number;
}

export interface AcknowledgedWrite {
  /** For etcd, a revision. */
  index: number;
  term: number;
  at: number;
  keys: readonly string[];
  /** Whether the write gave its only key a new value. */
  isSet: boolean;
  /** Whether the write is a batch of a restored backup. */
  isRestore?: boolean;
}

/** The writes that were acknowledged before a read-back began. */
export type ReadBack =
  | { kind: 'log'; terms: readonly TermWrites[] }
  | { kind: 'keys'; writes: readonly { key: string; revision: number }[] };

/** Remembers the writes that were acknowledged to the app's clients, and counts the missing ones. */
export interface Ledger {
  readonly isEmpty: boolean;
  /** Replaces `RECENT_WRITES_MAX`. */
  readonly recentMax?: number | undefined;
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
  beginReadBack(): ReadBack;
  /** Takes a count for each part of the last read-back, and returns the total. */
  endReadBack(counts: readonly LossCount[]): LossCount;
}

type Range = [first: number, last: number];

/** The writes that one leader acknowledged. */
export interface TermWrites {
  term: number;
  /** Sorted and disjoint. */
  ranges: Range[];
  /** The index of the last write to each key. */
  keys: Map<string, number>;
  /** The time of the last acknowledgement. */
  at: number;
  /** Set if the term was used a second time: entries from this index on belong to the second leader. */
  reusedFrom: number | null;
  /** Set if Repair has replaced the log with a snapshot of the entries up to this index. */
  keptIndex?: number;
  /** The result of the last read-back, which stands once the leader no longer knows the terms of the entries. */
  counted: LossCount;
}

export class WriteLedger implements Ledger {
  #recent: (AcknowledgedWrite & { isLost?: true })[] = [];
  /** Null outside an incident. */
  #terms: TermWrites[] | null = null;
  /** Spares `settle`, which runs for every view, the search of `#recent`. */
  #hasMarked = false;
  hasUnchecked = false;
  readonly recentMax: number | undefined;

  constructor(recentMax?: number) {
    this.recentMax = recentMax;
  }

  get isEmpty(): boolean {
    return (this.#terms ?? this.#recent).length === 0;
  }

  add(write: AcknowledgedWrite): void {
    this.#recent.push(write);
    const { recentMax = RECENT_WRITES_MAX } = this;
    if (this.#recent.length >= 2 * recentMax) this.#recent = this.#recent.slice(-recentMax);
    this.#file(write);
  }

  /** Begins an incident with the most recent writes. */
  open(): void {
    this.#terms = [];
    const { recentMax = RECENT_WRITES_MAX } = this;
    for (const write of this.#recent.slice(-recentMax)) this.#file(write);
  }

  /** Ends an incident. After a loss the recent writes are dropped, so that the next incident is not blamed for it. */
  close(): void {
    if (this.#terms?.some(({ counted }) => counted.lost > 0)) this.#recent = [];
    this.#terms = null;
  }

  markLost(isLost: (write: AcknowledgedWrite) => boolean): void {
    for (const write of this.#recent.filter(isLost)) {
      write.isLost = true;
      this.#hasMarked = true;
    }
  }

  truncated(lastIndex: number): void {
    this.markLost(({ index }) => index > lastIndex);
    for (const writes of this.#terms ?? [])
      writes.keptIndex = Math.min(lastIndex, writes.keptIndex ?? lastIndex);
  }

  /** Returns, once, the marked loss that no incident has counted. It needs no read, which would disturb step mode. */
  settle(): LossCount | null {
    if (this.#terms !== null || !this.#hasMarked) return null;
    this.#hasMarked = false;
    const writes = this.#recent.splice(0, this.#recent.findLastIndex(({ isLost }) => isLost) + 1);
    const lost = writes.filter(({ isLost }) => isLost);
    if (lost.length === 0) return null;
    return { acknowledged: writes.length, lost: lost.length, keys: lost.flatMap(({ keys }) => keys) };
  }

  /** Nodes that have lost their durable term can elect a second leader in it, whose entries look like the lost ones. */
  elected({ term, firstIndex, at }: { term: number; firstIndex: number; at: number }): void {
    for (const writes of this.#terms ?? []) {
      if (writes.term === term && writes.at < at) writes.reusedFrom ??= firstIndex;
    }
  }

  beginReadBack(): ReadBack {
    this.hasUnchecked = false;
    // The lists are copied, because a later write may not be in the log that is read.
    const copy = (writes: TermWrites): TermWrites => ({
      ...writes,
      ranges: [...writes.ranges],
      keys: new Map(writes.keys),
    });
    return { kind: 'log', terms: (this.#terms ?? []).map(copy) };
  }

  endReadBack(counts: readonly LossCount[]): LossCount {
    for (const [position, writes] of (this.#terms ?? []).entries())
      writes.counted = counts[position] ?? writes.counted;
    return {
      acknowledged: counts.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
      lost: counts.reduce((sum, { lost }) => sum + lost, 0),
      keys: counts.flatMap(({ keys = [] }) => keys),
    };
  }

  #file({ index, term, at, keys }: AcknowledgedWrite): void {
    if (this.#terms === null) return;
    this.hasUnchecked = true;
    let writes = this.#terms.findLast((known) => known.term === term && known.reusedFrom === null);
    if (writes === undefined) {
      writes = {
        term,
        ranges: [],
        keys: new Map(),
        at,
        reusedFrom: null,
        counted: { acknowledged: 0, lost: 0 },
      };
      this.#terms.push(writes);
    }
    writes.at = at;
    insert(writes.ranges, index);
    for (const key of keys) {
      // A load with many keys leaves half of the room to the user's keys.
      const hasRoom = writes.keys.size < (isAppKey(key) ? KEYS_MAX / 2 : KEYS_MAX);
      if (hasRoom || writes.keys.has(key)) writes.keys.set(key, Math.max(index, writes.keys.get(key) ?? 0));
    }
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

/** Counts the indexes from `from` on. */
export function countFrom(ranges: readonly Range[], from: number): number {
  return ranges.reduce((sum, [first, last]) => sum + Math.max(0, last - Math.max(first, from) + 1), 0);
}
