// Fits the text of a lesson's step into its room, so that the reader need not scroll.
import { type RefObject, useLayoutEffect } from 'react';
import { subscribeToResize } from '../../hooks/use-layout.ts';

const FONT_SIZES_PX = [22, 20, 18, 17, 16, 15, 14];

export function useTextSize(panel: RefObject<HTMLElement | null>, isCaption: boolean): void {
  useLayoutEffect(() => {
    const text = panel.current?.querySelector<HTMLElement>('.lesson-step');
    if (text == null) return;
    const resize = (): void => (isCaption ? fitCaption(text) : fitColumn(text));
    resize();
    const observer = new MutationObserver(resize);
    observer.observe(text, { childList: true, characterData: true, subtree: true });
    const unsubscribe = subscribeToResize(resize);
    return () => {
      observer.disconnect();
      unsubscribe();
    };
  }, [panel, isCaption]);
}

/** Chooses the largest font at which the text needs no more than its minimum height, so that the stage keeps its size. A longer text enlarges the caption. */
function fitCaption(text: HTMLElement): void {
  const heightMin = Number.parseFloat(getComputedStyle(text).minHeight);
  for (const size of FONT_SIZES_PX) {
    text.style.fontSize = `${size}px`;
    if (text.scrollHeight <= Math.ceil(heightMin)) return;
  }
}

/** Reduces the style sheet's font until the step's text fits. The messages that follow the text can still scroll. */
function fitColumn(text: HTMLElement): void {
  const parts = text.querySelector<HTMLElement>('.lesson-parts');
  if (parts === null) return;
  text.style.fontSize = '';
  const { fontSize, paddingTop } = getComputedStyle(text);
  const roomPx = () => text.clientHeight - Number.parseFloat(paddingTop);
  for (const size of FONT_SIZES_PX.filter((each) => each < Number.parseFloat(fontSize))) {
    if (parts.offsetHeight <= roomPx()) return;
    text.style.fontSize = `${size}px`;
  }
}
