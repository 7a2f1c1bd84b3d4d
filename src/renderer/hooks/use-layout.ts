// Chooses the layout of the playground page from its size and its address. Other hosts always have the full layout.
import { useSyncExternalStore } from 'react';
import { useMode } from './panel-context.tsx';

/** `compact` omits the presentation mode and the live timeline. `stacked` also puts the columns below each other. */
type Layout = 'full' | 'compact' | 'stacked';

const PHONE = '(width < 720px)';
const SMALL = '(width < 1100px) or (height < 560px)';

/** Read once, so that a later link does not end the embed mode. */
const IS_EMBEDDED = new URLSearchParams(location.hash.slice(1)).has('embed');

export function useLayout(): Layout {
  const isPage = useMode().host === 'page';
  return useSyncExternalStore(subscribeToResize, () => (isPage ? pageLayout() : 'full'));
}

function pageLayout(): Layout {
  if (matchMedia(PHONE).matches) return 'stacked';
  return IS_EMBEDDED || matchMedia(SMALL).matches ? 'compact' : 'full';
}

export function subscribeToResize(onChange: () => void): () => void {
  window.addEventListener('resize', onChange);
  return () => window.removeEventListener('resize', onChange);
}
