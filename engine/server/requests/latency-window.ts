// Percentiles of the latencies of about the last second, from a histogram with fixed buckets.

/** Each bucket is about 4 % wider than the one before, from 10 microseconds to over a minute. */
const BUCKETS = 400;
const SMALLEST_MS = 0.01;
const GROWTH = Math.log(1.04);

export class LatencyWindow {
  readonly #counts = new Uint32Array(BUCKETS);
  #total = 0;
  /** The histogram of the last complete window. */
  readonly #previousCounts = new Uint32Array(BUCKETS);
  #previousTotal = 0;
  #p50Ms = 0;
  #p99Ms = 0;
  #rolledAt = 0;

  record(milliseconds: number): void {
    const bucket = milliseconds <= SMALLEST_MS ? 0 : Math.ceil(Math.log(milliseconds / SMALLEST_MS) / GROWTH);
    const at = bucket < BUCKETS ? bucket : BUCKETS - 1;
    this.#counts[at] = (this.#counts[at] as number) + 1;
    this.#total++;
  }

  /** Percentiles of the last complete window of a second or more. `now` in milliseconds, monotonic. */
  read(now: number): { p50Ms: number; p99Ms: number } {
    if (now - this.#rolledAt >= 1000) {
      this.#p50Ms = percentile(this.#counts, this.#total, 0.5);
      this.#p99Ms = percentile(this.#counts, this.#total, 0.99);
      this.#previousCounts.set(this.#counts);
      this.#previousTotal = this.#total;
      this.#counts.fill(0);
      this.#total = 0;
      this.#rolledAt = now;
    }
    return { p50Ms: this.#p50Ms, p99Ms: this.#p99Ms };
  }

  /** Returns the median of the last complete window and the current one. Call `read` first, which advances them. */
  recentMedianMs(): number {
    const total = this.#total + this.#previousTotal;
    if (total === 0) return 0;
    const counts = this.#counts.map((count, bucket) => count + (this.#previousCounts[bucket] as number));
    return percentile(counts, total, 0.5);
  }
}

function percentile(counts: Uint32Array, total: number, share: number): number {
  if (total === 0) return 0;
  let left = Math.ceil(total * share);
  for (let bucket = 0; bucket < BUCKETS; bucket++) {
    left -= counts[bucket] as number;
    if (left <= 0) return SMALLEST_MS * Math.exp(bucket * GROWTH);
  }
  return 0;
}
