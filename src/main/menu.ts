// The menu of the desktop app, with the usual items for editing and zooming. Everything else is in the panel itself.
import { app, Menu } from 'electron';

export function installMenu(): void {
  const development = app.isPackaged
    ? []
    : [{ role: 'toggleDevTools' } as const, { role: 'reload' } as const];
  Menu.setApplicationMenu(
    Menu.buildFromTemplate([
      ...(process.platform === 'darwin' ? [{ role: 'appMenu' } as const] : []),
      // Provides Close Window (Cmd+W) on macOS, and Quit on other systems.
      { role: 'fileMenu' },
      { role: 'editMenu' },
      {
        label: 'View',
        submenu: [
          { role: 'resetZoom' },
          { role: 'zoomIn' },
          { role: 'zoomOut' },
          { role: 'togglefullscreen' },
          ...development,
        ],
      },
      { role: 'windowMenu' },
    ]),
  );
}
