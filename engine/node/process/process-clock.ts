// The clock, timers and random numbers of this process, for the pure layers.
import type { Clock } from '../../platform/clock.ts';
import { createElapsedClock } from './elapsed-clock.ts';

/** Milliseconds since 1970, with fractions unless the machine's clock was set after the process has started. */
function wallTime(): number {
  const precise = performance.timeOrigin + performance.now();
  const shown = Date.now();
  return Math.abs(precise - shown) < 2 ? precise : shown;
}

export const PROCESS_CLOCK: Clock = {
  now: () => performance.now(),
  wallTime,
  elapsed: createElapsedClock(),
  random: () => Math.random(),
  after(ms, run) {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
  every(ms, run) {
    const timer = setInterval(run, ms).unref();
    return () => clearInterval(timer);
  },
  nextTurn: (run) => void setImmediate(run),
  soon: (run) => process.nextTick(run),
};

/** Timers that keep the process alive, and the time in whole milliseconds since 1970. */
export const FOREGROUND_CLOCK: Pick<Clock, 'after' | 'wallTime'> = {
  wallTime: () => Date.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};
