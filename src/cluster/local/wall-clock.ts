// The time of day with a fraction of a millisecond, that never goes back while the process lives.

/** The time of day has whole milliseconds: by less, two clocks do not differ. */
const EXACT_MS = 3;

/** A clock that follows `timeOfDay` forward only; both count milliseconds since the epoch. */
export function risingClock(timeOfDay: () => number): () => number {
  let leaptMs = 0;
  return () => {
    // In this order, a delay between the two readings is no leap.
    const day = timeOfDay();
    const steady = performance.timeOrigin + performance.now();
    if (day - steady > leaptMs + EXACT_MS) leaptMs = day - steady;
    return steady + leaptMs;
  };
}

/** Tells by how many milliseconds `clock` is ahead of `timeOfDay`: 0 unless that was set back, and the same until it is set again. */
export function leadOf(clock: () => number, timeOfDay: () => number): () => number {
  let leadMs = 0;
  return () => {
    const [before, day, after] = [clock(), timeOfDay(), clock()];
    const fits = before - day - EXACT_MS <= leadMs && leadMs <= after - day + EXACT_MS + 1;
    if (!fits) leadMs = Math.max(0, Math.floor(before - day));
    return leadMs;
  };
}

/** Milliseconds since the epoch. */
export const wallClockMs = risingClock(() => Date.now());

/** What is to be added to a time that another process of this machine has just told, to have it by `wallClockMs`. */
export const wallClockLeadMs = leadOf(wallClockMs, () => Date.now());
