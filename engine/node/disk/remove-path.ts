// Removes files and directories synchronously. Use it instead of fs.rmSync, which on Windows, in Node.js 23 to 24.13,
// silently skips a path with a non-ASCII character (nodejs/node#61067).
import fs from 'node:fs';
import { format, join, parse } from 'node:path';
import { isBusy, retryWhileBusySync } from './retry-busy.ts';

/** Removes a file or a link, if it exists. Throws for a directory. */
export function removeFile(path: string): void {
  retryWhileBusySync(() => ignoreMissing(() => fs.unlinkSync(path)));
}

/** Removes `path` and its contents, but not the target of a symbolic link or junction. Throws if anything remains. */
export function removeTree(path: string): void {
  // With a trailing separator, lstat would follow a link.
  const root = format(parse(path));
  // A directory is not empty while Windows defers a deletion, or if an exiting process has added a file.
  retryWhileBusySync(
    () => removeEntry(root),
    (error) => isBusy(error) || (error as NodeJS.ErrnoException).code === 'ENOTEMPTY',
  );
}

function removeEntry(path: string): void {
  ignoreMissing(() => {
    // lstat reports a junction as a link. On Windows, unlink also removes junctions and read-only files.
    const stats = fs.lstatSync(path);
    if (!stats.isDirectory()) return fs.unlinkSync(path);
    if (process.platform === 'win32' && (stats.mode & 0o200) === 0) fs.chmodSync(path, 0o700);
    for (const name of fs.readdirSync(path)) removeEntry(join(path, name));
    fs.rmdirSync(path);
  });
}

function ignoreMissing(operation: () => void): void {
  try {
    operation();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
