// Writes and reads the directory of a local cluster in which a wipe could not delete a file.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { openClusterFolder } from '../../src/cluster/local/cluster-folder.ts';

export const FAILED_WIPE_ARCHIVE = 'failed-wipe.tbr';

/** Wipes n3 while its segments cannot be deleted. */
export async function failWipe(path: string, open: typeof openClusterFolder): Promise<void> {
  const folder = await open({ path, wayOut: '' });
  const { unlinkSync } = fs;
  fs.unlinkSync = (file) => {
    if (String(file).endsWith('.log')) throw Object.assign(new Error('not permitted'), { code: 'EPERM' });
    unlinkSync(file);
  };
  try {
    assert.throws(() => folder.wipe(3), /Cannot delete/);
  } finally {
    fs.unlinkSync = unlinkSync;
    await folder.close();
  }
}

/** Returns the failed command of each node, or null if it has none. */
export async function readFailedCommands(path: string, open = openClusterFolder): Promise<(string | null)[]> {
  const folder = await open({ path, wayOut: '' });
  await folder.close();
  return folder.nodes.map(({ failedCommand }) => failedCommand ?? null);
}
