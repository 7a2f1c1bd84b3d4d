// The native menus of the desktop app: the menu bar, and the context menu for text. All other commands are in the window.
import {
  app,
  type BrowserWindow,
  type ContextMenuParams,
  Menu,
  type MenuItemConstructorOptions,
} from 'electron';
import { developmentUrl } from './window.ts';

/** The keys that also zoom in a browser. The role `zoomIn` alone needs Shift on most keyboards. */
const ZOOM_KEYS: readonly MenuItemConstructorOptions[] = [
  { role: 'zoomIn', accelerator: 'CommandOrControl+=', visible: false },
  { role: 'zoomIn', accelerator: 'CommandOrControl+numadd', visible: false },
  { role: 'zoomOut', accelerator: 'CommandOrControl+numsub', visible: false },
  { role: 'resetZoom', accelerator: 'CommandOrControl+num0', visible: false },
];

export function installMenu(): void {
  const isMac = process.platform === 'darwin';
  const development: MenuItemConstructorOptions[] = app.isPackaged ? [] : [{ role: 'toggleDevTools' }];
  // Shell users press Ctrl+R to search their history, and a reload would clear the console.
  if (developmentUrl !== undefined) development.push({ role: 'reload' });
  Menu.setApplicationMenu(
    Menu.buildFromTemplate([
      ...(isMac ? [{ role: 'appMenu' } as const] : []),
      // Provides Close Window (Cmd+W) on macOS, and Quit on other systems.
      { role: 'fileMenu' },
      { role: 'editMenu' },
      {
        label: 'View',
        submenu: [
          { role: 'resetZoom' },
          { role: 'zoomIn' },
          { role: 'zoomOut' },
          ...ZOOM_KEYS,
          { role: 'togglefullscreen' },
          ...development,
        ],
      },
      // Elsewhere, the standard menu closes the window on Ctrl+W, which terminal users press to delete a word.
      isMac ? { role: 'windowMenu' } : { label: 'Window', submenu: [{ role: 'minimize' }] },
    ]),
  );
}

/** Opens a menu for text fields and selected text. Where the page has a context menu of its own, Electron emits no event. */
export function installContextMenu(window: BrowserWindow): void {
  window.webContents.on('context-menu', (_event, target) => {
    const items = contextItems(target);
    if (items.length > 0) Menu.buildFromTemplate(items).popup({ window, x: target.x, y: target.y });
  });
}

function contextItems({
  isEditable,
  selectionText,
  editFlags,
}: ContextMenuParams): MenuItemConstructorOptions[] {
  if (!isEditable) return selectionText === '' ? [] : [{ role: 'copy' }];
  return [
    { role: 'undo', enabled: editFlags.canUndo },
    { role: 'redo', enabled: editFlags.canRedo },
    { type: 'separator' },
    { role: 'cut', enabled: editFlags.canCut },
    { role: 'copy', enabled: editFlags.canCopy },
    { role: 'paste', enabled: editFlags.canPaste },
    { role: 'selectAll', enabled: editFlags.canSelectAll },
  ];
}
