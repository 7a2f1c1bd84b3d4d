// Saves the window's downloads. Chromium writes each into a private directory, and the app then asks where it belongs,
// because Chromium's own dialog on Linux can replace a file without a question, and its files follow the umask. If the
// volume of that directory is full, the download is repeated into a private directory at the chosen location.
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { app, type BrowserWindow, type DownloadItem, dialog } from 'electron';
import { removeTree } from '../../engine/node/disk/remove-path.ts';
import type { SavedFile } from '../shared/contract.ts';
import { replaceFile } from './replace-file.ts';

/** The page of a sandbox and the image of a drawing are meant to be published. Every other file is private. */
const PUBLIC_NAME = /^quorumlab-sandbox.*\.html$|\.png$/s;

let lastDirectory: string | null = null;

export function saveDownloads(window: BrowserWindow, stagingDir: string): void {
  // A killed app may have left a download.
  removeTree(stagingDir);
  // On a full volume, the download fails too, and is then repeated.
  mkdir(stagingDir, { mode: 0o700 }).catch(() => {});
  /** The receivers of repeated downloads, by URL. */
  const repeated = new Map<string, (item: DownloadItem) => void>();
  const repeat = (url: string, path: string): Promise<string> =>
    new Promise((resolve) => {
      repeated.set(url, (item) => resolve(download(item, path)));
      window.webContents.downloadURL(url);
    });
  window.webContents.session.on('will-download', async (_event, item) => {
    const [name, url] = [item.getFilename(), item.getURL()];
    const receive = repeated.get(url);
    if (repeated.delete(url)) return receive?.(item);
    const staged = join(stagingDir, randomUUID());
    const state = await download(item, staged);
    let saved: SavedFile = { name, path: null };
    if (state === 'interrupted')
      saved = await save(window, name, (path, mode) => saveBeside(path, mode, (file) => repeat(url, file)));
    // A test driver that accepts downloads has put the file elsewhere.
    else if (state === 'completed' && !existsSync(staged)) saved.path = name;
    else if (state === 'completed')
      saved = await save(window, name, (path, mode) => replaceFile(staged, path, mode));
    await rm(staged, { force: true });
    if (!window.isDestroyed()) window.webContents.send('file:saved', saved);
  });
}

/** Resolves to the final state of the download. */
function download(item: DownloadItem, path: string): Promise<string> {
  item.setSavePath(path);
  return new Promise((resolve) => item.once('done', (_event, state) => resolve(state)));
}

async function saveBeside(
  path: string,
  mode: number,
  downloadTo: (file: string) => Promise<string>,
): Promise<void> {
  const directory = await mkdtemp(join(dirname(path), 'quorumlab-'));
  try {
    const file = join(directory, 'download');
    if ((await downloadTo(file)) !== 'completed') throw new Error('the volume may be full');
    await replaceFile(file, path, mode);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function save(
  window: BrowserWindow,
  name: string,
  write: (path: string, mode: number) => Promise<void>,
): Promise<SavedFile> {
  const path = await choosePath(window, name);
  if (path === null) return { name, path };
  try {
    await write(path, PUBLIC_NAME.test(name) ? 0o666 : 0o600);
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
