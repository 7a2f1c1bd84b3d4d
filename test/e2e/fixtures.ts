// The fixtures of the end-to-end tests. Each test gets its own app or browser host, data directory and ports, so no test
// can depend on another.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { Page, TestInfo } from '@playwright/test';
import { test as base } from 'quorumlab/playwright';
import { missingSandbox, resolveElectronRuntime } from '../../scripts/electron-runtime.mjs';
import { closeDesktop, type Desktop, launchDesktop } from '../../src/testing/playwright/desktop.ts';
import { freeFirstPort } from '../support/free-ports.ts';
import { PanelPage } from './panel-page.ts';

const projectRoot = resolve(import.meta.dirname, '../..');
const SERVE_LINE = /Quorumlab panel: (http:\/\/127\.0\.0\.1:\d+\/\S*)/;
const START_LIMIT_MS = 60_000;
const CLOSE_LIMIT_MS = 30_000;
/** Animations are drawn in software, and each click waits for them. A test of motion turns them on. */
const DEFAULT_MEDIA = { colorScheme: 'light', reducedMotion: 'reduce' } as const;
/** The size is emulated, because the system can limit a window to its screen. */
const DEFAULT_VIEWPORT = { width: 1440, height: 900 };

interface LaunchOptions {
  /** Goes to the app after its path, as `npm start -- ARGS` does. */
  args?: string[];
  env?: Record<string, string>;
}

/** Each launch has its own ports, because a panel on this machine or another test run may have the defaults. */
async function variablesOf(dataDir: string): Promise<Record<string, string>> {
  return { QUORUMLAB_DATA_DIR: dataDir, QUORUMLAB_PORTS: String(await freeFirstPort()) };
}

/** Starts the built app on a data directory, which may hold what an earlier launch left. */
async function launchOn(dataDir: string, options: LaunchOptions = {}): Promise<Desktop> {
  const runtime = await resolveElectronRuntime();
  // Playwright asks the electron package for the executable, which honours this; so its own loader is used, and no
  // event of the app is missed.
  if (runtime.isFallback) process.env.ELECTRON_OVERRIDE_DIST_PATH = runtime.distPath;
  const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
  const { app, window } = await launchDesktop({
    // Playwright turns the sandbox off by default. Users have it on, but it cannot run as root.
    chromiumSandbox: !isRoot && (await missingSandbox(runtime)) === undefined,
    // Without a GPU, Chromium would emulate one, which costs more than its software compositor.
    args: ['--disable-gpu', ...runtime.args, projectRoot, ...(options.args ?? [])],
    env: { ...(await variablesOf(dataDir)), ...options.env },
  });
  await window.emulateMedia(DEFAULT_MEDIA);
  await window.setViewportSize(DEFAULT_VIEWPORT);
  return { app, window };
}

/** Steps and console only: a film, or a copy of the page at every step, costs more than the app itself. */
async function startTrace(desktop: Desktop): Promise<void> {
  await desktop.app.context().tracing.start({ screenshots: false, snapshots: false });
}

/** Playwright keeps traces and screenshots by itself for browsers only. */
async function keepEvidence(desktop: Desktop, testInfo: TestInfo): Promise<void> {
  const failed = testInfo.status !== testInfo.expectedStatus;
  const tracing = desktop.app.context().tracing;
  if (!failed) return await tracing.stop().catch(() => undefined);
  const screenshot = testInfo.outputPath('window.png');
  await desktop.window.screenshot({ path: screenshot }).catch(() => undefined);
  await tracing.stop({ path: testInfo.outputPath('trace.zip') }).catch(() => undefined);
}

/** Starts the browser host and waits for the address it prints. */
async function startBrowserHost(
  dataDir: string,
  args: string[],
): Promise<{ host: ChildProcess; url: string }> {
  const host = spawn(
    process.execPath,
    [join(projectRoot, 'out/main/cli.js'), 'panel', '--port', '0', ...args],
    {
      cwd: projectRoot,
      env: { ...process.env, ...(await variablesOf(dataDir)) },
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  let output = '';
  host.stderr.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  const url = await new Promise<string>((found, fail) => {
    const giveUp = (why: string) => fail(new Error(`The browser host ${why}.\n${output}`));
    const timer = setTimeout(() => giveUp('printed no address'), START_LIMIT_MS);
    host.on('exit', (code) => giveUp(`ended with exit code ${code}`));
    createInterface({ input: host.stdout }).on('line', (line) => {
      output += `${line}\n`;
      const address = SERVE_LINE.exec(line)?.[1];
      if (address === undefined) return;
      clearTimeout(timer);
      found(address);
    });
  });
  return { host, url };
}

async function stopBrowserHost(host: ChildProcess): Promise<void> {
  if (host.exitCode !== null || host.signalCode !== null) return;
  const ended = new Promise<void>((done) => host.once('exit', () => done()));
  host.kill('SIGTERM');
  const timer = setTimeout(() => host.kill('SIGKILL'), CLOSE_LIMIT_MS);
  await ended;
  clearTimeout(timer);
}

interface TestFixtures {
  dataDir: string;
  /** Launches the app on `dataDir`. An app that is still open at the end of the test is closed. */
  launch: (options?: LaunchOptions) => Promise<Desktop>;
  /** A newly launched app whose demo load is off. */
  desktop: Desktop;
  window: Page;
  panelUrl: string;
  /** Further arguments for the command that serves `panelUrl`. */
  panelArgs: string[];
}

export const test = base.extend<TestFixtures>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the fixtures a function needs from its pattern.
  dataDir: async ({}, use) => {
    const dataDir = await mkdtemp(join(tmpdir(), 'quorumlab-e2e-'));
    await use(dataDir);
    await rm(dataDir, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
  },
  launch: async ({ dataDir }, use, testInfo) => {
    const open = new Set<Desktop>();
    await use(async (options) => {
      const desktop = await launchOn(dataDir, options);
      open.add(desktop);
      desktop.app.once('close', () => open.delete(desktop));
      await startTrace(desktop);
      return desktop;
    });
    for (const desktop of open) {
      await keepEvidence(desktop, testInfo);
      if (open.has(desktop)) await closeDesktop(desktop.app);
    }
  },
  desktop: async ({ launch }, use) => {
    const desktop = await launch();
    await new PanelPage(desktop.window).setLoad(false);
    await use(desktop);
  },
  window: ({ desktop }, use) => use(desktop.window),
  panelArgs: [[], { option: true }],
  panelUrl: async ({ dataDir, panelArgs }, use) => {
    const { host, url } = await startBrowserHost(dataDir, panelArgs);
    await use(url);
    await stopBrowserHost(host);
  },
});
