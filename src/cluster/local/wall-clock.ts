// The time of day with a fraction of a millisecond, that never goes back while the process lives.
import { readClocks } from '../../../engine/node/process/clock-reading.ts';
import type { ClockReading } from '../../../engine/protocol/control/control.ts';

/** The time of day has whole milliseconds: by less, two clocks do not differ. */
const EXACT_MS = 3;
/** A node's wall clock may have whole milliseconds, so its measured offset varies by this much. */
const JITTER_MS = 1;
/** A larger change between two readings is a step of the clock, and not drift. */
const DRIFT_MS_MAX = 100;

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

/** No clock has stepped since `measuredSince`, so the lead holds from then on. It is absent without a measurement. */
type NodeLead = { leadMs: number; measuredSince?: number };

/**
 * Returns a function that measures, from the reading in each report, what to add to a node's times to convert them to `clock`.
 * The result changes only if a clock does, so that the node's reports keep their order.
 */
export function nodeLeadOf(clock: () => number): (reading: ClockReading | undefined) => NodeLead {
  let leadMs = 0;
  let measuredSince = clock();
  let offsetMs: number | undefined;
  return (reading) => {
    if (reading === undefined) return { leadMs: wallClockLeadMs() };
    const own = readClocks(clock);
    // The monotonic clock is not shared, for example because a test runner has replaced it.
    if (own.monotonicMs < reading.monotonicMs - JITTER_MS) return { leadMs: wallClockLeadMs() };
    const measuredMs = own.wallOffsetMs - reading.wallOffsetMs;
    const stepsMs = offsetMs === undefined ? [] : [reading.wallOffsetMs - offsetMs, measuredMs - leadMs];
    if (stepsMs.some((stepMs) => Math.abs(stepMs) > DRIFT_MS_MAX)) measuredSince = clock();
    offsetMs = reading.wallOffsetMs;
    if (Math.abs(measuredMs - leadMs) > JITTER_MS) leadMs = measuredMs;
    return { leadMs, measuredSince };
  };
}
