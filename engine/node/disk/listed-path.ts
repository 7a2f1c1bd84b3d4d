// Resolves the letter case of a path. FUSE drivers for exFAT and FAT32 report another inode number for each spelling of
// one directory, and `realpath` keeps the caller's spelling.
import { existsSync } from 'node:fs';
import { readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

/** Returns the real path, with each name spelled as its parent directory lists it. */
export async function listedPath(path: string): Promise<string> {
  return respell(await realpath(path));
}

async function respell(path: string): Promise<string> {
  if (dirname(path) === path) return path;
  const parent = await respell(dirname(path));
  const name = basename(path);
  const lower = name.toLowerCase();
  const upper = name.toUpperCase();
  const ignoresCase = lower !== upper && existsSync(join(parent, name === lower ? upper : lower));
  // A parent may grant access to its entries and still forbid listing them.
  const names = ignoresCase ? await readdir(parent).catch((): string[] => []) : [];
  const listed = names.includes(name) ? name : names.find((each) => each.toLowerCase() === lower);
  return join(parent, listed ?? name);
}
