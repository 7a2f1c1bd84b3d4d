// Carries the calls of src/shared/contract.ts over Electron's IPC. Only calls from the panel's own page are answered; others
// get an error.
import { type BrowserWindow, type IpcMainInvokeEvent, ipcMain } from 'electron';
import { answerRequest, type WindowHost } from '../backend/backend.ts';
import type { PushChannel } from '../shared/contract.ts';
import { isWindowUrl } from './window.ts';

export function registerCalls(window: BrowserWindow, host: WindowHost): void {
  ipcMain.handle('call', (event, channel: unknown, argument: unknown) =>
    isFromPanel(event, window)
      ? answerRequest(host, String(channel), argument)
      : { ok: false, message: `${channel} was rejected because it did not come from the app's window.` },
  );
}

/** Sends the host's batches and cluster switches to the window until it is closed. */
export function forwardBatches(window: BrowserWindow, host: WindowHost): void {
  const send = (channel: PushChannel, payload: unknown): void => {
    if (!window.isDestroyed() && !window.webContents.isCrashed()) window.webContents.send(channel, payload);
  };
  const subscribe = (): (() => void) => host.onBatch((batch) => send('cluster:batch', batch));
  let unsubscribe = subscribe();
  // The host counts a dead page as a visible window until its subscription ends.
  window.webContents.on('render-process-gone', () => {
    unsubscribe();
    unsubscribe = subscribe();
  });
  const stopSwitching = host.onSwitched?.(() => send('cluster:switched', null));
  window.once('closed', () => {
    unsubscribe();
    stopSwitching?.();
  });
}

function isFromPanel(event: IpcMainInvokeEvent, window: BrowserWindow): boolean {
  if (window.isDestroyed() || event.sender !== window.webContents) return false;
  const frame = event.senderFrame;
  return frame !== null && frame === window.webContents.mainFrame && isWindowUrl(frame.url);
}
