// What all parts of a simulation share: its time and its events.

export interface World {
  /** Simulated time, see TIME_PER_TICK. */
  readonly now: () => number;
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  /** To be called before a promise resolves. The code that waits for it then runs before the next event. */
  readonly promiseResolves: () => void;
}

/** Units of simulated time. */
export const TIME_PER_MS = 10;
