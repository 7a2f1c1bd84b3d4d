// Checks and creates the target of `quorumlab recover`. The target appears with a single rename, once it is complete.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lstat, readdir, realpath, rm, rmdir } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import type { FileSystem } from '../../../engine/replica/storage/files/file-system.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { UnavailableError } from '../common/exit-code.ts';
import { removeAtEnd } from '../common/remove-at-end.ts';
import type { Source } from './recover-source.ts';

interface Target {
  /** The path as the user typed it. */
  shown: string;
  /** The path with all symbolic links resolved. */
  path: string;
}

/** Rejects with a UsageError unless the target is absent or empty, and outside the source. */
export async function checkTarget(shown: string, source: Source): Promise<Target> {
  if (/^~([\\/]|$)/.test(shown))
    throw new UsageError(`--to ${shown} starts with ~, which only a shell expands. Write the full path`);
  const path = await resolveLinks(resolve(shown));
  const fromSource = relative(source.path, path);
  if (fromSource.split(sep)[0] !== '..' && !isAbsolute(fromSource))
    throw new UsageError(
      `--to ${shown} is inside the source, which must not change. Choose a directory outside it`,
    );
  if (/^n\d+$/.test(basename(path)) && existsSync(join(dirname(path), 'cluster.json')))
    throw new UsageError(
      `--to ${shown} is reserved for a node of an existing cluster. Choose a directory outside it`,
    );
  const stats = await lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw new UsageError(`cannot use --to ${shown} (${error.code}). Choose another directory`);
  });
  if (stats !== null && (await readdir(path).catch(() => null))?.length !== 0)
    throw new UsageError(
      `--to ${shown} already exists and is not an empty directory. Choose a new directory`,
    );
  return { shown, path };
}

async function resolveLinks(path: string): Promise<string> {
  const real = await realpath(path).catch(() => null);
  if (real !== null || dirname(path) === path) return real ?? path;
  return join(await resolveLinks(dirname(path)), basename(path));
}

/** Lets `write` fill a temporary directory beside the target, and renames that directory. A failure leaves neither. */
export async function createAtomically<Result>(
  fs: FileSystem,
  { shown, path }: Target,
  write: (folder: string) => Promise<Result>,
): Promise<Result> {
  const parent = dirname(path);
  const partial = join(parent, `.recover-${randomBytes(6).toString('hex')}.partial`);
  let existing = parent;
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing);
  let created = partial;
  try {
    await fs.mkdir(partial);
    removeAtEnd(partial);
    const result = await write(partial);
    await fs.syncFolder(partial);
    // Windows cannot rename onto an empty directory. Both calls fail if the target has gained files.
    if (existsSync(path)) await rmdir(path);
    await fs.rename(partial, path);
    created = path;
    for (let folder = parent; ; folder = dirname(folder)) {
      await fs.syncFolder(folder);
      if (folder === existing) return result;
    }
  } catch (error) {
    await rm(created, { recursive: true, force: true }).catch(() => {});
    throw writeError(shown, error as NodeJS.ErrnoException);
  }
}

function writeError(shown: string, { code = '', message }: NodeJS.ErrnoException): Error {
  const failed = `cannot create ${shown}`;
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return new UnavailableError(`${failed}: the disk is full. Free some space, or choose another disk`);
  if (['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'ENOENT', 'ENOTEMPTY', 'EEXIST'].includes(code))
    return new UsageError(`${failed} (${code}). Choose a new directory inside a writable one`);
  return new UnavailableError(`${failed}: ${message}. Check the disk, or choose another one`);
}
