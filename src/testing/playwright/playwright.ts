// What `import … from 'quorumlab/playwright'` offers: Playwright's `test` with a cluster and its window as fixtures.
// biome-ignore-all lint/performance/noBarrelFile: users of the package need one file to import from.
import {
  type Browser,
  test as base,
  type PlaywrightTestArgs,
  type PlaywrightTestOptions,
  type PlaywrightWorkerArgs,
  type PlaywrightWorkerOptions,
  type TestType,
} from '@playwright/test';
import { startCluster, type TestCluster } from '../testing.ts';
import { attachReplay } from './attach-replay.ts';
import type { QuorumlabFixtures, QuorumlabOptions } from './fixture-types.ts';
import { withBrowserWindow, withDesktopWindow } from './open-window.ts';

export { expect } from '@playwright/test';
export type { DesktopOptions, QuorumlabFixtures, QuorumlabOptions } from './fixture-types.ts';
export type { QuorumlabWindow } from './quorumlab-window.ts';

// Playwright starts every fixture that another one names, so these two start their resources at the first call instead.
// A test of the desktop app then needs neither a second cluster nor an installed browser.
interface LazyCluster {
  _quorumlabCluster: () => Promise<TestCluster>;
}
interface LazyBrowser {
  _quorumlabBrowser: () => Promise<Browser>;
}

/** With its own time limit, a fixture does not count against the test's. */
const TIMEOUT = { timeout: 120_000 };

export const test: TestType<
  PlaywrightTestArgs & PlaywrightTestOptions & QuorumlabOptions & QuorumlabFixtures,
  PlaywrightWorkerArgs & PlaywrightWorkerOptions
> = base.extend<QuorumlabOptions & QuorumlabFixtures & LazyCluster, LazyBrowser>({
  clusterOptions: [{}, { option: true }],
  quorumlabDesktop: [false, { option: true }],
  _quorumlabBrowser: [
    async ({ playwright, browserName }, use) => {
      let launching: Promise<Browser> | undefined;
      await use(() => (launching ??= playwright[browserName].launch()));
      await (await launching?.catch(() => undefined))?.close();
    },
    { scope: 'worker', box: true, ...TIMEOUT },
  ],
  _quorumlabCluster: [
    async ({ clusterOptions }, use, testInfo) => {
      let starting: Promise<TestCluster> | undefined;
      await use(() => (starting ??= startCluster(clusterOptions)));
      const cluster = await starting?.catch(() => undefined);
      if (cluster === undefined) return;
      await attachReplay(testInfo, 'cluster-replay', (path) => cluster.saveRecording(path));
      await cluster.stop();
    },
    { box: true, ...TIMEOUT },
  ],
  cluster: [async ({ _quorumlabCluster }, use) => use(await _quorumlabCluster()), TIMEOUT],
  quorumlab: [
    async ({ quorumlabDesktop, _quorumlabCluster, _quorumlabBrowser }, use, testInfo) => {
      if (quorumlabDesktop)
        return withDesktopWindow(quorumlabDesktop === true ? {} : quorumlabDesktop, use, testInfo);
      const [browser, cluster] = await Promise.all([_quorumlabBrowser(), _quorumlabCluster()]);
      await withBrowserWindow(browser, await cluster.windowUrl(), use);
    },
    TIMEOUT,
  ],
});
