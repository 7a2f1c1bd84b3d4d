// Skips motion on a click or a key, so that input always acts on the current state.
import { useEffect } from 'react';
import { motionStore, skipMotion } from '../../store/motion-store.ts';

const MODIFIERS = ['Shift', 'Control', 'Alt', 'Meta'];

function skipOn(event: Event): void {
  if (!motionStore.getState().isPlaying) return;
  if (event instanceof KeyboardEvent && MODIFIERS.includes(event.key)) return;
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
