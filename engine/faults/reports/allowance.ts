// Limits the rate of a node's reports.
import type { Clock } from '../../platform/clock.ts';

/** A node reports this many items in a burst, and then this many per second. */
const BURST_MAX = 100_000;
const PER_SECOND_MAX = 2000;

export class Allowance {
  readonly #clock: Pick<Clock, 'now'>;
  #remaining = BURST_MAX;
  #countedAt: number;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
    this.#countedAt = clock.now();
  }

  /** Returns whether one more item may be reported, and counts it if so. */
  take(): boolean {
    const now = this.#clock.now();
    const earned = ((now - this.#countedAt) * PER_SECOND_MAX) / 1000;
    this.#remaining = Math.min(BURST_MAX, this.#remaining + earned);
    this.#countedAt = now;
    if (this.#remaining < 1) return false;
    this.#remaining--;
    return true;
  }
}
