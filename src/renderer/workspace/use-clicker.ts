// Detects whether a speaker is using a clicker, so that Present can hide the controls that need a pointer.
import { useEffect } from 'react';
import { isOpen } from '../browser/focus-console.ts';

const CLICKER_KEY = /^(Page|Arrow)/;
/** The arrow keys of these parts do not move through the lesson. */
const CONTROLS = '.top-bar, .prompt-bar, .tab-panel, .lesson-messages';

/** Sets `data-clicker` on the root from a clicker's key until the pointer moves or Tab is pressed. */
export function useClicker(isEnabled: boolean): void {
  useEffect(() => {
    if (!isEnabled) return;
    const mark = (isClicker: boolean) => document.documentElement.toggleAttribute('data-clicker', isClicker);
    const onKey = ({ key, target }: KeyboardEvent): void => {
      const isForControl = key.startsWith('Arrow') && target instanceof Element && target.closest(CONTROLS);
      if (key === 'Tab') mark(false);
      else if (CLICKER_KEY.test(key) && !isForControl && !isOpen()) mark(true);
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
