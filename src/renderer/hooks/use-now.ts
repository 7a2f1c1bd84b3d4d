// The time, as state that changes by itself: for ages and running stopwatches. Only parts that show one use it.
import { useEffect, useState } from 'react';
import { useCluster, usePanel } from './panel-context.tsx';

/**
 * Milliseconds since the epoch on the clock of what is shown: while that is the past it stands still with it. Renewed
 * every `intervalMs`, unless `running` is false.
 */
export function useNow(intervalMs: number, running = true): number {
  const { cluster } = usePanel();
  const pastAt = useCluster((state) => state.pastAt);
  const now = useWallTime(intervalMs, running && pastAt === null);
  return pastAt ?? now + cluster.aheadMs;
}

/** The same by the real clock, also while the past is shown. */
export function useWallTime(intervalMs: number, running = true): number {
  const [now, setNow] = useState(() => Date.now());
  useEffect(() => {
    if (!running) return;
    setNow(Date.now());
    const timer = setInterval(() => setNow(Date.now()), intervalMs);
    return () => clearInterval(timer);
  }, [intervalMs, running]);
  return now;
}
