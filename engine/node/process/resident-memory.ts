// Resident memory of this process. The system is asked at most once a second, because it takes half a millisecond.

const FRESH_MS = 1_000;

/** Returns a function that gives the bytes. `now` is in milliseconds. */
export function createResidentBytes(): (now: number) => number {
  let bytes = 0;
  let askedAt = Number.NEGATIVE_INFINITY;
  return (now) => {
    if (now - askedAt >= FRESH_MS || now < askedAt) {
      bytes = process.memoryUsage.rss();
      askedAt = now;
    }
    return bytes;
  };
}
