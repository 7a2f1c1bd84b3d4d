// A virus scanner on Windows keeps a new file open for a moment.
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { createNodeFileSystem } from '../../../../engine/node/disk/node-file-system.ts';
import { readNodeOwner, writeNodeOwner } from '../../../../engine/node/disk/node-owner.ts';
import { retryWhileBusy } from '../../../../engine/node/disk/retry-busy.ts';
import { imitatePlatform } from '../../../support/imitate-platform.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

const failure = (code: string) => Object.assign(new Error(code), { code });
const failWith =
  (code: string) =>
  (...args: unknown[]) =>
    (args.at(-1) as (error: Error) => void)(failure(code));

test.each(['EPERM', 'EBUSY', 'EACCES'])('on Windows, open, rename and unlink outlast %s', async (code) => {
  const directory = temporaryDirectory();
  imitatePlatform('win32');
  vi.spyOn(fs, 'open').mockImplementationOnce(failWith(code));
  vi.spyOn(fs, 'rename').mockImplementationOnce(failWith(code)).mockImplementationOnce(failWith(code));
  vi.spyOn(fs, 'unlink').mockImplementationOnce(failWith(code));
  const files = createNodeFileSystem();
  await (await files.open(join(directory, 'a'), 'create')).close();
  await files.rename(join(directory, 'a'), join(directory, 'b'));
  expect(fs.readdirSync(directory)).toEqual(['b']);
  await files.unlink(join(directory, 'b'));
  expect(fs.readdirSync(directory)).toEqual([]);
});

test('on Windows, node.json is replaced although the first rename fails', () => {
  const directory = temporaryDirectory();
  imitatePlatform('win32');
  vi.spyOn(fs, 'renameSync').mockImplementationOnce(() => {
    throw failure('EPERM');
  });
  writeNodeOwner(directory, { clusterId: 'test', nodeId: 2, founders: [2], promiseMs: 0 });
  expect(readNodeOwner(directory)?.nodeId).toBe(2);
});

test.each([
  ['win32', 'EPERM', 10],
  ['win32', 'EIO', 0],
  ['linux', 'EPERM', 0],
] as const)('on %s, a lasting %s is reported after %i s', async (platform, code, seconds) => {
  imitatePlatform(platform);
  const waits: number[] = [];
  const result = retryWhileBusy(
    () => Promise.reject(failure(code)),
    async (ms) => waits.push(ms),
  );
  await expect(result).rejects.toMatchObject({ code });
  expect(Math.round(waits.reduce((sum, ms) => sum + ms, 0) / 1000)).toBe(seconds);
});
