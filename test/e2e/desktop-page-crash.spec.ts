// The desktop app after its renderer process has died. Playwright's page cannot be used after that, even once it is reloaded.
import { expect } from '@playwright/test';
import { launchPlainApp, type PlainApp } from '../../scripts/lib/plain-app.mjs';
import { test } from './fixtures.ts';
import { processesOn } from './live-processes.ts';

// biome-ignore lint/suspicious/noSkippedTests: these tests run on every other system.
test.skip(process.platform === 'win32', 'These tests need ps and POSIX signals.');

// The window of another test can cover this one, which would count as hidden.
const args = ['--disable-gpu', '--disable-backgrounding-occluded-windows'];

/** Kills the renderer process, and returns the time of the next `event` of the page. */
function killPage(app: PlainApp, event: string): Promise<number> {
  return app.inMain(`new Promise((resolve) => {
    window.webContents.once('${event}', () => resolve(performance.now()));
    process.kill(window.webContents.getOSProcessId(), 'SIGKILL');
  })`);
}

test('the page returns after each death, at most once in 5 s, and the cluster keeps running', async ({
  dataDir,
}) => {
  const app = await launchPlainApp('.', { QUORUMLAB_DATA_DIR: dataDir }, { args });
  const pids = async () => (await app.view()).nodes.map(({ process }) => process.pid);
  const isLoadRunning = async () => (await app.view()).workload.running;
  try {
    await app.awaitLeader();
    await app.execute('set color blue');
    await expect.poll(isLoadRunning).toBe(true);
    const before = await pids();
    expect(before).toEqual(Array(3).fill(expect.any(Number)));

    const firstKillAt = await app.inMain('performance.now()');
    await killPage(app, 'did-finish-load');
    expect((await killPage(app, 'did-finish-load')) - firstKillAt).toBeGreaterThan(5000);
    await app.awaitLeader();
    expect(await pids()).toEqual(before);
    expect((await app.execute('get color')).lines[0].text).toBe('"blue"');
    expect(app.errors()).not.toContain('Error sending');

    // The dead page no longer counts as a visible window.
    await expect.poll(isLoadRunning).toBe(true);
    await app.inMain('window.hide()');
    await expect.poll(isLoadRunning).toBe(false);
  } finally {
    app.child.kill();
    await app.exited;
  }
});

test('the page returns after two deaths during its first load, and the app quits while a reload waits', async ({
  dataDir,
}) => {
  const before = `electron.app.once('browser-window-created', (_, { webContents }) => {
    let kills = 0;
    webContents.on('did-navigate', () => kills++ < 2 && process.kill(webContents.getOSProcessId(), 'SIGKILL'));
    webContents.once('did-finish-load', () => console.error('page loaded'));
  })`;
  const app = await launchPlainApp('.', { QUORUMLAB_DATA_DIR: dataDir }, { args, before });
  try {
    await expect.poll(app.errors).toContain('page loaded');
    await app.awaitLeader();
    await killPage(app, 'did-finish-load');
    await killPage(app, 'render-process-gone');
    await app.inMain('void setImmediate(() => window.close())');
    await expect.poll(() => app.child.exitCode ?? app.child.signalCode).toBe(0);
    await expect.poll(() => processesOn(dataDir)).toEqual([]);
  } finally {
    app.child.kill('SIGKILL');
  }
});
