// Saves the window's downloads. Chromium writes each into a private directory, and the app then asks where it belongs,
// because Chromium's own dialog on Linux can replace a file without a question, and its files follow the umask.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { app, type BrowserWindow, dialog } from 'electron';
import { removeTree } from '../../engine/node/disk/remove-path.ts';
import type { SavedFile } from '../shared/contract.ts';
import { replaceFile } from './replace-file.ts';

/** Backups, recordings and their exports. The page of a sandbox is meant to be published. */
const PRIVATE_NAME = /^(?!quorumlab-sandbox.*\.html$).*\.(jsonl(\.gz)?|svg|html)$/s;

let lastDirectory: string | null = null;

export function saveDownloads(window: BrowserWindow, stagingDir: string): void {
  // A killed app may have left a download.
  removeTree(stagingDir);
  mkdirSync(stagingDir, { mode: 0o700 });
  window.webContents.session.on('will-download', (_event, item) => {
    const name = item.getFilename();
    const staged = join(stagingDir, randomUUID());
    item.setSavePath(staged);
    item.once('done', async (_done, state) => {
      let saved: SavedFile = { name, path: null };
      if (state === 'interrupted') saved.error = `Writing a temporary file in ${stagingDir} failed.`;
      // A test driver that accepts downloads has put the file elsewhere.
      if (state === 'completed')
        saved = existsSync(staged) ? await save(window, name, staged) : { name, path: name };
      await rm(staged, { force: true });
      if (!window.isDestroyed()) window.webContents.send('file:saved', saved);
    });
  });
}

async function save(window: BrowserWindow, name: string, staged: string): Promise<SavedFile> {
  const path = await choosePath(window, name);
  if (path === null) return { name, path };
  try {
    await replaceFile(staged, path, PRIVATE_NAME.test(name) ? 0o600 : 0o666);
    return { name, path };
  } catch (error) {
    return { name, path: null, error: `Writing ${path} failed: ${(error as Error).message}.` };
  }
}

/** Resolves to null if the user cancels. */
async function choosePath(window: BrowserWindow, name: string): Promise<string | null> {
  for (;;) {
    const defaultPath = join(lastDirectory ?? app.getPath('downloads'), name);
    const { canceled, filePath } = await dialog.showSaveDialog(window, { title: 'Save file', defaultPath });
    if (canceled) return null;
    lastDirectory = dirname(filePath);
    // The dialogs of macOS and Windows have already asked.
    if (process.platform !== 'linux' || !existsSync(filePath)) return filePath;
    const { response } = await dialog.showMessageBox(window, {
      type: 'warning',
      title: 'Replace file',
      message: `Replace ${basename(filePath)}?`,
      detail: `A file with this name already exists in ${lastDirectory}.`,
      buttons: ['Choose another name', 'Replace'],
      defaultId: 0,
      cancelId: 0,
    });
    if (response === 1) return filePath;
  }
}
