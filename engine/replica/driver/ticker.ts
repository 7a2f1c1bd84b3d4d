// Delivers ticks to the core. Waking a process costs far more than a tick, so the timer fires only when a tick can have an
// effect, and the node catches up before it handles any input. Ticks missed during a pause of the process are not delivered:
// the node would mistake its own pause for the leader's silence and campaign.
import type { Clock } from '../../platform/clock.ts';

export interface TickerOptions {
  clock: Clock;
  intervalMs: number;
  /** Returns the number of ticks that may pass without a wake-up. It is called whenever the core may have changed. */
  idleTicks(): number;
  tick(count: number, missed: number): void;
}

export class Ticker {
  readonly #options: TickerOptions;
  #cancel: (() => void) | null = null;
  /** The time of the last tick. */
  #lastAt = 0;
  /** The number of ticks from `#lastAt` until the timer fires. */
  #plannedTicks = 0;

  constructor(options: TickerOptions) {
    this.#options = options;
  }

  start(): void {
    this.#lastAt = this.#options.clock.now();
    this.#setTimer(1);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = null;
  }

  /** Delivers the ticks that are due, up to one more than planned. A lease promise must not count earlier time. [R6] */
  catchUp(): void {
    if (this.#cancel === null) return;
    const { clock, intervalMs, tick } = this.#options;
    const now = clock.now();
    const due = Math.floor((now - this.#lastAt) / intervalMs);
    if (due <= 0) return;
    const count = Math.min(due, Math.max(1, this.#plannedTicks) + 1);
    this.#lastAt = due > count ? now : this.#lastAt + due * intervalMs;
    this.#plannedTicks = Math.max(0, this.#plannedTicks - due);
    tick(count, due - count);
  }

  /** Moves the timer to the next tick that can have an effect. Call it after the core has changed. */
  plan(): void {
    if (this.#cancel === null) return;
    const ticks = Math.max(1, this.#options.idleTicks());
    if (ticks !== this.#plannedTicks) this.#setTimer(ticks);
  }

  #setTimer(ticks: number): void {
    const { clock, intervalMs } = this.#options;
    this.#cancel?.();
    this.#plannedTicks = ticks;
    const delayMs = Math.ceil(this.#lastAt + ticks * intervalMs - clock.now());
    this.#cancel = clock.after(Math.max(1, delayMs), this.#fire);
  }

  readonly #fire = (): void => {
    this.catchUp();
    // The timer may have fired early, so it must be set again in any case.
    this.#plannedTicks = 0;
    this.plan();
  };
}
