// Lets a component draw itself for an image, which has a higher resolution and no tooltips.
import { createStore, useStore } from 'zustand';

/** An image has this many pixels for each pixel of the screen, in both directions. */
export const IMAGE_SCALE = 2;

/** The element of which an image is being rendered, or null. */
export const imagedElement = createStore<HTMLElement | null>(() => null);

export function useImagedElement(): HTMLElement | null {
  return useStore(imagedElement);
}
