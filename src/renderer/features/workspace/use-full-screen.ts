// Enters full screen with Present, and leaves it with Present.
import { useEffect } from 'react';
import { usePanel } from '../../store/panel-context.tsx';

/** Only Chromium has the Keyboard Lock API. */
type LockingNavigator = Navigator & { keyboard?: { lock?: (keys: string[]) => Promise<void> } };

export function useFullScreen(): void {
  const { ui } = usePanel();
  useEffect(
    () =>
      // A subscription runs within the user's gesture, which a browser requires.
      ui.subscribe(({ isPresenting }, before) => {
        if (isPresenting === before.isPresenting) return;
        if (isPresenting) void enterFullScreen();
        else if (document.fullscreenElement) void document.exitFullscreen();
      }),
    [ui],
  );
}

/** Esc still reaches the window where the browser allows that, so closing a menu does not end full screen. */
export async function enterFullScreen(): Promise<void> {
  if (!document.fullscreenEnabled || document.fullscreenElement) return;
  try {
    await document.documentElement.requestFullscreen();
    await (navigator as LockingNavigator).keyboard?.lock?.(['Escape']);
  } catch {
    // The browser has denied the request. Present also works in a window.
  }
}
