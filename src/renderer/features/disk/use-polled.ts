// Repeats a read while its component is mounted and the window is visible.
import { useEffect, useState } from 'react';

const INTERVAL_MS = 500;

interface Polled<T> {
  value: T | null;
  error: string | null;
}

/** Returns the latest result, which stays until a new `read` has finished. An equal result causes no render. */
export function usePolled<T>(read: (() => Promise<T>) | null): Polled<T> {
  const [polled, setPolled] = useState<Polled<T>>({ value: null, error: null });
  useEffect(() => {
    if (read === null) return;
    let isActive = true;
    let timer: ReturnType<typeof setTimeout>;
    let previous = '';
    const poll = async (): Promise<void> => {
      if (!document.hidden) {
        const next = await read().then(
          (value) => ({ value, error: null }),
          (error: Error) => ({ value: null, error: error.message }),
        );
        if (!isActive) return;
        const serialized = JSON.stringify(next);
        if (serialized !== previous) setPolled(next);
        previous = serialized;
      }
      timer = setTimeout(poll, INTERVAL_MS);
    };
    void poll();
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [read]);
  return polled;
}
