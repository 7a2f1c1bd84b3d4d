// A test driver receives the desktop app's files as downloads. cluster.spec.ts covers the dialogs that a person sees.
import { readFile } from 'node:fs/promises';
import { _electron as electron, expect } from '@playwright/test';
import { resolveElectronRuntime } from '../../scripts/electron-runtime.mjs';
import { closeDesktop, ignoreOtherWindows } from '../../src/testing/playwright/desktop.ts';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

test('with acceptDownloads, a saved recording arrives as a download and no dialog opens', async () => {
  const { executable, args } = await resolveElectronRuntime();
  const app = await electron.launch({
    executablePath: executable,
    args: ['--disable-gpu', ...args, '.', '--ephemeral'],
    env: { ...process.env, QUORUMLAB_PORTS: 'any' },
    acceptDownloads: true,
  });
  try {
    const page = await app.firstWindow();
    await expect(page.getByTestId('health')).toHaveText('Healthy');
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.setViewportSize({ width: 1440, height: 900 });
    await ignoreOtherWindows({ app, window: page });
    await app.evaluate(({ dialog }) => {
      dialog.showSaveDialog = async () => ({ canceled: true, filePath: '' });
    });
    await page.evaluate(() => {
      globalThis.saved = new Promise((resolve) => globalThis.quorumlab.on('file:saved', resolve));
    });
    const download = page.waitForEvent('download');
    await new PanelPage(page).recordings('Save as a recording', 'Entire history');
    expect(await readFile(await (await download).path(), 'utf8')).toMatch(/^\{"tape":1/);
    expect(await page.evaluate(() => globalThis.saved)).toMatchObject({ path: expect.any(String) });
  } finally {
    await closeDesktop(app);
  }
});
