// Waiting times between attempts. They double each time, and are partly random, so that many clients that lost the same
// node do not all come back at the same moment.

/** Returns a random delay of 50% to 100% of `min(maxMs, baseMs * 2^attempt)`. `attempt` starts at 0. */
export function backoffMs(
  random: () => number,
  { attempt, baseMs, maxMs }: { attempt: number; baseMs: number; maxMs: number },
): number {
  const full = Math.min(maxMs, baseMs * 2 ** Math.min(attempt, 30));
  return full * (0.5 + random() / 2);
}
