// Passes a value on at fixed intervals. Each user has another offset, so that several expensive parts are never drawn in the same
// frame.
import { useEffect, useRef, useState } from 'react';

/** Returns `value` as it was at the last interval. The first interval begins after `offsetMs`. */
export function useStaggered<T>(
  value: T,
  { intervalMs, offsetMs }: { intervalMs: number; offsetMs: number },
): T {
  const [shown, setShown] = useState(() => value);
  const latest = useRef(value);
  latest.current = value;
  useEffect(() => {
    let timer: ReturnType<typeof setInterval> | undefined;
    const take = () => setShown(() => latest.current);
    const first = setTimeout(() => {
      take();
      timer = setInterval(take, intervalMs);
    }, offsetMs);
    return () => {
      clearTimeout(first);
      clearInterval(timer);
    };
  }, [intervalMs, offsetMs]);
  return shown;
}
