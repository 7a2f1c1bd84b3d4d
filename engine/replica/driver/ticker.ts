// Ticks for the core, at regular intervals. After a pause of its own process it does not make up for the missed ticks:
// the node would take its own pause for the leader's silence, and campaign.
import type { Clock } from '../platform/clock.ts';

/** Ticks that may come at once when the timer is late. Leases allow for it: engine/raft/lease.ts. */
const CATCH_UP_TICKS_MAX = 2;

export class Ticker {
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #tick: (count: number, missed: number) => void;
  #stop: (() => void) | null = null;
  #lastAt = 0;

  constructor(clock: Clock, intervalMs: number, tick: (count: number, missed: number) => void) {
    this.#clock = clock;
    this.#intervalMs = intervalMs;
    this.#tick = tick;
  }

  start(): void {
    this.#lastAt = this.#clock.now();
    this.#stop = this.#clock.every(this.#intervalMs, () => this.#wake());
  }

  stop(): void {
    this.#stop?.();
    this.#stop = null;
  }

  #wake(): void {
    const now = this.#clock.now();
    const due = Math.floor((now - this.#lastAt) / this.#intervalMs);
    if (due <= 0) return;
    this.#lastAt = due > CATCH_UP_TICKS_MAX ? now : this.#lastAt + due * this.#intervalMs;
    const count = Math.min(due, CATCH_UP_TICKS_MAX);
    this.#tick(count, due - count);
  }
}
