// Copies a file so that its target holds either the old content or all of the new content.
import { randomUUID } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { realpath, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { renameDurably } from '../../engine/node/disk/durable-rename.ts';

/** Follows a symbolic link at `path`. The file gets `mode`, but never wider permissions than the file that it replaces. */
export async function replaceFile(source: string, path: string, mode: number): Promise<void> {
  const target = await realpath(path).catch(() => path);
  const replaced = await stat(target).catch(() => null);
  if (replaced?.isFile() === false) throw new Error('it is not a regular file');
  const partial = join(dirname(target), `quorumlab-${randomUUID()}.partial`);
  try {
    const options = { mode: mode & (replaced?.mode ?? mode), flags: 'wx', flush: true };
    await pipeline(createReadStream(source), createWriteStream(partial, options));
    renameDurably(partial, target);
  } finally {
    await rm(partial, { force: true });
  }
}
