// Detects that an open log file was deleted or replaced. Writes and fsyncs through its descriptor still succeed, but the
// next start would not find their data. [W16]
import fs from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { LostFile } from '../../replica/runtime/node-platform.ts';

const CHECK_INTERVAL_MS = 1000;
/** The errors of `stat` that prove that the path leads to no file. Other errors leave the question open. */
const MISSING_CODES: ReadonlySet<string | undefined> = new Set(['ENOENT', 'ENOTDIR', 'ESTALE']);

const fstat = promisify(fs.fstat);

export class OpenFilesWatch {
  readonly #files = new Map<string, { fd: number; absolutePath: string }>();

  /** Watches the file. Returns a function that ends the watch, which the caller runs before it closes `fd`. */
  add(path: string, fd: number): () => void {
    const file = { fd, absolutePath: toAbsolute(path) };
    this.#files.set(path, file);
    return () => {
      if (this.#files.get(path) === file) this.#files.delete(path);
    };
  }

  /** Ends the watch of a file that this process is about to delete or rename. */
  remove(path: string): void {
    this.#files.delete(path);
  }

  /** Returns a watched file that is no longer at its path, or null if none was found. */
  async findLost(): Promise<LostFile | null> {
    for (const [path, file] of [...this.#files]) {
      const how = await compare(file.absolutePath, file.fd);
      // The file may have been closed or deleted on purpose during the comparison.
      if (how !== null && this.#files.get(path) === file) return { path, how };
    }
    return null;
  }

  /** Checks the files every second, and calls `onLost` at most once. Returns a function that stops the checks. */
  start(onLost: (file: LostFile) => void): () => void {
    let isStopped = false;
    const timer = setTimeout(async () => {
      const lost = await this.findLost();
      if (isStopped) return;
      if (lost === null) timer.refresh();
      else onLost(lost);
    }, CHECK_INTERVAL_MS).unref();
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  }
}

/** Returns the path that a restart would open. A relative path would follow a renamed working directory. */
function toAbsolute(path: string): string {
  if (process.platform === 'win32') return resolve(path);
  // Not normalized, because `..` after a symbolic link leads to the parent of its target.
  return isAbsolute(path) ? path : `${process.cwd()}/${path}`;
}

async function compare(path: string, fd: number): Promise<LostFile['how'] | null> {
  try {
    const named = await fs.promises.stat(path, { bigint: true });
    const open = await fstat(fd, { bigint: true });
    // On Windows, `stat` and `fstat` can report different devices for one file.
    const isSameDevice = process.platform === 'win32' || named.dev === open.dev;
    return isSameDevice && named.ino === open.ino ? null : 'replaced';
  } catch (error) {
    return MISSING_CODES.has((error as NodeJS.ErrnoException).code) ? 'missing' : null;
  }
}
