// Whether the person asked the system for less motion.
import { useSyncExternalStore } from 'react';

const media = typeof matchMedia === 'function' ? matchMedia('(prefers-reduced-motion: reduce)') : null;

function subscribe(changed: () => void): () => void {
  media?.addEventListener('change', changed);
  return () => media?.removeEventListener('change', changed);
}

export function useReducedMotion(): boolean {
  return useSyncExternalStore(subscribe, () => media?.matches ?? false);
}
