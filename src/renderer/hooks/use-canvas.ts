// A canvas that is painted anew with each render, in CSS pixels and in the colours of the theme.
import { useEffect, useMemo, useRef, useSyncExternalStore } from 'react';
import type { Size } from '../model/cluster/topology-layout.ts';
import { useForcedColors } from './media-queries.ts';
import { useTheme } from './theme.ts';
import { IMAGE_SCALE, useImagedElement } from './use-imaged-element.ts';
import { subscribeToResize } from './use-layout.ts';

/** The font of all texts on canvases. */
export const CANVAS_FONT = '"Inter Variable", "Segoe UI", system-ui, sans-serif';

/** `colour`: the value of a name of tokens.css. */
type Paint = (brush: CanvasRenderingContext2D, colour: (token: string) => string) => void;

export function useCanvas({ width, height }: Size, paint: Paint) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const theme = useTheme();
  const scale = useImagedElement() === null ? 1 : IMAGE_SCALE;
  const isForced = useForcedColors();
  // In Present, resizing the window changes the zoom, and may leave the size in CSS pixels as it is.
  useSyncExternalStore(subscribeToResize, () => window.innerWidth * window.innerHeight);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the colours are the theme's.
  const colour = useMemo(() => {
    const known = new Map<string, string>();
    return (token: string): string => {
      const value = known.get(token) ?? resolvedColour(token);
      known.set(token, value);
      return value;
    };
  }, [theme, isForced]);
  useEffect(() => {
    const element = canvas.current;
    if (element === null || width <= 0 || height <= 0) return;
    const brush = element.getContext('2d');
    if (brush === null) return;
    const ratio = scale * (window.devicePixelRatio || 1) * (element.currentCSSZoom || 1);
    const [across, down] = [Math.round(width * ratio), Math.round(height * ratio)];
    if (element.width !== across) element.width = across;
    if (element.height !== down) element.height = down;
    brush.setTransform(ratio, 0, 0, ratio, 0, 0);
    brush.clearRect(0, 0, width, height);
    paint(brush, colour);
  });
  return canvas;
}

/** Returns a token's color. System colors are resolved, because they differ on a canvas. */
export function resolvedColour(token: string): string {
  const probe = document.head.appendChild(document.createElement('span'));
  probe.style.color = `var(${token})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}
