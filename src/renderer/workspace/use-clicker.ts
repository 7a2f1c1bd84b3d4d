// Detects whether a speaker is using a clicker, so that Present can hide the controls that need a pointer.
import { useEffect } from 'react';
import { isClickerKey } from '../browser/clicker-keys.ts';

/** Sets `data-clicker` on the root from a clicker's key until the pointer moves or Tab is pressed. */
export function useClicker(isEnabled: boolean): void {
  useEffect(() => {
    if (!isEnabled) return;
    const mark = (isClicker: boolean) => document.documentElement.toggleAttribute('data-clicker', isClicker);
    const onKey = (event: KeyboardEvent): void => {
      if (event.key === 'Tab') mark(false);
      else if (isClickerKey(event)) mark(true);
    };
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    window.addEventListener('keydown', onKey, options);
    window.addEventListener('pointermove', () => mark(false), options);
    window.addEventListener('pointerdown', () => mark(false), options);
    return () => {
      listening.abort();
      mark(false);
    };
  }, [isEnabled]);
}
