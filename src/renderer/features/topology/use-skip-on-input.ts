// Skips motion on a click or a key, so that input always acts on the current state.
import { useEffect } from 'react';
import { MODIFIER_KEYS } from '../../model/keyboard.ts';
import { motionStore, skipMotion } from '../../store/motion-store.ts';

function skipOn(event: Event): void {
  if (!motionStore.getState().isPlaying) return;
  if (event instanceof KeyboardEvent && MODIFIER_KEYS.includes(event.key)) return;
  if (event.target instanceof Element && event.target.closest('[data-keeps-motion]') !== null) return;
  skipMotion();
}

export function useSkipOnInput(): void {
  useEffect(() => {
    for (const type of ['pointerdown', 'keydown']) window.addEventListener(type, skipOn, { capture: true });
    return () => {
      for (const type of ['pointerdown', 'keydown'])
        window.removeEventListener(type, skipOn, { capture: true });
    };
  }, []);
}
