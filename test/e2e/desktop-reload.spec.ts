// The desktop app when a test reloads its page.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { launchPlainApp } from '../../scripts/lib/plain-app.mjs';
import { test } from './fixtures.ts';

test('the launch ends without another load if reloads replace the first load', async ({ dataDir }) => {
  // The app removes this file at the end of its launch.
  const pendingFile = join(dataDir, 'pending');
  await writeFile(pendingFile, '');
  // Playwright's reload comes during the first load only by chance.
  const before = `electron.app.once('browser-window-created', (_, { webContents }) => {
    globalThis.loads = 0;
    webContents.on('did-navigate', (_, url) => {
      loads += 1;
      if (loads === 1) webContents.reload();
      if (loads === 2) webContents.loadURL(url);
    });
  })`;
  const env = { QUORUMLAB_DATA_DIR: dataDir, QUORUMLAB_START_PENDING_FILE: pendingFile };
  const app = await launchPlainApp('.', env, { args: ['--disable-gpu'], before });
  try {
    await expect.poll(() => existsSync(pendingFile)).toBe(false);
    expect(await app.inMain('loads')).toBe(3);
    await app.awaitLeader();
  } finally {
    app.child.kill();
    await app.exited;
  }
});

test('Playwright and the page itself can reload the page', async ({ launch }) => {
  const { window } = await launch();
  await window.addInitScript(() =>
    sessionStorage.setItem('loads', String(Number(sessionStorage.getItem('loads')) + 1)),
  );
  await window.reload();
  await window.goto(window.url());
  await Promise.all([
    window.waitForEvent('load'),
    window.evaluate(() => void setTimeout(() => location.reload())),
  ]);
  await expect(window.getByTestId('health')).toHaveText('Healthy');
  expect(await window.evaluate(() => sessionStorage.getItem('loads'))).toBe('3');
});
