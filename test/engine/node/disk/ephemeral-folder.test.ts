import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import {
  makeEphemeralFolder,
  removeAbandonedFolders,
} from '../../../../engine/node/disk/ephemeral-folder.ts';

it('removes what a dead process left, and nothing else', async () => {
  const parent = mkdtempSync(join(tmpdir(), 'quorumlab-ephemeral-'));
  try {
    const own = basename(makeEphemeralFolder(parent));
    const { pid } = spawnSync(process.execPath, ['-e', '']);
    const abandoned = own.replace(`-${process.pid}-`, `-${pid}-`);
    // Of another container, where the process may well run.
    const elsewhere = abandoned.replace(/\d+/, '1');
    const others = ['quorumlab-notes', `quorumlab-${pid}`, `my-${abandoned}`, elsewhere];
    for (const name of [abandoned, ...others]) mkdirSync(join(parent, name, 'n1'), { recursive: true });
    await removeAbandonedFolders(parent);
    expect(readdirSync(parent).sort()).toEqual([own, ...others].sort());
  } finally {
    rmSync(parent, { recursive: true, force: true });
  }
});
