// The event loop of a memory host. It runs in microtasks whenever an event is due, so that it needs no timer of the platform,
// and no outside event can change the order of its work.
import { EventQueue } from './event-queue.ts';
import { TIME_PER_MS, type World } from './world.ts';

/** The platform's monotonic clock and timer, in milliseconds. `after` returns a function that cancels the timer. */
export interface RealTime {
  now(): number;
  after(ms: number, run: () => void): () => void;
}

/**
 * JavaScript cannot tell when the microtask queue is empty. The scheduler assumes that all promise chains have settled after
 * this many microtasks without an event. Every disk operation is an event, so the chains in between are short.
 */
const QUIET_MICROTASKS = 128;
/** In real time, the scheduler yields to the platform's event loop after this long. */
const BUSY_MS_MAX = 10;

export class Scheduler implements World {
  readonly #queue = new EventQueue();
  readonly #realTime: RealTime | undefined;
  readonly #startedAtMs: number;
  /** Virtual time may advance up to the latest of these deadlines. */
  readonly #allowances = new Set<{ deadline: number }>();
  #time = 0;
  #quietMicrotasks = 0;
  #running: Promise<void> | null = null;
  #cancelWakeUp: (() => void) | undefined;

  /** Without `realTime`, time is virtual. */
  constructor(realTime?: RealTime) {
    this.#realTime = realTime;
    this.#startedAtMs = realTime?.now() ?? 0;
  }

  readonly now = (): number =>
    this.#realTime === undefined
      ? this.#time
      : Math.floor((this.#realTime.now() - this.#startedAtMs) * TIME_PER_MS);

  readonly schedule = (delay: number, kind: string, run: () => void): void => {
    this.#queue.push(this.now() + delay, kind, run);
    this.#wake();
  };

  readonly promiseResolves = (): void => this.#wake();

  /** Resolves when no event is due and virtual time may not advance. */
  async idle(): Promise<void> {
    this.#wake();
    while (this.#running !== null) await this.#running;
  }

  /** Lets virtual time jump from timer to timer for up to `ms`, or until the returned function is called. */
  allowTime(ms: number): () => void {
    const allowance = { deadline: this.now() + Math.ceil(ms * TIME_PER_MS) };
    this.#allowances.add(allowance);
    this.#wake();
    return () => void this.#allowances.delete(allowance);
  }

  /** Resolves when `ms` have passed and the work that is due by then is done. */
  async advance(ms: number): Promise<void> {
    const revoke = this.allowTime(ms);
    await new Promise<void>((resolve) => this.schedule(Math.ceil(ms * TIME_PER_MS), 'advance', resolve));
    revoke();
    await this.idle();
  }

  /** Discards all future events. */
  clear(): void {
    while (this.#queue.size > 0) this.#queue.pop();
    this.#cancelWakeUp?.();
  }

  #wake(): void {
    this.#quietMicrotasks = 0;
    this.#running ??= this.#run();
  }

  async #run(): Promise<void> {
    const realTime = this.#realTime;
    let yieldAt = this.now() + BUSY_MS_MAX * TIME_PER_MS;
    for (;;) {
      await undefined;
      if (this.#queue.nextTime <= this.now()) {
        this.#runNext();
        if (realTime === undefined || this.now() < yieldAt) continue;
        await new Promise<void>((resolve) => realTime.after(0, resolve));
        yieldAt = this.now() + BUSY_MS_MAX * TIME_PER_MS;
      } else if (++this.#quietMicrotasks >= QUIET_MICROTASKS && !this.#jumpToNextTimer()) break;
    }
    this.#running = null;
    this.#cancelWakeUp?.();
    if (realTime === undefined || this.#queue.size === 0) return;
    const delayMs = Math.ceil((this.#queue.nextTime - this.now()) / TIME_PER_MS);
    this.#cancelWakeUp = realTime.after(Math.max(0, delayMs), () => this.#wake());
  }

  #runNext(): void {
    this.#quietMicrotasks = 0;
    try {
      this.#queue.pop()?.run();
    } catch (error) {
      // Nodes catch their own errors, so a listener of the host threw. The platform reports it, and the nodes keep running.
      void Promise.reject(error);
    }
  }

  #jumpToNextTimer(): boolean {
    const { nextTime } = this.#queue;
    if (this.#realTime !== undefined) return false;
    if (![...this.#allowances].some(({ deadline }) => nextTime <= deadline)) return false;
    this.#time = nextTime;
    return true;
  }
}
