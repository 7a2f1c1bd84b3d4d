// Asks the browser for full screen.

/** Only Chromium has the Keyboard Lock API. */
type LockingNavigator = Navigator & { keyboard?: { lock?: (keys: string[]) => Promise<void> } };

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
