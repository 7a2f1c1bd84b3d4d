// Hooks for the display preferences of the system.
import { useSyncExternalStore } from 'react';

function createMediaHook(query: string): () => boolean {
  const media = typeof matchMedia === 'function' ? matchMedia(query) : null;
  const subscribe = (changed: () => void): (() => void) => {
    media?.addEventListener('change', changed);
    return () => media?.removeEventListener('change', changed);
  };
  return () => useSyncExternalStore(subscribe, () => media?.matches ?? false);
}

export const useReducedMotion = createMediaHook('(prefers-reduced-motion: reduce)');
export const usePrefersLight = createMediaHook('(prefers-color-scheme: light)');
export const useForcedColors = createMediaHook('(forced-colors: active)');
