// Needs root, a loop device, exfatprogs and exfat-fuse.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { lockFolder, lockFolderForReading } from '../../../../engine/node/disk/folder-lock.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

const MOUNT = `truncate -s 8M image && mkfs.exfat image && mkdir disk && device=$(losetup -f --show image) &&
  { mount.exfat-fuse "$device" disk; status=$?; losetup -d "$device"; exit $status; }`;

test('a directory on exFAT is locked under every letter case', async ({ skip }) => {
  const cwd = temporaryDirectory();
  if (spawnSync('sh', ['-c', MOUNT], { cwd, stdio: 'ignore' }).status !== 0) skip('exFAT cannot be mounted');
  onTestFinished(() => void execFileSync('umount', ['-l', join(cwd, 'disk')]));
  mkdirSync(join(cwd, 'disk/Data/n1'), { recursive: true });
  const lock = await lockFolder(join(cwd, 'disk/data/n1'));
  for (const name of ['Data/n1', 'DATA/n1', 'data/N1']) {
    await expect(lockFolder(join(cwd, 'disk', name))).rejects.toThrow('in use by the running process');
    await expect(lockFolderForReading(join(cwd, 'disk', name))).rejects.toThrow(
      'in use by the running process',
    );
  }
  await lock.release();
});
