// Cleans up after a download that could not be written. Electron leaves the incomplete file and reports no cause.
import { accessSync, constants, lstatSync, readdirSync, statfsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { removeFile } from '../../engine/node/disk/remove-path.ts';

/** File times come from a coarser clock than `Date.now`. */
const CLOCK_MS = 20;

/** Removes the last incomplete file that was created since `startedAt`, and returns the cause as far as it is known. */
export function cleanUpDownload(path: string, totalBytes: number, startedAt: number): string {
  const directory = dirname(path);
  let newest: { name: string; createdAt: number } | undefined;
  try {
    accessSync(directory, constants.W_OK);
    for (const name of readdirSync(directory)) {
      // If the file exists, Chromium writes to a name such as "backup (1).jsonl" until the download is complete.
      if (![name, name.replace(/ \(\d+\)(?=\.[^.]*$|$)/, '')].includes(basename(path))) continue;
      const { birthtimeMs, mtimeMs, size } = lstatSync(join(directory, name));
      const createdAt = birthtimeMs || mtimeMs;
      // A file from another computer can have a time in the future.
      if (size >= totalBytes || createdAt > Date.now() + CLOCK_MS) continue;
      if (createdAt >= (newest?.createdAt ?? startedAt - CLOCK_MS)) newest = { name, createdAt };
    }
    if (newest) removeFile(join(directory, newest.name));
    const { bavail, bsize } = statfsSync(directory);
    return bavail * bsize < totalBytes ? 'the disk has too little free space' : 'the cause is unknown';
  } catch (error) {
    return (error as Error).message;
  }
}
