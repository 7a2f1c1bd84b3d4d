// The clock for leases. It must also count while the machine sleeps, because followers may wait out their promises then.
// On Linux the monotonic clock stops during sleep, but the wall clock has then jumped ahead of it. `Clock.elapsed` is of
// no use here: it may miss two seconds of sleep. [R5]

/** Smaller differences are due to rounding, or to a wall clock that is being adjusted slowly. */
const DIFFERENCE_MS_MIN = 5;

export interface Clocks {
  /** Milliseconds, both. */
  monotonic: () => number;
  wall: () => number;
}

/**
 * Returns milliseconds that never go back. A wall clock that is set forward makes them jump too, which only ends a lease
 * too early.
 */
export function createLeaseClock({ monotonic, wall }: Clocks): () => number {
  let monotonicBefore = monotonic();
  let wallBefore = wall();
  let sleptMs = 0;
  return () => {
    const monotonicNow = monotonic();
    const wallNow = wall();
    const aheadMs = wallNow - wallBefore - (monotonicNow - monotonicBefore);
    if (aheadMs >= DIFFERENCE_MS_MIN) sleptMs += aheadMs;
    monotonicBefore = monotonicNow;
    wallBefore = wallNow;
    return monotonicNow + sleptMs;
  };
}
