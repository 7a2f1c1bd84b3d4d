// Copies a cluster's files before they are replaced. The application never deletes these copies.
import { existsSync } from 'node:fs';
import { copyFile, mkdir, open, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';

/** Copies those of `names` that exist in `root` to a new directory, and resolves to its path when the copy is durable. */
export async function keepCopy(root: string, names: readonly string[]): Promise<string> {
  const target = join(root, 'old-files', new Date().toISOString().replace(/[:.]/g, '-'));
  const present = names.filter((name) => existsSync(join(root, name)));
  try {
    await copyEntries(root, target, present);
    for (const parent of [dirname(target), root]) await createNodeFileSystem().syncFolder(parent);
    return target;
  } catch (error) {
    await rm(target, { recursive: true, force: true }).catch(() => undefined);
    throw new Error(
      `Cannot copy the old files to ${target} (${(error as Error).message}). No data was changed. Check the free space and the permissions, then try again.`,
    );
  }
}

async function copyEntries(source: string, target: string, names: readonly string[]): Promise<void> {
  await mkdir(target, { recursive: true, mode: 0o700 });
  // A killed node leaves its lock file and socket behind.
  for (const name of names.filter((each) => !/^lock(\.|$)/.test(each))) {
    const [from, to] = [join(source, name), join(target, name)];
    if ((await stat(from)).isDirectory()) await copyEntries(from, to, await readdir(from));
    else {
      await copyFile(from, to);
      const file = await open(to, 'r+');
      await file.sync().finally(() => file.close());
    }
  }
  await createNodeFileSystem().syncFolder(target);
}
