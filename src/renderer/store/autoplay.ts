// The window's part of autoplay: it reports a visitor's input, and reads the state. It outlives the switches of clusters.
import { create } from 'zustand';
import type { AutoplayState } from '../../shared/autoplay.ts';
import type { AppInfo, Bridge } from '../../shared/contract.ts';
import { disableStorage } from '../browser/remember.ts';
import { isShortcut } from '../model/keyboard.ts';
import { PanelStoppedError } from '../transport/websocket-bridge.ts';

const POLL_MS = 500;
/** Ctrl or ⌘ with Shift and this letter ends autoplay. */
const EXIT_LETTER = 'x';

/** Null until the backend has reported it, and outside autoplay. */
export const useAutoplay = create<AutoplayState | null>(() => null);

/** Whether the process that served autoplay to this browser has stopped. */
export const useHasAutoplayEnded = create<boolean>(() => false);

let hasEntered = false;

export function isInAutoplay(): boolean {
  return hasEntered;
}

/** Hands the window to visitors for the rest of the page's life. Stores that already exist may hold the user's data. */
export function enterAutoplay(bridge: Bridge, host: AppInfo['host']): void {
  hasEntered = true;
  disableStorage();
  // The connection notice reports any other failure.
  const onFailure = (error: unknown): void => {
    if (error instanceof PanelStoppedError) useHasAutoplayEnded.setState(true);
  };
  const update = (channel: 'autoplay:state' | 'autoplay:pause'): void =>
    void bridge.call(channel, undefined).then(useAutoplay.setState, onFailure);
  update('autoplay:state');
  setInterval(() => update('autoplay:state'), POLL_MS);
  const onInput = (event: Event): void => {
    if (event instanceof KeyboardEvent && event.shiftKey && isShortcut(event, EXIT_LETTER)) {
      event.preventDefault();
      if (host === 'page') location.hash = '';
      else bridge.call('autoplay:exit', undefined).catch(() => {});
    } else update('autoplay:pause');
  };
  for (const type of ['pointerdown', 'keydown']) addEventListener(type, onInput, { capture: true });
  // The clipboard and dropped files belong to the user.
  for (const type of ['paste', 'dragenter', 'dragover', 'drop'])
    addEventListener(type, block, { capture: true });
  if (host !== 'desktop') keepDisplayAwake();
}

function block(event: Event): void {
  event.preventDefault();
  event.stopImmediatePropagation();
}

/** A browser releases the lock when the page is hidden, and offers none to a page that is served over plain HTTP. */
function keepDisplayAwake(): void {
  const request = (): void => void navigator.wakeLock?.request().catch(() => {});
  request();
  document.addEventListener('visibilitychange', request);
}
