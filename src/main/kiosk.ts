// Prepares the window for unattended use by visitors. These restrictions do not depend on the page.
import { type BrowserWindow, Menu, powerSaveBlocker } from 'electron';

/** Call this before the app is ready. Electron then installs its default menu, which cannot be removed on macOS. */
export function suppressDefaultMenu(): void {
  Menu.setApplicationMenu(null);
}

/** Call this before the page is loaded. */
export function enterKiosk(window: BrowserWindow): void {
  const { webContents } = window;
  powerSaveBlocker.start('prevent-display-sleep');
  // Kiosk mode would show a window that is still hidden.
  window.once('show', () => window.setKiosk(true));
  webContents.session.on('will-download', (event) => event.preventDefault());
  // Electron has no event for the file dialog of a page. The DevTools protocol can keep it from opening.
  webContents.debugger.attach();
  void webContents.debugger.sendCommand('Page.enable');
  void webContents.debugger.sendCommand('Page.setInterceptFileChooserDialog', { enabled: true });
}
