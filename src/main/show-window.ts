// Decides when the window appears and how large it is.
import type { BrowserWindow, Point, Rectangle, Size } from 'electron';

type WindowSizes = Size & { minWidth: number; minHeight: number };

const DEFAULT_SIZE: Size = { width: 1440, height: 900 };
const SIZE_MIN: Size = { width: 1100, height: 700 };

/**
 * Shows the window once, and returns a function that cancels that. On Wayland, a hidden window may never be painted, so
 * `ready-to-show` alone is not enough.
 */
export function showWhenLoaded(window: BrowserWindow, { isMaximized = false } = {}): () => void {
  let wasShown = false;
  const show = (): void => {
    if (wasShown || window.isDestroyed()) return;
    wasShown = true;
    // Maximizing shows a hidden window, so it must not happen earlier.
    if (isMaximized) window.maximize();
    window.show();
  };
  window.once('ready-to-show', show);
  window.webContents.once('did-finish-load', show);
  window.webContents.once('did-fail-load', show);
  window.webContents.once('render-process-gone', show);
  return () => {
    wasShown = true;
  };
}

/** Returns sizes that fit the work area, which is about 1280 by 672 on a full HD display with 150% scaling. */
export function windowSizes(workArea: Size): WindowSizes {
  // A Wayland compositor without an output reports an empty area.
  const { width, height } = workArea.width > 0 && workArea.height > 0 ? workArea : DEFAULT_SIZE;
  return {
    width: Math.min(DEFAULT_SIZE.width, width),
    height: Math.min(DEFAULT_SIZE.height, height),
    minWidth: Math.min(SIZE_MIN.width, width),
    minHeight: Math.min(SIZE_MIN.height, height),
  };
}

/** Resizes and moves saved bounds as little as possible, so that the whole window is inside the work area. */
export function fitToWorkArea(saved: Rectangle, workArea: Rectangle): WindowSizes & Partial<Point> {
  const sizes = windowSizes(workArea);
  if (workArea.width <= 0 || workArea.height <= 0) return sizes;
  const width = clamp(saved.width, sizes.minWidth, workArea.width);
  const height = clamp(saved.height, sizes.minHeight, workArea.height);
  const x = clamp(saved.x, workArea.x, workArea.x + workArea.width - width);
  const y = clamp(saved.y, workArea.y, workArea.y + workArea.height - height);
  return { ...sizes, x, y, width, height };
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
