// The desktop app on an unattended screen.
import { readdir } from 'node:fs/promises';
import { expect } from '@playwright/test';
import { IDLE_MS } from '../../src/shared/autoplay.ts';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

test('autoplay resumes after a visitor has killed two nodes', async ({ launch, dataDir }) => {
  const { app, window } = await launch({ args: ['--autoplay'] });
  const panel = new PanelPage(window);
  const bar = window.getByTestId('autoplay');
  const lesson = window.getByTestId('lesson');
  const count = (label: string) => bar.locator(`dt:text-is("${label}") + dd`);
  await expect(lesson).toContainText('Three nodes keep the same data');
  await expect(bar).toContainText('A Raft cluster of real processes');

  await bar.click();
  await expect(bar).toContainText('Resumes in');
  for (const name of ['n1', 'n2']) await panel.button(`Kill ${name}`).click();
  await expect(count('Faults')).toHaveText('2');
  await expect(window.locator('[data-role="leader"]')).toHaveCount(0);
  await expect(lesson).toContainText('The lesson has stopped');

  expect(await app.evaluate(({ powerSaveBlocker }) => powerSaveBlocker.isStarted(0))).toBe(true);
  const tools = await app.evaluate(({ BrowserWindow, Menu }) => {
    const [{ webContents }] = BrowserWindow.getAllWindows();
    webContents.openDevTools();
    return [Menu.getApplicationMenu(), webContents.devToolsWebContents];
  });
  expect(tools, 'the menu and the developer tools').toEqual([null, null]);
  await expect(bar).toHaveAttribute('data-paused', 'false', { timeout: 2 * IDLE_MS });
  await expect(lesson).toContainText('The other two nodes elected', { timeout: 2 * IDLE_MS });
  await expect(count('Faults')).toHaveText('3');
  await expect(count('Writes lost')).toHaveText('0');
  await expect(bar).toHaveAttribute('data-failed-steps', '0');

  const closed = app.waitForEvent('close');
  await window.evaluate(() =>
    dispatchEvent(new KeyboardEvent('keydown', { key: 'X', ctrlKey: true, shiftKey: true })),
  );
  await closed;
  expect(await readdir(dataDir), "the user's data directory").toEqual([]);
});
