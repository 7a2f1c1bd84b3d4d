// How the desktop app starts with an unusual TMPDIR, in which Chromium creates the socket of the single-instance lock.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { expect } from '@playwright/test';
import { launchPlainApp } from '../../scripts/lib/plain-app.mjs';
import { test as base } from './fixtures.ts';

/** A real error box would stay open until it is dismissed. */
const PRINT_ERROR_BOX =
  "electron.dialog.showMessageBox = async ({ detail }) => console.error('Error box:', detail)";

/** The `start` fixture launches the app with the given TMPDIR, and stops it when the test ends. */
const test = base.extend({
  start: async ({ dataDir }, use) => {
    const apps = [];
    await use(async (TMPDIR, ...args) => {
      const options = { args: ['--disable-gpu', ...args], before: PRINT_ERROR_BOX };
      const app = await launchPlainApp('.', { QUORUMLAB_DATA_DIR: dataDir, TMPDIR }, options);
      apps.push(app);
      return app;
    });
    for (const app of apps) {
      app.child.kill();
      await app.exited;
    }
  },
});

// biome-ignore lint/suspicious/noSkippedTests: other systems do not put the socket in TMPDIR.
test.skip(process.platform !== 'linux', 'Chromium uses TMPDIR only on Linux.');

for (const [kind, pathIn] of Object.entries({
  // 75 bytes is the shortest length for which the socket's path exceeds the system's limit.
  long: (parent) => join(parent, 'tmp').padEnd(75, 'x'),
  relative: (parent) => relative('.', join(parent, 'tmp')),
})) {
  test(`a temporary cluster keeps its files in a ${kind} TMPDIR`, async ({ dataDir, start }) => {
    const directory = pathIn(dataDir);
    mkdirSync(directory);
    const app = await start(directory, '--ephemeral');
    await app.awaitLeader();

    const profileDir = await app.inMain("electron.app.getPath('userData')");
    const nodeDirs = (await app.view()).nodes.map((node) => node.process.dataDir);
    const parents = [profileDir, ...nodeDirs].map((path) => resolve(dirname(dirname(path))));
    expect(parents).toEqual(Array(4).fill(resolve(directory)));
    expect(await app.inMain('process.env.TMPDIR')).toBe(directory);
  });

  test(`a second instance with a ${kind} TMPDIR passes its file to the first`, async ({ dataDir, start }) => {
    const directory = pathIn(dataDir);
    mkdirSync(directory);
    const first = await start(directory);
    await first.awaitLeader();

    const second = await start(directory, 'lessons/leader-dies.lesson.yaml');
    await expect.poll(second.errors).toContain('already running');
    expect(await second.exited).toBe(0);
    await expect
      .poll(() => first.inPage("document.querySelector('[data-testid=lesson]') !== null"))
      .toBe(true);
  });
}

test('a TMPDIR that is a file ends the launch with exit code 1 and an error that names it', async ({
  start,
}) => {
  // The app does not use a long TMPDIR for its socket, and a path below `dataDir` could be long.
  const parent = mkdtempSync('/tmp/quorumlab-e2e-');
  try {
    const file = join(parent, 'file');
    writeFileSync(file, '');
    const app = await start(file);
    expect(await app.exited).toBe(1);
    await expect.poll(app.errors).toMatch(/Error box: .* Set TMPDIR to a writable directory/);
    expect(app.errors()).toContain(`Quorumlab cannot start: Cannot use the temporary directory ${file} (`);
    expect(app.errors()).not.toContain('already running');
  } finally {
    rmSync(parent, { recursive: true });
  }
});

test('--ephemeral leaves no directory after a normal exit', async ({ dataDir, start }) => {
  const app = await start(dataDir, '--ephemeral');
  await app.awaitLeader();
  const own = () => readdirSync(dataDir).filter((name) => name.startsWith('quorumlab-'));
  expect(own()).not.toEqual([]);
  app.child.kill();
  expect(await app.exited).toBe(0);
  await expect.poll(own).toEqual([]);
});

test('SIGTERM ends the app while the box of a failed start is open', async ({ dataDir }) => {
  writeFileSync(join(dataDir, 'file'), '');
  const app = await launchPlainApp('.', { QUORUMLAB_DATA_DIR: join(dataDir, 'file') });
  await expect.poll(app.errors).toContain('Quorumlab cannot start');
  expect(await app.inMain('1 + 1')).toBe(2);
  app.child.kill();
  expect(await app.exited).toBe(1);
});
