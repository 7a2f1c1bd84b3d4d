// Cleans up after a download that could not be written. Electron leaves the incomplete file and reports no cause.
import { lstatSync, readdirSync, statfsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { removeFile } from '../../engine/node/disk/remove-path.ts';

/** File times come from a coarser clock than `Date.now`. */
const CLOCK_MS = 20;

/** Removes the incomplete file that was created since `startedAt`, and returns the cause as far as it is known. */
export function cleanUpDownload(path: string, totalBytes: number, startedAt: number): string {
  const directory = dirname(path);
  try {
    for (const name of readdirSync(directory)) {
      // If the file exists, Chromium writes to a name such as "backup (1).jsonl" until the download is complete.
      if (![name, name.replace(/ \(\d+\)(?=\.[^.]*$|$)/, '')].includes(basename(path))) continue;
      const { birthtimeMs, mtimeMs, size } = lstatSync(join(directory, name));
      const isNew = (birthtimeMs || mtimeMs) >= startedAt - CLOCK_MS;
      if (isNew && size < totalBytes) removeFile(join(directory, name));
    }
    const { bavail, bsize } = statfsSync(directory);
    return bavail * bsize < totalBytes ? 'the disk has too little free space' : 'the cause is unknown';
  } catch (error) {
    return (error as Error).message;
  }
}
