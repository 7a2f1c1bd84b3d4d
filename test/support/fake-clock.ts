// A clock that stands still until a test moves it.

import { PROCESS_CLOCK } from '../../engine/node/process/process-clock.ts';
import type { Clock } from '../../engine/platform/clock.ts';

interface Timer {
  at: number;
  run: () => void;
  /** 0: once. */
  everyMs: number;
}

export class FakeClock implements Clock {
  /** Milliseconds, of all three clocks: set it, or `pass` time to run what is due. */
  ms: number;
  wallMs: number | null = null;
  readonly #timers = new Set<Timer>();
  readonly now = (): number => this.ms;
  readonly wallTime = (): number => this.wallMs ?? this.ms;
  readonly elapsed = (): number => this.ms;
  readonly random = (): number => 0.5;
  readonly nextTurn = PROCESS_CLOCK.nextTurn;
  readonly soon = PROCESS_CLOCK.soon;
  readonly after = (ms: number, run: () => void): (() => void) => this.#add(ms, run, 0);
  readonly every = (ms: number, run: () => void): (() => void) => this.#add(ms, run, ms);

  constructor(ms = 0) {
    this.ms = ms;
  }

  #add(ms: number, run: () => void, everyMs: number): () => void {
    const timer = { at: this.ms + ms, run, everyMs };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  /** Time goes on, and stops at each timer that is due on the way. */
  pass(ms: number): void {
    const end = this.ms + ms;
    for (;;) {
      const [next] = [...this.#timers].filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
      if (next === undefined) break;
      this.ms = Math.max(this.ms, next.at);
      if (next.everyMs === 0) this.#timers.delete(next);
      else next.at = this.ms + next.everyMs;
      next.run();
    }
    this.ms = end;
  }
}
