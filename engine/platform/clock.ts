// Time and randomness for a node. A process gives it the real ones, the simulator its own.

export interface Clock {
  /** Milliseconds, never going back. Does not count while the machine sleeps. */
  now(): number;
  /** Milliseconds since 1970 by this machine's wall clock, which may be wrong and may jump. */
  wallTime(): number;
  /** Milliseconds, never going back. Also counts while the machine sleeps. */
  elapsed(): number;
  /** Like Math.random: in [0, 1). */
  random(): number;
  /** Like setTimeout; the returned function cancels it. Does not keep the process alive. */
  after(ms: number, run: () => void): () => void;
  /** Like setInterval; the returned function ends it. Does not keep the process alive. */
  every(ms: number, run: () => void): () => void;
  /** Like setImmediate: runs after all input that has arrived by now was read. */
  nextTurn(run: () => void): void;
  /** Like process.nextTick: runs when the current callback has returned. */
  soon(run: () => void): void;
}

export function wait(clock: Pick<Clock, 'after'>, ms: number): Promise<void> {
  return new Promise((resolve) => void clock.after(ms, resolve));
}
