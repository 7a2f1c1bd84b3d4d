// Percentiles of the durations of the latest syncs.

const RING_LENGTH = 2048;
/** Syncs that ended longer before the last one are forgotten, so that a disk that turns slow is seen at once. */
const WINDOW_MS = 3000;

export class SyncFigures {
  readonly #durationsMs: number[] = [];
  readonly #endedAt: number[] = [];
  #count = 0;
  #percentiles: { p50Ms: number; p99Ms: number } | null = null;

  /** Milliseconds of one monotonic clock. */
  record(startedAt: number, endedAt: number): void {
    this.#percentiles = null;
    const place = this.#count++ % RING_LENGTH;
    this.#durationsMs[place] = endedAt - startedAt;
    this.#endedAt[place] = endedAt;
  }

  /** Returns zeros if no fsync has ended within the window before `now`. */
  percentiles(now: number): { p50Ms: number; p99Ms: number } {
    const lastEndedAt = this.#endedAt[(this.#count - 1) % RING_LENGTH] ?? 0;
    if (now - lastEndedAt > WINDOW_MS) return { p50Ms: 0, p99Ms: 0 };
    if (this.#percentiles !== null) return this.#percentiles;
    const since = lastEndedAt - WINDOW_MS;
    const recent = Float64Array.from(this.#durationsMs);
    let length = 0;
    for (let place = 0; place < recent.length; place++)
      if ((this.#endedAt[place] ?? 0) >= since) recent[length++] = recent[place] ?? 0;
    const sorted = recent.subarray(0, length).sort();
    this.#percentiles = { p50Ms: at(sorted, 0.5), p99Ms: at(sorted, 0.99) };
    return this.#percentiles;
  }
}

function at(sorted: Float64Array, share: number): number {
  return sorted[Math.floor(sorted.length * share)] ?? 0;
}
