// Fits the text of a presented lesson into its caption, so that the stage keeps its size from step to step.
import { type RefObject, useLayoutEffect } from 'react';
import { subscribeToResize } from '../../hooks/use-layout.ts';

const FONT_SIZES_PX = [22, 20, 18, 17, 16, 15, 14];

/** Chooses the largest font at which the text needs no more than its minimum height. A longer text enlarges the caption. */
export function useCaptionSize(caption: RefObject<HTMLElement | null>, isCaption: boolean): void {
  useLayoutEffect(() => {
    const text = caption.current?.querySelector<HTMLElement>('.lesson-step');
    if (!isCaption || text == null) return;
    const resize = (): void => {
      const heightMin = Number.parseFloat(getComputedStyle(text).minHeight);
      for (const size of FONT_SIZES_PX) {
        text.style.fontSize = `${size}px`;
        if (text.scrollHeight <= Math.ceil(heightMin)) return;
      }
    };
    resize();
    const observer = new MutationObserver(resize);
    observer.observe(text, { childList: true, characterData: true, subtree: true });
    const unsubscribe = subscribeToResize(resize);
    return () => {
      observer.disconnect();
      unsubscribe();
    };
  }, [caption, isCaption]);
}
