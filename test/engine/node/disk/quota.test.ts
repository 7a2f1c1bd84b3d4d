import fs from 'node:fs';
import { constants } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createNodeFileSystem } from '../../../../engine/node/disk/node-file-system.ts';

it('[W12] a used-up quota is a full disk, though Node.js has no name for it', async () => {
  const errno = -constants.errno.EDQUOT;
  const refusal = Object.assign(new Error('refused'), { errno, code: `Unknown system error ${errno}` });
  const rename = vi.spyOn(fs, 'rename').mockImplementation((_from, _to, done) => done(refusal));
  onTestFinished(() => rename.mockRestore());
  await expect(createNodeFileSystem().rename('a', 'b')).rejects.toMatchObject({ code: 'ENOSPC' });
});
