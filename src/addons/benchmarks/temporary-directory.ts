import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../../../engine/node/disk/remove-path.ts';

/** Runs `work` with a new directory, which is removed when the work ends or the process exits. */
export async function withTemporaryDirectory<T>(
  name: string,
  work: (path: string) => Promise<T>,
): Promise<T> {
  const path = await mkdtemp(join(tmpdir(), `quorumlab-${name}-`));
  const remove = (): void => removeTree(path);
  process.once('exit', remove);
  try {
    return await work(path);
  } finally {
    process.off('exit', remove);
    remove();
  }
}
