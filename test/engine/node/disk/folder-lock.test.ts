// Two processes never hold one folder, and a dead one holds nothing.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { lockFolder, lockFolderForReading } from '../../../../engine/node/disk/folder-lock.ts';
import { imitatePlatform } from '../../../support/imitate-platform.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

const LOCKING = fileURLToPath(new URL('./locking-process.ts', import.meta.url));

let folder = '';
let child: ChildProcess | null = null;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumlab-lock-'));
});

afterEach(async () => {
  child?.kill('SIGKILL');
  child = null;
  await rm(folder, { recursive: true, force: true });
});

/** Another living process, which the lock file is made to name. */
async function livingProcess(): Promise<number> {
  child = spawn(process.execPath, ['-e', 'process.stdin.resume(); console.log("up")'], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  if (child.stdout !== null) await once(child.stdout, 'data');
  return child.pid ?? 0;
}

async function startOf(pid: number): Promise<string> {
  const fields = (await readFile(`/proc/${pid}/stat`, 'utf8')).split(') ')[1]?.split(' ') ?? [];
  return `${(await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim()}:${fields[19]}`;
}

it('is held once, also within one process, and given back', async () => {
  const lock = await lockFolder(folder);
  await expect(lockFolder(folder)).rejects.toMatchObject({ code: 'ELOCKED' });
  await lock.release();
  await (await lockFolder(folder)).release();
  expect(await readdir(folder)).toEqual([]);
});

it('names the living process that holds it, and the way out', async () => {
  const pid = await livingProcess();
  await writeFile(join(folder, 'lock'), JSON.stringify({ pid, startedAt: '' }));
  await expect(lockFolder(folder)).rejects.toThrow(`in use by the running process ${pid}; stop it first`);
  await expect(lockFolder(folder)).rejects.toThrow(
    `if that process is not Quorumlab, remove ${join(folder, 'lock')}`,
  );
});

it('is not held in a copy of the folder', async () => {
  const lock = await lockFolder(folder);
  const copy = await mkdtemp(join(folder, 'copy-'));
  await writeFile(join(copy, 'lock'), await readFile(join(folder, 'lock')));
  await (await lockFolder(copy)).release();
  await lock.release();
});

it('is free again once its holder was killed', async () => {
  const pid = await livingProcess();
  await writeFile(join(folder, 'lock'), JSON.stringify({ pid, startedAt: '' }));
  child?.kill('SIGKILL');
  if (child !== null) await once(child, 'exit');
  await (await lockFolder(folder)).release();
});

it.runIf(process.platform === 'linux')(
  'is not held by another process that was given the same pid',
  async () => {
    const pid = await livingProcess();
    const startedAt = await startOf(pid);
    await writeFile(join(folder, 'lock'), JSON.stringify({ pid, startedAt }));
    await expect(lockFolder(folder)).rejects.toMatchObject({ code: 'ELOCKED' });
    await writeFile(join(folder, 'lock'), JSON.stringify({ pid, startedAt: `${startedAt}0` }));
    await (await lockFolder(folder)).release();
  },
);

it.runIf(process.platform === 'linux')(
  'is held by a process that cannot be seen from here, until that one is dead',
  async () => {
    child = spawn(process.execPath, ['--import', 'tsx', LOCKING, folder], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    if (child.stdout !== null) await once(child.stdout, 'data');
    // From another container, its pid is that of nobody or of somebody else.
    const lock = JSON.parse(await readFile(join(folder, 'lock'), 'utf8')) as object;
    await writeFile(join(folder, 'lock'), JSON.stringify({ ...lock, pid: process.pid }));
    await expect(lockFolder(folder)).rejects.toThrow('in use by a process in another container');
    child.kill('SIGKILL');
    await once(child, 'exit');
    await (await lockFolder(folder)).release();
    expect(await readdir(folder)).toEqual([]);
  },
);

it.runIf(process.platform === 'linux')('is still held when somebody has deleted its files', async () => {
  child = spawn(process.execPath, ['--import', 'tsx', LOCKING, folder], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  if (child.stdout !== null) await once(child.stdout, 'data');
  for (const name of await readdir(folder)) await rm(join(folder, name));
  await expect(lockFolder(folder)).rejects.toThrow('whose lock file was deleted; stop that process first');
  expect(await readdir(folder)).toEqual([]);
  child.kill('SIGKILL');
  await once(child, 'exit');
  await (await lockFolder(folder)).release();
});

it('is not held by an earlier process that had the pid of this one', async () => {
  await writeFile(join(folder, 'lock'), JSON.stringify({ pid: process.pid, startedAt: '' }));
  const lock = await lockFolder(folder);
  expect(await readFile(join(folder, 'lock'), 'utf8')).toContain('"socket":"lock.');
  await lock.release();
});

it.skipIf(process.platform === 'win32')('on macOS, the start time from ps reveals a reused pid', async () => {
  const pid = await livingProcess();
  imitatePlatform('darwin');
  const lock = await lockFolder(folder);
  const own = JSON.parse(await readFile(join(folder, 'lock'), 'utf8'));
  expect(own.startedAt).toMatch(/^\w{3} \w{3} \d+ [\d:]{8} \d{4}$/);
  await lock.release();
  await writeFile(join(folder, 'lock'), JSON.stringify(own));
  await expect(lockFolder(folder)).rejects.toThrow(`in use by the running process ${process.pid}`);
  await writeFile(
    join(folder, 'lock'),
    JSON.stringify({ ...own, pid, startedAt: 'Mon Jan 1 00:00:00 2024' }),
  );
  await (await lockFolder(folder)).release();
});

it('on Windows, a running pid holds the lock only while the named pipe exists', async () => {
  const pid = await livingProcess();
  // On other systems, the pipe's address names a socket in the working directory.
  const [cwd, sockets, other] = [process.cwd(), temporaryDirectory(), temporaryDirectory()];
  process.chdir(sockets);
  onTestFinished(() => process.chdir(cwd));
  imitatePlatform('win32');
  const lock = await lockFolder(other);
  const { socket, hasPipe } = JSON.parse(await readFile(join(other, 'lock'), 'utf8'));
  await writeFile(join(folder, 'lock'), JSON.stringify({ pid, startedAt: '', socket, hasPipe }));
  await expect(lockFolder(folder)).rejects.toThrow(`in use by the running process ${pid}`);
  await lock.release();
  await (await lockFolder(folder)).release();
});

/** Creates an empty file whose reads fail with `code`, and returns its real path. */
async function createUnreadable(name: string, code: string): Promise<string> {
  const path = join(await fs.promises.realpath(folder), name);
  await writeFile(path, '');
  const { readFileSync } = fs;
  vi.spyOn(fs, 'readFileSync').mockImplementation((file, options) => {
    if (basename(String(file)) === name) throw Object.assign(new Error(code), { code });
    return readFileSync(file, options);
  });
  return path;
}

it.each([
  ['lock', 'EIO'],
  ['lock', 'EACCES'],
  ['lock.claim', 'EIO'],
])('reports that reading %s failed with %s, and keeps the file', async (name, code) => {
  await writeFile(join(folder, 'lock'), '');
  const path = await createUnreadable(name, code);
  const names = await readdir(folder);
  await expect(lockFolder(folder)).rejects.toMatchObject({ operation: 'read', code, path });
  expect(await readdir(folder)).toEqual(names);
});

it('is acquired for reading although its file is unreadable', async () => {
  await createUnreadable('lock', 'EIO');
  await (await lockFolderForReading(folder)).release();
});

it('works on exFAT, where Windows rejects a hard link with EISDIR', async () => {
  vi.spyOn(fs, 'linkSync').mockImplementation(() => {
    throw Object.assign(new Error('illegal operation on a directory'), { code: 'EISDIR' });
  });
  const lock = await lockFolder(folder);
  expect(JSON.parse(await readFile(join(folder, 'lock'), 'utf8')).pid).toBe(process.pid);
  await lock.release();
});

it.each(['', '{"p', '{"pid":12', 'z"pid":1,"startedAt":""}', '\0'.repeat(90)])(
  'takes over from a torn lock: %j',
  async (text) => {
    await writeFile(join(folder, 'lock'), text);
    await (await lockFolder(folder)).release();
  },
);

it('leaves a file of that name alone that is no lock', async () => {
  await writeFile(join(folder, 'lock'), 'the code is 4711');
  await expect(lockFolder(folder)).rejects.toThrow('belongs to another application');
  expect(await readFile(join(folder, 'lock'), 'utf8')).toBe('the code is 4711');
});

it('of many that find a stale lock at once, one gets it', async () => {
  await writeFile(join(folder, 'lock'), '');
  const attempts = await Promise.allSettled(Array.from({ length: 8 }, () => lockFolder(folder)));
  expect(attempts.filter((attempt) => attempt.status === 'fulfilled')).toHaveLength(1);
});
