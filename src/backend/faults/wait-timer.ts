// Ticks while writes wait, because a stalled cluster may report nothing. A late tick shows that the app itself did not run.
import { type Timer, unref } from '../../../engine/client/timer.ts';

const TICK_MS = 200;
/** A shorter delay is normal on a busy machine. */
const SUSPENSION_MS_MIN = 700;

export interface WaitTimerOptions {
  now: () => number;
  /** Returns whether another tick is needed. */
  onTick: () => boolean;
  onSuspension: (period: { from: number; to: number }) => void;
}

export class WaitTimer {
  readonly #options: WaitTimerOptions;
  #timer: Timer | null = null;
  #runningAt = 0;

  constructor(options: WaitTimerOptions) {
    this.#options = options;
  }

  /** Returns the time, after reporting a suspension that has just ended. Replies can arrive before the late tick. */
  now(): number {
    const [from, to] = [this.#runningAt, this.#options.now()];
    this.#runningAt = to;
    if (this.#timer !== null && to - from >= SUSPENSION_MS_MIN) this.#options.onSuspension({ from, to });
    return to;
  }

  start(): void {
    this.#timer ??= unref(setInterval(() => this.#options.onTick() || this.stop(), TICK_MS));
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }
}
