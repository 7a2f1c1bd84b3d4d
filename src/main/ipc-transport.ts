// Carries the calls of src/shared/contract.ts over Electron's IPC. Only calls from the panel's own page are answered; others
// get an error.
import { type BrowserWindow, type IpcMainInvokeEvent, ipcMain } from 'electron';
import { answerRequest, type WindowHost } from '../backend/backend.ts';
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
  const unsubscribe = host.onBatch((batch) => {
    if (!window.isDestroyed()) window.webContents.send('cluster:batch', batch);
  });
  const stopSwitching = host.onSwitched?.(() => {
    if (!window.isDestroyed()) window.webContents.send('cluster:switched', null);
  });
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
