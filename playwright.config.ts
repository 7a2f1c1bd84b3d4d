// Two projects: `desktop` drives the real Electron app, `browser` the same panel served to Chromium.
// `npm run e2e` runs both with all they need; the fixtures are in test/e2e/fixtures.ts.
import { defineConfig } from '@playwright/test';
import type { QuorumlabOptions } from './src/testing/playwright/fixture-types.ts';

const DISABLED_FEATURES = [
  // Chromium draws parts of its own toolbar as web pages, even when headless, at over a second of CPU time per test.
  'InitialWebUI',
  'WebUIReloadButton',
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxFullPopup',
  'PreloadTopChromeWebUI',
  'SpareRendererForSitePerProcess',
  // This list replaces Playwright's own, so it repeats the entries that affect navigation or contact other hosts.
  'AimEnabled',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
];

/** Quiet and offline, and able to run as root in CI. */
const CHROMIUM_ARGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  `--disable-features=${DISABLED_FEATURES.join(',')}`,
];

const BROWSER_SPECS = /[\\/]test[\\/]e2e[\\/]browser[\\/].*\.spec\.ts$/;

export default defineConfig<QuorumlabOptions>({
  testDir: 'test/e2e',
  // The specs import the built package by its name.
  build: { external: ['**/out/main/*'] },
  // Each test has an app, a folder and ports of its own. With two workers, the cores are idle while tests wait for timers.
  workers: 3,
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  // Nothing waits longer than it must; a busy machine may need it.
  timeout: 300_000,
  expect: { timeout: 30_000 },
  reporter: [
    ['dot'],
    ['json', { outputFile: process.env.QUORUMLAB_E2E_REPORT ?? 'test-results/reports/e2e.json' }],
  ],
  projects: [
    {
      name: 'desktop',
      outputDir: 'test-results/desktop',
      testMatch: '**/*.spec.ts',
      testIgnore: BROWSER_SPECS,
      use: { quorumlabDesktop: { args: ['--disable-gpu'] } },
    },
    {
      name: 'browser',
      outputDir: 'test-results/browser',
      testMatch: BROWSER_SPECS,
      use: {
        browserName: 'chromium',
        viewport: { width: 1440, height: 900 },
        contextOptions: { reducedMotion: 'reduce' },
        // A copy of the page at every step would cost more than most steps do.
        trace: { mode: 'retain-on-failure', screenshots: false, snapshots: false },
        screenshot: 'only-on-failure',
        launchOptions: {
          executablePath: process.env.QUORUMLAB_CHROMIUM ?? '/usr/bin/chromium',
          args: CHROMIUM_ARGS,
        },
      },
    },
  ],
});
