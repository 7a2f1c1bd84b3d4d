// A monotonic clock that also counts the time in which the machine was asleep, while `performance.now()` stands still.
import { uptime } from 'node:os';

export interface ElapsedClockSources {
  /** Milliseconds; stands still while the machine sleeps. */
  running: () => number;
  /** Milliseconds since 1970; may jump. */
  wall: () => number;
  /** Milliseconds since the machine started, with its sleep. Exact to about a second. */
  uptime: () => number;
}

const SOURCES: ElapsedClockSources = {
  running: () => performance.now(),
  wall: () => Date.now(),
  uptime: () => uptime() * 1000,
};
/** When wall clock and running time differ by so much more than before, the clock was set or the machine has slept. */
const JUMP_MS = 2000;
/** The error of a difference between two uptimes. */
const UPTIME_ERROR_MS = 2000;

export function createElapsedClock({ running, wall, uptime }: ElapsedClockSources = SOURCES): () => number {
  let wallAhead = wall() - running();
  const uptimeAhead = uptime() - running();
  let sleptMs = 0;
  return () => {
    const now = running();
    const ahead = wall() - now;
    if (Math.abs(ahead - wallAhead) > JUMP_MS) {
      // The uptime tells which of the two it was. It is asked only here because that is slow.
      wallAhead = ahead;
      sleptMs = Math.max(sleptMs, uptime() - now - uptimeAhead - UPTIME_ERROR_MS);
    }
    return now + sleptMs;
  };
}
