// Keeps the latest fsync calls of a log, and summarizes them for the node's status.
import {
  LISTED_SYNCS_MAX,
  type ListedSync,
  RECENT_MS,
  type RecentSyncs,
} from '../../protocol/control/recent-syncs.ts';

const RING_LENGTH = 8192;
/** The percentiles use at most this many calls, which limits the cost of sorting. */
const SORTED_MAX = 2048;
/** The percentiles omit calls that ended longer before the last one, so that they follow a disk that turns slow. */
const WINDOW_MS = 3000;

export class SyncFigures {
  readonly #durationsMs: number[] = [];
  readonly #endedAt: number[] = [];
  readonly #entries: number[] = [];
  readonly #waiting: number[] = [];
  #count = 0;
  #percentiles: { p50Ms: number; p99Ms: number } | null = null;

  /** Adds a call. The times are milliseconds of one monotonic clock, and the counts are those of `ListedSync`. */
  record(startedAt: number, endedAt: number, entries: number, waiting: number): void {
    this.#percentiles = null;
    const place = this.#count++ % RING_LENGTH;
    this.#durationsMs[place] = endedAt - startedAt;
    this.#endedAt[place] = endedAt;
    this.#entries[place] = entries;
    this.#waiting[place] = waiting;
  }

  /** Returns zeros if no fsync has ended within the window before `now`. */
  percentiles(now: number): { p50Ms: number; p99Ms: number } {
    const lastEndedAt = this.#read(this.#endedAt, 0);
    if (now - lastEndedAt > WINDOW_MS) return { p50Ms: 0, p99Ms: 0 };
    if (this.#percentiles !== null) return this.#percentiles;
    const sorted = new Float64Array(this.#countAfter(lastEndedAt - WINDOW_MS, SORTED_MAX));
    for (let age = 0; age < sorted.length; age++) sorted[age] = this.#read(this.#durationsMs, age);
    sorted.sort();
    this.#percentiles = { p50Ms: at(sorted, 0.5), p99Ms: at(sorted, 0.99) };
    return this.#percentiles;
  }

  recent(now: number): RecentSyncs {
    const syncs = this.#countAfter(now - RECENT_MS, RING_LENGTH - 1);
    let entries = 0;
    let totalMs = 0;
    const listed: ListedSync[] = [];
    for (let age = syncs - 1; age >= 0; age--) {
      entries += this.#read(this.#entries, age);
      totalMs += this.#read(this.#durationsMs, age);
      if (age < LISTED_SYNCS_MAX) listed.push(this.#listed(age, now));
    }
    // The period begins no earlier than the end of the newest call that was not counted.
    const countedMs = syncs < this.#count ? now - this.#read(this.#endedAt, syncs) : RECENT_MS;
    const periodMs = rounded(Math.min(RECENT_MS, countedMs));
    return { periodMs, syncs, entries, meanMs: syncs === 0 ? 0 : rounded(totalMs / syncs), listed };
  }

  #listed(age: number, now: number): ListedSync {
    const durationMs = this.#read(this.#durationsMs, age);
    return [
      rounded(now - this.#read(this.#endedAt, age) + durationMs),
      rounded(durationMs),
      this.#read(this.#entries, age),
      this.#read(this.#waiting, age),
    ];
  }

  /** Returns the number of calls that ended after `time`, up to `countMax`. */
  #countAfter(time: number, countMax: number): number {
    const limit = Math.min(countMax, this.#count);
    let count = 0;
    while (count < limit && this.#read(this.#endedAt, count) > time) count++;
    return count;
  }

  /** Returns a value of the call that has `age` newer calls. */
  #read(ring: readonly number[], age: number): number {
    return ring[(this.#count - 1 - age) % RING_LENGTH] ?? 0;
  }
}

function at(sorted: Float64Array, share: number): number {
  return sorted[Math.floor(sorted.length * share)] ?? 0;
}

/** Rounds to 10 microseconds, which keeps recordings small. */
function rounded(ms: number): number {
  return Math.round(ms * 100) / 100;
}
