// Resident memory of this process. The system is asked at most once a second, because it takes half a millisecond.

const FRESH_MS = 1_000;

let bytes = 0;
let askedAt = Number.NEGATIVE_INFINITY;

/** In bytes. `now`: milliseconds of a clock that is the same for all callers. */
export function residentBytes(now: number): number {
  if (now - askedAt >= FRESH_MS || now < askedAt) {
    bytes = process.memoryUsage.rss();
    askedAt = now;
  }
  return bytes;
}
