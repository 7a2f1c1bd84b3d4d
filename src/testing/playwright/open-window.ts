// Opens the window for one test, in a browser or as the desktop app, and closes it afterward.
import { resolve } from 'node:path';
import { type Browser, expect, type Page, type TestInfo } from '@playwright/test';
import type { Bridge } from '../../shared/contract.ts';
import { builtFiles } from '../built-files.ts';
import { saveRecording } from '../save-recording.ts';
import { attachReplay } from './attach-replay.ts';
import { closeDesktop, launchDesktop } from './desktop.ts';
import type { DesktopOptions } from './fixture-types.ts';
import { QuorumlabWindow } from './quorumlab-window.ts';

type Use = (window: QuorumlabWindow) => Promise<void>;

const HEALTHY_MS_MAX = 60_000;
/** A project's settings are meant for the user's own pages, and may emulate a phone. */
const CONTEXT = { viewport: { width: 1440, height: 900 }, isMobile: false, javaScriptEnabled: true };

export async function withBrowserWindow(browser: Browser, url: string, use: Use): Promise<void> {
  const context = await browser.newContext(CONTEXT);
  try {
    const page = await context.newPage();
    await page.goto(url);
    await use(await whenHealthy(page));
  } finally {
    await context.close();
  }
}

export async function withDesktopWindow(
  options: DesktopOptions,
  use: Use,
  testInfo: TestInfo,
): Promise<void> {
  const { electron, app: packaged, args = [], ...others } = options;
  if (Object.keys(others).length > 0 || (electron !== undefined && packaged !== undefined))
    throw new RangeError('quorumlabDesktop must be a boolean, { electron, args } or { app, args }');
  const packageDir = resolve(builtFiles().lessonsDir, '..');
  const { app, window } = await launchDesktop({
    executablePath: packaged ?? electron,
    args: [...args, ...(packaged === undefined ? [packageDir] : []), '--ephemeral'],
    env: { QUORUMLAB_PORTS: 'any' },
    acceptDownloads: true,
  });
  try {
    await use(await whenHealthy(window));
    await attachReplay(testInfo, 'app-replay', (path) => saveRecording(backendOf(window), path));
  } finally {
    await closeDesktop(app);
  }
}

async function whenHealthy(page: Page): Promise<QuorumlabWindow> {
  const window = new QuorumlabWindow(page);
  await expect(window.health).toHaveText('Healthy', { timeout: HEALTHY_MS_MAX });
  return window;
}

/** Calls the desktop app's backend through the bridge of its page. */
function backendOf(page: Page): Pick<Bridge, 'call'> {
  return {
    call: (channel, argument) =>
      page.evaluate(`quorumlab.call(${JSON.stringify(channel)}, ${JSON.stringify(argument)})`),
  };
}
