// Checks and creates the target of `quorumlab recover`. Its files appear only once all of them are written.
import { existsSync } from 'node:fs';
import { lstat, readdir, realpath, rm } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { UnavailableError } from '../common/exit-code.ts';
import { removeAtEnd } from '../common/remove-at-end.ts';
import { isPartialName, newPartialName, removeLeftovers } from './recover-leftovers.ts';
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
  const fromSource = source.paths.map((each) => relative(each, path));
  if (fromSource.some((each) => each.split(sep)[0] !== '..' && !isAbsolute(each)))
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
  if (stats !== null && !(await isEmpty(path)))
    throw new UsageError(`--to ${shown} ${await describeOccupied(path)}`);
  return { shown, path };
}

/** Nothing proves that a recovery wrote the other files or that no node has used them, so the user must remove them. */
async function describeOccupied(path: string): Promise<string> {
  const names = await readdir(path).catch((): string[] => []);
  const partial = names.find(isPartialName);
  const advice = 'delete its contents and repeat the command. Otherwise, choose a new directory';
  if (partial !== undefined && names.some((name) => moveRank(name) === 0))
    return `contains ${partial} and node files, as an interrupted recovery leaves them. Do not start a node on it. If no recovery is running and no node has run on it, ${advice}`;
  if (names.some((name) => name.startsWith('recovered-')) && names.includes('node.json'))
    return `already exists and contains the result of an earlier recovery. If no node has run on it, ${advice}`;
  return 'already exists and is not an empty directory. Choose a new directory';
}

/** A new ext4 file system contains lost+found. */
async function isEmpty(path: string): Promise<boolean> {
  const names = await readdir(path).catch(() => null);
  return names?.every((name) => name === 'lost+found' || isPartialName(name)) ?? false;
}

async function resolveLinks(path: string): Promise<string> {
  const real = await realpath(path).catch(() => null);
  if (real !== null || dirname(path) === path) return real ?? path;
  return join(await resolveLinks(dirname(path)), basename(path));
}

/**
 * Lets `write` fill a temporary directory, and moves the result to the target. A failure removes everything that was written.
 * An existing target may be a mount point, which cannot be replaced, so it holds the temporary directory itself.
 */
export async function createTarget<Result>(
  fs: FileSystem,
  { shown, path }: Target,
  write: (folder: string) => Promise<Result>,
): Promise<Result> {
  let existing = path;
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing);
  const parent = existing === path ? path : dirname(path);
  for (const directory of [dirname(path), path]) await removeLeftovers(directory);
  const partial = join(parent, newPartialName());
  const created = [partial];
  const move = async (from: string, to: string): Promise<void> => {
    await fs.rename(from, to);
    created.push(to);
  };
  try {
    await fs.mkdir(partial);
    removeAtEnd(partial);
    const result = await write(partial);
    await fs.syncFolder(partial);
    if (existing === path) {
      if (!(await isEmpty(path))) throw Object.assign(new Error('not empty'), { code: 'ENOTEMPTY' });
      for (const name of (await readdir(partial)).sort((a, b) => moveRank(a) - moveRank(b))) {
        await move(join(partial, name), join(path, name));
        await fs.syncFolder(path);
      }
      await rm(partial, { recursive: true });
    } else await move(partial, path);
    for (let folder = parent; ; folder = dirname(folder)) {
      await fs.syncFolder(folder);
      if (folder === existing) return result;
    }
  } catch (error) {
    for (const each of created.reverse()) await rm(each, { recursive: true, force: true }).catch(() => {});
    throw writeError(shown, error as NodeJS.ErrnoException);
  }
}

/**
 * Orders the moves so that an interruption leaves nothing that starts with partial data. With node.json in place, a node
 * requires the cluster ID, which is reported last. A local cluster has its whole node before it has cluster.json.
 */
function moveRank(name: string): number {
  return name === 'node.json' || name === 'n1' ? 0 : 1;
}

function writeError(shown: string, { code = '', message }: NodeJS.ErrnoException): Error {
  const failed = `cannot create ${shown}`;
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return new UnavailableError(`${failed}: the disk is full. Free some space, or choose another disk`);
  if (['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'ENOENT', 'ENOTEMPTY', 'EEXIST'].includes(code))
    return new UsageError(`${failed} (${code}). Choose a new directory inside a writable one`);
  return new UnavailableError(`${failed}: ${message}. Check the disk, or choose another one`);
}
