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
import type { RunningTestCluster } from '../running-test-cluster.ts';
import { startCluster, type TestCluster } from '../testing.ts';
import { attachFailureFiles } from './attachments.ts';
import { withSteps } from './cluster-steps.ts';
import type { QuorumlabFixtures, QuorumlabOptions } from './fixture-types.ts';
import { killPointFixture } from './kill-point-fixture.ts';
import { type WindowTest, withBrowserWindow, withDesktopWindow } from './open-window.ts';

export { expect } from '@playwright/test';
export type { ClusterWindow } from './cluster-window.ts';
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

interface WindowFixtures {
  /** Registers the cluster that a fixture uses, and throws if the test has the other one too. */
  _quorumlabSelect: (cluster: 'test' | 'desktop') => void;
  _quorumlabOptions: Omit<WindowTest, 'testInfo' | 'use'>;
}

const TWO_CLUSTERS =
  'With the option quorumlabDesktop, the app has a cluster of its own, so a test cannot use both "cluster" and "quorumlab". Use quorumlab.addresses and quorumlab.run() instead of "cluster", or set quorumlabDesktop to false.';

/** With its own time limit, a fixture does not count against the test's. */
const TIMEOUT = { timeout: 120_000 };

export const test: TestType<
  PlaywrightTestArgs & PlaywrightTestOptions & QuorumlabOptions & QuorumlabFixtures,
  PlaywrightWorkerArgs & PlaywrightWorkerOptions
> = base.extend<QuorumlabOptions & QuorumlabFixtures & LazyCluster & WindowFixtures, LazyBrowser>({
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
      await attachFailureFiles(testInfo, (cluster as RunningTestCluster).backend, 'cluster');
      await cluster.stop();
    },
    { box: true, ...TIMEOUT },
  ],
  _quorumlabSelect: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
    async ({}, use) => {
      const selected = new Set<string>();
      await use((cluster) => {
        if (selected.add(cluster).size > 1) throw new Error(TWO_CLUSTERS);
      });
    },
    { box: true },
  ],
  _quorumlabOptions: [
    (
      { video, isMobile, contextOptions, acceptDownloads, bypassCSP, colorScheme, locale, timezoneId },
      use,
    ) => {
      const emulated = { colorScheme, ...(locale && { locale }), ...(timezoneId && { timezoneId }) };
      const desktopContext = { acceptDownloads, bypassCSP, ...emulated };
      return use({ video, isMobile, contextOptions, desktopContext });
    },
    { box: true },
  ],
  cluster: [
    async ({ _quorumlabCluster, _quorumlabSelect }, use) => {
      _quorumlabSelect('test');
      await use(withSteps(await _quorumlabCluster()));
    },
    TIMEOUT,
  ],
  everyKillPoint: ({ clusterOptions }, use, testInfo) => use(killPointFixture(clusterOptions, testInfo)),
  quorumlab: [
    async (
      { quorumlabDesktop, _quorumlabCluster, _quorumlabBrowser, _quorumlabSelect, _quorumlabOptions },
      use,
      testInfo,
    ) => {
      _quorumlabSelect(quorumlabDesktop ? 'desktop' : 'test');
      const windowTest = { ..._quorumlabOptions, testInfo, use };
      if (quorumlabDesktop)
        return withDesktopWindow(quorumlabDesktop === true ? {} : quorumlabDesktop, windowTest);
      const [browser, cluster] = await Promise.all([_quorumlabBrowser(), _quorumlabCluster()]);
      await withBrowserWindow(browser, cluster, windowTest);
    },
    TIMEOUT,
  ],
});
