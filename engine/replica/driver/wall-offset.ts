// Turns times of the monotonic clock into those of the wall clock.
import type { Clock } from '../../platform/clock.ts';

/** Two looks at a clock that are further apart had something between them. */
const APART_MS_MAX = 0.2;
const TRIES_MAX = 4;

/**
 * Milliseconds to add to a time of `now`. On a busy machine a process may be set aside between its looks at the two clocks, which
 * would shift every time by as much: then it looks again.
 */
export function wallOffsetOf(clock: Pick<Clock, 'now' | 'wallTime'>): number {
  for (let tries = 1; ; tries++) {
    const before = clock.now();
    const offset = clock.wallTime() - before;
    if (clock.now() - before <= APART_MS_MAX || tries === TRIES_MAX) return offset;
  }
}
