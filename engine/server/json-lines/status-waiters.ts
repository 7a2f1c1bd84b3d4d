// Delays `status` replies during a fast failover, until the next leader is known. Clients search for the leader with
// `status` and keep one request in flight per node, so they stop polling and learn the result as soon as it exists.

import type { Clock } from '../../platform/clock.ts';

/** Requests wait at most this long after the leader's connection closed. Later ones are answered immediately. */
const WAIT_MS_MAX = 100;

export class StatusWaiters {
  readonly #clock: Pick<Clock, 'after' | 'now'>;
  /** Each reply occupies a slot of its connection, which bounds their number. */
  readonly #replies: (() => void)[] = [];
  /** When the wait ends, by `clock.now()`. Null if requests do not wait. */
  #endsAt: number | null = null;
  /** Set while there are replies. */
  #cancelTimer: (() => void) | null = null;

  constructor(clock: Pick<Clock, 'after' | 'now'>) {
    this.#clock = clock;
  }

  /** Makes the following requests wait. */
  hold(): void {
    this.#endsAt = this.#clock.now() + WAIT_MS_MAX;
  }

  /** Calls `reply` now, or when the wait ends. */
  add(reply: () => void): void {
    const waitMs = this.#endsAt === null ? 0 : this.#endsAt - this.#clock.now();
    this.#replies.push(reply);
    if (waitMs > 0) this.#cancelTimer ??= this.#clock.after(waitMs, () => this.release());
    else this.release();
  }

  release(): void {
    this.#endsAt = null;
    if (this.#replies.length === 0) return;
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    for (const reply of this.#replies.splice(0)) reply();
  }
}
