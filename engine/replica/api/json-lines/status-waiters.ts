// Delays `status` replies during a fast failover, until the next leader is known. Clients search for the leader with
// `status` and keep one request in flight per node, so they stop polling and learn the result as soon as it exists.

import type { Clock } from '../../../platform/clock.ts';

/** Requests wait at most this long after the leader's connection closed. Later ones are answered immediately. */
const WAIT_MS_MAX = 100;

export class StatusWaiters {
  readonly #clock: Pick<Clock, 'after'>;
  /** Each reply occupies a slot of its connection, which bounds their number. */
  readonly #replies: (() => void)[] = [];
  /** Set while requests wait. */
  #cancelTimer: (() => void) | null = null;

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  /** Makes the following requests wait. */
  hold(): void {
    this.#cancelTimer ??= this.#clock.after(WAIT_MS_MAX, () => this.release());
  }

  /** Calls `reply` now, or when the wait ends. */
  add(reply: () => void): void {
    if (this.#cancelTimer === null) reply();
    else this.#replies.push(reply);
  }

  release(): void {
    if (this.#cancelTimer === null) return;
    this.#cancelTimer();
    this.#cancelTimer = null;
    for (const reply of this.#replies.splice(0)) reply();
  }
}
