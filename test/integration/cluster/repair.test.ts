// Repair and Start over on real processes and files.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tcpDial } from '../../../engine/client/tcp-dial.ts';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { readSurvivor } from '../../../engine/node/disk/survivor.ts';
import { openCluster } from '../../../src/backend/cluster/open-cluster.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { findNodeEntry } from '../../../src/cluster/local/node-entry.ts';
import { supervise } from '../../src/backend/cluster/supervised-cluster.ts';

test('Repair and Start over replace files only after they have copied them', async () => {
  const launcher = createChildProcessLauncher({ entryPath: findNodeEntry() });
  const host = await openCluster({ launcher, dataDir: null, ports: 'any' });
  const { supervisor, write, present, killAll } = await supervise(host, tcpDial);
  // Each key gets its own batch on every node. A node treats damage in its last batch as a torn write and still votes,
  // so a new leader could repair n1 before the files are copied. [W7]
  const [index = 0] = await write('a');
  await write('b');
  await killAll();
  await Promise.all([1, 3].map((id) => supervisor.corruptRecord(id, { index })));

  const obstacle = join(host.folder.path, 'old-files');
  writeFileSync(obstacle, '');
  await expect(supervisor.reset({ keep: true })).rejects.toThrow('No data was changed');
  rmSync(obstacle);

  const [, beforeRepair] = (await supervisor.repair()).split('The old files are in ');
  expect(await present('a', 'b')).toEqual(['a', 'b']);
  const beforeReset = await supervisor.reset({ keep: true });
  const lastIndexIn = async (copy: unknown) =>
    (await readSurvivor(createNodeFileSystem(), join(String(copy), 'n1'))).lastIndex;
  expect(await lastIndexIn(beforeRepair)).toBe(index - 1);
  expect(await lastIndexIn(beforeReset)).toBeGreaterThan(index);
});
