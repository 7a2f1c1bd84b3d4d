// The clocks of a simulated machine. Its timers may be too fast or too slow, and its wall clock may be wrong.
import type { Clock } from '../../../engine/platform/clock.ts';
import type { SimulatedProcess } from './process.ts';
import { TIME_PER_MS, type World } from './world.ts';

/** Stays with the machine when a process ends. */
export interface MachineClock {
  /** Simulated time that a millisecond of its timers takes. */
  timePerMs: number;
  /** How far its wall clock is ahead of simulated time. */
  readonly aheadMs: number;
  /** Added to that while a fault has set the clock wrong. */
  errorMs: number;
}

export class SimulatedClock implements Clock {
  readonly random: () => number;
  readonly #world: World;
  readonly #process: SimulatedProcess;
  readonly #machine: MachineClock;
  #nowMs = 0;
  #lookedAt: number;

  constructor(of: { world: World; process: SimulatedProcess; machine: MachineClock; random: () => number }) {
    this.#world = of.world;
    this.#process = of.process;
    this.#machine = of.machine;
    this.random = of.random;
    this.#lookedAt = of.world.now();
  }

  readonly now = (): number => {
    const time = this.#world.now();
    this.#nowMs += (time - this.#lookedAt) / this.#machine.timePerMs;
    this.#lookedAt = time;
    return this.#nowMs;
  };

  /** Each `now` rounds, and takes the present rate for all time since the last. So an onlooker would change the run. */
  unnoticed<T>(look: () => T): T {
    const [nowMs, lookedAt] = [this.#nowMs, this.#lookedAt];
    const seen = look();
    [this.#nowMs, this.#lookedAt] = [nowMs, lookedAt];
    return seen;
  }

  readonly elapsed = (): number => this.#world.now() / TIME_PER_MS;

  readonly wallTime = (): number => this.elapsed() + this.#machine.aheadMs + this.#machine.errorMs;

  readonly after = (ms: number, run: () => void): (() => void) => {
    let isWanted = true;
    this.#process.later(Math.ceil(ms * this.#machine.timePerMs), 'timer', () => {
      if (isWanted) run();
    });
    return () => {
      isWanted = false;
    };
  };

  /** A process that was paused gets only one of the calls that it missed. */
  readonly every = (ms: number, run: () => void): (() => void) => {
    let isWanted = true;
    const wait = (): void => {
      this.#process.later(Math.ceil(ms * this.#machine.timePerMs), 'timer', () => {
        if (!isWanted) return;
        wait();
        run();
      });
    };
    wait();
    return () => {
      isWanted = false;
    };
  };

  readonly nextTurn = (run: () => void): void => this.#process.nextTurn(run);

  readonly soon = (run: () => void): void => {
    this.#world.promiseResolves();
    void Promise.resolve().then(() => this.#process.enter(run));
  };
}
