// Launches one build of the desktop app and measures its cost. For a cluster, it uses only requests that every release has.
/// <reference lib="dom" />
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { _electron as electron } from '@playwright/test';
import { resolveElectronRuntime } from '../electron-runtime.mjs';
import { cpuSecondsOf, KINDS, listProcesses } from './app-processes.mjs';
import { PlainError } from './terminal.mjs';

/** @typedef {import('@playwright/test').ElectronApplication} App */
/** @typedef {import('@playwright/test').Page} Page */
/** @typedef {import('../../src/analysis/model/cluster-view.ts').ClusterView} ClusterView */

const LIMIT_MS = 60_000;
const SIZE = { width: 1440, height: 900 };
/** The time for animations to end and for hot code to be compiled. */
export const SETTLE_MS = 8000;
/** The time for the main process to learn that the window has loaded. */
const LOADED_MS = 500;
const FRAMES_MS = 4000;
export const STARTUP = 'Launch to a leader on screen, ms';
/** The settings of the demo load, without its groups and its shared connection. */
const EVEN_LOAD = 'load 100 --clients 8 --bytes 32 --writes 100';
const KILLS = 6;
const KILL_LEADER_MS = 2000;

/** @param {number[]} values */
export function median(values) {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

/**
 * Returns the metrics by their labels.
 * @param {string} root a built checkout
 * @param {number} seconds the length of each CPU measurement
 * @param {'cluster' | 'failover' | 'motion' | 'startup'} subject the cost of real nodes, their failovers, the motion in a
 * sandbox, or only the launch
 */
export async function measureDesktop(root, seconds, subject) {
  const dataDir = await mkdtemp(join(tmpdir(), 'quorumlab-bench-'));
  try {
    return await withApp(
      root,
      { QUORUMLAB_DATA_DIR: dataDir, XDG_CACHE_HOME: join(dataDir, 'cache') },
      async ({ app, page, startupMs }) => {
        if (subject === 'startup') return new Map([[STARTUP, startupMs]]);
        await app.evaluate(({ BrowserWindow }, { width, height }) => {
          BrowserWindow.getAllWindows()[0]?.setContentSize(width, height);
        }, SIZE);
        if (subject === 'failover') return await measureFailovers(page);
        if (subject === 'motion') return await measureMotion(page);
        return new Map([...(await measureWindow(app, page, seconds)), [STARTUP, startupMs]]);
      },
    );
  } finally {
    await rm(dataDir, { recursive: true, force: true });
  }
}

/**
 * Launches the app, calls `measure` when it shows a leader, and closes it.
 * @template T
 * @param {string} root
 * @param {Record<string, string>} env
 * @param {(launched: { app: App, page: Page, startupMs: number }) => Promise<T>} measure
 */
export async function withApp(root, env, measure) {
  const runtime = await resolveElectronRuntime();
  const inherited = /** @type {Record<string, string>} */ (process.env);
  const launchedAt = performance.now();
  const app = await electron.launch({
    executablePath: runtime.executable,
    args: [...(process.getuid?.() === 0 ? ['--no-sandbox'] : []), ...runtime.args, root],
    env: { ...inherited, ...env, QUORUMLAB_PORTS: 'any' },
    timeout: LIMIT_MS,
  });
  try {
    const page = await app.firstWindow({ timeout: LIMIT_MS });
    await awaitLeader(page);
    const startupMs = performance.now() - launchedAt;
    await page.waitForLoadState('load');
    await sleep(LOADED_MS);
    return await measure({ app, page, startupMs });
  } finally {
    await app.close();
  }
}

/** @param {Page} page */
export async function awaitLeader(page) {
  await page.waitForFunction(() => document.querySelector('[data-role="leader"]') !== null, null, {
    timeout: LIMIT_MS,
  });
}

/** @param {App} app @param {Page} page @param {number} seconds */
async function measureWindow(app, page, seconds) {
  /** @type {Map<string, number>} */
  const metrics = new Map();
  await page.getByTestId('chart-throughput').waitFor();
  await execute(page, 'load stop');
  await sleep(SETTLE_MS);
  for (const [kind, percent] of await cpuPercent(app, seconds))
    metrics.set(`Idle: CPU of ${kind}, % of a core`, percent);
  metrics.set('Idle: redraws per second', await redrawsPerSecond(page));

  /** @param {string} name */
  const measureLoad = async (name) => {
    await sleep(SETTLE_MS);
    const startedAt = Date.now();
    for (const [kind, percent] of await cpuPercent(app, seconds))
      metrics.set(`${name}: CPU of ${kind}, % of a core`, percent);
    const samples = (await view(page)).samples.filter(({ at }) => at >= startedAt);
    metrics.set(
      `${name}: operations per second`,
      median(samples.map((each) => each.writesPerSecond + each.readsPerSecond)),
    );
  };
  await execute(page, EVEN_LOAD);
  await measureLoad('Even load');
  await execute(page, 'load demo');
  await measureLoad('Demo load');
  metrics.set('Load: frames per second', await framesPerSecond(page));
  if (process.platform === 'linux') metrics.set('Load: memory (PSS), MiB', await memoryMiB(app));
  return metrics;
}

/** Measures a sandbox of five nodes while it plays an election and writes, and then while it is still. @param {Page} page */
async function measureMotion(page) {
  await execute(page, 'sandbox 5');
  await page.getByRole('button', { name: 'Time out n5' }).waitFor();
  await sleep(2000);
  const writes = [1, 2, 3, 4].flatMap((value) => [`set x ${value}`, 'settle']);
  for (const line of ['timeout n1', 'settle', ...writes]) await execute(page, line);
  const moving = page.locator('[data-motion]');
  const frames = await framesPerSecond(page);
  if ((await moving.count()) === 0)
    throw new PlainError(
      'No message was moving at the end of the measurement. This build may have no motion.',
    );
  await page.keyboard.press('Escape');
  await sleep(2000);
  return new Map([
    ['Sandbox in motion: frames per second', frames],
    ['Still sandbox: redraws per second', await redrawsPerSecond(page)],
  ]);
}

/** @param {Page} page @param {string} channel @param {unknown} [request] */
function call(page, channel, request) {
  return page.evaluate(
    ([name, value]) => Reflect.get(window, 'quorumlab').call(name, value),
    [channel, request],
  );
}

/** @param {Page} page @returns {Promise<ClusterView>} */
export function view(page) {
  return call(page, 'cluster:view');
}

/** @param {Page} page @param {string} line */
export async function execute(page, line) {
  const reply = await call(page, 'console:execute', { line });
  if (!reply.ok) throw new PlainError(`The command "${line}" failed: ${JSON.stringify(reply.lines)}`);
}

/** @param {App} app */
async function processes(app) {
  const metrics = await app.evaluate((electronModule) => electronModule.app.getAppMetrics());
  return listProcesses(metrics);
}

/** Measures CPU time, which depends less on other programs than wall-clock time does. @param {App} app @param {number} seconds */
async function cpuPercent(app, seconds) {
  const before = new Map((await processes(app)).map(({ pid, cpuSeconds }) => [pid, cpuSeconds]));
  const startedAt = performance.now();
  await sleep(seconds * 1000);
  const after = await processes(app);
  const elapsedSeconds = (performance.now() - startedAt) / 1000;
  const used = after.map((each) => ({ ...each, cpuSeconds: each.cpuSeconds - (before.get(each.pid) ?? 0) }));
  return new Map(KINDS.map((kind) => [kind, (100 * cpuSecondsOf(used, kind)) / elapsedSeconds]));
}

/** Counts the frames that the compositor draws. @param {Page} page */
async function redrawsPerSecond(page) {
  const session = await page.context().newCDPSession(page);
  let frames = 0;
  session.on('Tracing.dataCollected', ({ value }) => {
    frames += value.filter(({ name }) => name === 'DrawFrame').length;
  });
  const completed = new Promise((resolve) => session.once('Tracing.tracingComplete', resolve));
  await session.send('Tracing.start', {
    traceConfig: { includedCategories: ['disabled-by-default-devtools.timeline.frame'] },
  });
  await sleep(FRAMES_MS);
  await session.send('Tracing.end');
  await completed;
  await session.detach();
  return (frames * 1000) / FRAMES_MS;
}

/** Counts the animation frames that the page can deliver. This costs CPU time, so it runs on its own. @param {Page} page */
function framesPerSecond(page) {
  return page.evaluate(async (durationMs) => {
    const startedAt = await new Promise(requestAnimationFrame);
    let [frames, now] = [0, startedAt];
    for (; now - startedAt < durationMs; frames++) now = await new Promise(requestAnimationFrame);
    return (frames * 1000) / (now - startedAt);
  }, FRAMES_MS);
}

/** @param {App} app */
async function memoryMiB(app) {
  const reports = await Promise.all(
    (await processes(app)).map(({ pid }) => readFile(`/proc/${pid}/smaps_rollup`, 'utf8')),
  );
  return reports.reduce((sum, report) => sum + Number(/^Pss:\s+(\d+)/m.exec(report)?.[1]), 0) / 1024;
}

/** Clicks Kill leader repeatedly. The first kill runs code for the first time, so it has its own metric. @param {Page} page */
async function measureFailovers(page) {
  await sleep(SETTLE_MS);
  const gaps = [];
  for (let kill = 0; kill < KILLS; kill++) {
    const known = await until(page, 'a healthy cluster', ({ nodes, failovers, samples }) => {
      const isHealthy =
        nodes.every(({ status }) => status?.raft.leaderId) &&
        samples.at(-1)?.lag.every(({ entries }) => entries < 20);
      return isHealthy ? failovers.length : undefined;
    });
    await page.getByRole('button', { name: 'Kill leader', exact: true }).click();
    // The kill follows the click by about a second, and a request for the view must not compete with the election.
    await sleep(KILL_LEADER_MS);
    const { gapMs, fromLeader } = await until(page, 'the failover', ({ experiment, failovers }) =>
      experiment?.stage === 'done' ? failovers[known] : undefined,
    );
    gaps.push(gapMs ?? Number.NaN);
    await execute(page, `restart n${fromLeader}`);
  }
  return new Map([
    ['Failover, first kill, ms', gaps[0] ?? Number.NaN],
    [`Failover, median of ${KILLS - 1} later kills, ms`, median(gaps.slice(1))],
  ]);
}

/** @template T @param {Page} page @param {string} what @param {(view: ClusterView) => T | undefined} select */
async function until(page, what, select) {
  for (const deadline = Date.now() + LIMIT_MS; Date.now() < deadline; ) {
    await sleep(1000);
    const found = select(await view(page));
    if (found !== undefined) return found;
  }
  throw new PlainError(`Timed out after ${LIMIT_MS / 1000} s while waiting for ${what}.`);
}
