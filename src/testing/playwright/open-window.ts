// Opens the window for one test, in a browser or as the desktop app, and closes it afterward.
import { resolve } from 'node:path';
import {
  type Browser,
  expect,
  type Page,
  type PlaywrightTestOptions,
  type PlaywrightWorkerOptions,
  type TestInfo,
} from '@playwright/test';
import type { Bridge } from '../../shared/contract.ts';
import { builtFiles } from '../built-files.ts';
import type { TestCluster } from '../test-cluster.ts';
import { attachFailureFiles } from './attachments.ts';
import { ClusterWindow } from './cluster-window.ts';
import { closeDesktop, type DesktopLaunch, launchDesktop } from './desktop.ts';
import type { DesktopOptions } from './fixture-types.ts';
import { QuorumlabWindow } from './quorumlab-window.ts';
import { closeWithVideo, videoOptions } from './video.ts';

/** A test, and those of its options that Playwright does not apply to the window by itself. */
export interface WindowTest
  extends Pick<PlaywrightWorkerOptions, 'video'>,
    Pick<PlaywrightTestOptions, 'isMobile' | 'contextOptions'> {
  /** The context options that Electron supports. A browser's context receives all of them from Playwright. */
  desktopContext: DesktopLaunch['context'];
  testInfo: TestInfo;
  use(window: ClusterWindow): Promise<void>;
}

const HEALTHY_MS_MAX = 60_000;
/** A project that emulates a phone does so for the user's own pages. */
const INSTEAD_OF_PHONE = { viewport: { width: 1440, height: 900 }, isMobile: false };

export async function withBrowserWindow(
  browser: Browser,
  cluster: TestCluster,
  { video, isMobile, testInfo, use }: WindowTest,
): Promise<void> {
  const url = await cluster.windowUrl();
  const context = await browser.newContext({
    javaScriptEnabled: true,
    ...(isMobile && INSTEAD_OF_PHONE),
    ...videoOptions(video, testInfo),
  });
  const page = await context.newPage();
  try {
    await page.goto(url);
    await untilHealthy(page);
    await use(new ClusterWindow(page, cluster));
  } finally {
    await closeWithVideo(page, () => context.close(), video, testInfo);
  }
}

export async function withDesktopWindow(
  options: DesktopOptions,
  { video, contextOptions, desktopContext, testInfo, use }: WindowTest,
): Promise<void> {
  const { electron, app: packaged, args = [], ...others } = options;
  if (Object.keys(others).length > 0 || (electron !== undefined && packaged !== undefined))
    throw new RangeError('quorumlabDesktop must be a boolean, { electron, args } or { app, args }');
  const packageDir = resolve(builtFiles().lessonsDir, '..');
  const { app, window } = await launchDesktop({
    executablePath: packaged ?? electron,
    args: [...args, ...(packaged === undefined ? [packageDir] : []), '--ephemeral'],
    env: { QUORUMLAB_PORTS: 'any' },
    context: { ...desktopContext, ...videoOptions(video, testInfo) },
  });
  try {
    const { reducedMotion = null, forcedColors = null } = contextOptions;
    await window.emulateMedia({ reducedMotion, forcedColors });
    await untilHealthy(window);
    const backend = backendOf(window);
    const { nodes } = await backend.call('cluster:view', undefined);
    await use(new ClusterWindow(window, { addresses: nodes.map(({ process }) => process.clientAddress) }));
    await attachFailureFiles(testInfo, backend, 'app');
  } finally {
    await closeWithVideo(window, () => closeDesktop(app), video, testInfo);
  }
}

async function untilHealthy(page: Page): Promise<void> {
  await expect(new QuorumlabWindow(page).health).toHaveText('Healthy', { timeout: HEALTHY_MS_MAX });
}

/** Calls the desktop app's backend through the bridge of its page. */
function backendOf(page: Page): Pick<Bridge, 'call'> {
  return {
    call: (channel, argument) =>
      page.evaluate(`quorumlab.call(${JSON.stringify(channel)}, ${JSON.stringify(argument)})`),
  };
}
