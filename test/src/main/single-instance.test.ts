// Which directory Chromium receives for the socket of the single-instance lock.
import * as fs from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';

const DEEP_DIR = '/'.padEnd(90, 'x');

/** Loads the module with the given TMPDIR, and records the TMPDIR with which it requests the lock. */
async function load(TMPDIR: string, { isTmpWritable = true } = {}) {
  const requests = [];
  vi.stubEnv('TMPDIR', TMPDIR);
  vi.doMock('electron', () => ({
    app: { requestSingleInstanceLock: () => requests.push(process.env.TMPDIR) > 0 },
  }));
  const accessSync = () => {
    if (!isTmpWritable) throw new Error('EROFS');
  };
  vi.doMock('node:fs', () => ({ ...fs, accessSync }));
  onTestFinished(() => {
    vi.doUnmock('electron');
    vi.doUnmock('node:fs');
    vi.unstubAllEnvs();
  });
  // The module selects its directory when it is loaded, so each test needs its own copy.
  const path = `../../../src/main/single-instance.ts?copy=${crypto.randomUUID()}`;
  return { ...(await import(/* @vite-ignore */ path)), requests };
}

describe.runIf(process.platform === 'linux')('the directory of the socket', () => {
  const longest = '/'.padEnd(74, 'x');
  const longestNotUtf8 = '/\uFFFD'.padEnd(74, 'x');

  test.each([
    ['has 74 bytes before a trailing slash', `${longest}/`, true, `${longest}/`],
    ['has 74 bytes and is not UTF-8', longestNotUtf8, true, longestNotUtf8],
    ['has 75 bytes and is not UTF-8', `${longestNotUtf8}x`, true, '/tmp'],
    ['is relative to a long path', 't', true, '/tmp'],
    ['is relative to a long path, and /tmp is read-only', 't', false, 't'],
  ])('fits the limit if TMPDIR %s', async (_, TMPDIR, isTmpWritable, expected) => {
    vi.spyOn(process, 'cwd').mockReturnValue(DEEP_DIR);
    const { requestLock, requests } = await load(TMPDIR, { isTmpWritable });
    requestLock();
    expect(requests).toEqual([expected]);
  });

  test('is the directory that the system selects if ".." follows a symbolic link', async () => {
    // A path below the user's TMPDIR could be too long for the socket.
    const parent = fs.mkdtempSync('/tmp/quorumlab-test-');
    onTestFinished(() => fs.rmSync(parent, { recursive: true }));
    for (const name of ['a/b', 'a/t']) fs.mkdirSync(`${parent}/${name}`, { recursive: true });
    fs.symlinkSync('a/b', `${parent}/link`);
    const { checkSocketDir, requestLock, requests } = await load(`${parent}/link/../t`);
    expect(await checkSocketDir(parent)).toBeNull();
    requestLock();
    expect(fs.realpathSync.native(requests[0])).toBe(fs.realpathSync.native(`${parent}/a/t`));
    expect(fs.readdirSync(parent).sort()).toEqual(['a', 'link']);
  });
});
