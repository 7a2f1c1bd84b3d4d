// Recordings and lessons that somebody opens with the desktop app: by a double click, as arguments, or in a second start. The
// window reads them over its own scheme, which serves no other file of this machine.
import { open, stat } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { BrowserWindow } from 'electron';
import type { OpenedFile } from '../shared/contract.ts';
import { isOpenable } from '../shared/openable.ts';
import { UsageError } from '../shared/usage-error.ts';

const FOLDER = '/opened/';

/** The recordings and lessons among the arguments of a start. `folder`: where relative names begin. */
export function filesAmong(args: readonly string[], folder: string): string[] {
  return args
    .filter((arg) => !arg.startsWith('-') && isOpenable(arg))
    .map((arg) => (arg.startsWith('file:') ? pathOfUrl(arg) : resolve(folder, arg)));
}

function pathOfUrl(url: string): string {
  try {
    return fileURLToPath(url);
  } catch (error) {
    throw new UsageError(`cannot open "${url}" (${(error as Error).message}). Pass the file's path instead.`);
  }
}

export class OpenedFiles {
  readonly #paths: string[] = [];
  /** Those before it is there wait for it. */
  #window: BrowserWindow | null = null;
  #told = 0;

  get isEmpty(): boolean {
    return this.#paths.length === 0;
  }

  open(paths: readonly string[]): void {
    this.#paths.push(...paths);
    this.#tell();
  }

  /** To be called when the window has loaded. */
  showIn(window: BrowserWindow): void {
    this.#window = window;
    this.#tell();
  }

  #tell(): void {
    if (this.#window === null || this.#window.isDestroyed()) return;
    for (; this.#told < this.#paths.length; this.#told += 1) {
      const name = basename(this.#paths[this.#told] ?? '');
      const opened: OpenedFile = { name, url: `${FOLDER}${this.#told}` };
      this.#window.webContents.send('file:opened', opened);
    }
  }

  /** Returns null if `pathname` names no opened file. Rejects if the file cannot be read. */
  async read(pathname: string): Promise<Readable | null> {
    const path = pathname.startsWith(FOLDER) ? this.#paths[Number(pathname.slice(FOLDER.length))] : undefined;
    if (path === undefined || !(await stat(path)).isFile()) return null;
    return (await open(path)).createReadStream();
  }
}
