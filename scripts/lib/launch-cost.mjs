// Measures the launch of the desktop app beside that of an empty Electron window. It attaches no debugger, which would
// add the same delay to both.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuSecondsOf, KINDS, processesOf } from './app-processes.mjs';
import { launchPlainApp } from './plain-app.mjs';
import { PlainError } from './terminal.mjs';

export const LAUNCH = 'Launch to Healthy on screen, ms';
const HEALTHY = '[data-testid=health][data-level=good]';
const LIMIT_MS = 60_000;
const POLL_MS = 20;

const EMPTY_APP = `const { app, BrowserWindow } = require('electron');
app.setPath('userData', __dirname);
app.whenReady().then(() => new BrowserWindow({ width: 1440, height: 900 }).loadFile('index.html'));`;

/**
 * Returns the metrics by their labels.
 * @param {string} root a built checkout
 * @param {string} profile the directory of the app's data and caches, which is created if necessary
 * @param {number} openMs how long the app stays open afterwards
 */
export async function measureLaunch(root, profile, openMs) {
  const env = { QUORUMLAB_DATA_DIR: join(profile, 'data'), XDG_CACHE_HOME: join(profile, 'cache') };
  const emptyMs = await launchUntil(await writeEmptyApp(join(profile, 'empty')), env, 'p', (_app, ms) => ms);
  return launchUntil(root, env, HEALTHY, async (app, ms) => {
    const metrics = new Map([
      [LAUNCH, ms],
      ['Launch of an empty window, ms', emptyMs],
      ['Launch, % of an empty window', (100 * ms) / emptyMs],
    ]);
    const processes = await processesOf(app);
    for (const kind of KINDS)
      metrics.set(`Launch: CPU time of ${kind}, ms`, 1000 * cpuSecondsOf(processes, kind));
    return sleep(openMs, metrics);
  });
}

/** @param {string} directory */
async function writeEmptyApp(directory) {
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, 'package.json'), JSON.stringify({ main: 'main.cjs' }));
  await writeFile(join(directory, 'main.cjs'), EMPTY_APP);
  await writeFile(join(directory, 'index.html'), '<!doctype html><p>Empty</p>');
  return directory;
}

/**
 * Launches an app, calls `measure` after the first frame that contains `selector`, and ends the app.
 * @template T
 * @param {string} root
 * @param {Record<string, string>} env
 * @param {string} selector
 * @param {(app: import('./plain-app.mjs').PlainApp, elapsedMs: number) => T | Promise<T>} measure
 */
async function launchUntil(root, env, selector, measure) {
  const painted = `new Promise((resolve) => {
    const check = () => (document.querySelector('${selector}') ? setTimeout(resolve, 0, true) : requestAnimationFrame(check));
    requestAnimationFrame(check);
    setTimeout(resolve, ${LIMIT_MS}, false);
  })`;
  const app = await launchPlainApp(root, env);
  const launchedAt = performance.now();
  try {
    while (!(await app.inPage(painted))) {
      if (performance.now() > launchedAt + LIMIT_MS)
        throw new PlainError(`The window did not show ${selector}.\n${app.errors()}`);
      await sleep(POLL_MS);
    }
    return await measure(app, performance.now() - launchedAt);
  } finally {
    app.child.kill();
    await app.exited;
  }
}
