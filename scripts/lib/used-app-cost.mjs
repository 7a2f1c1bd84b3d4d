// Measures what the desktop app costs over a long day: while its window is hidden, and at a relaunch after many writes.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { cpuSecondsOf, processesOf } from './app-processes.mjs';
import { median, SETTLE_MS } from './desktop-cost.mjs';
import { launchPlainApp } from './plain-app.mjs';

/** @typedef {import('./plain-app.mjs').PlainApp} PlainApp */

const WRITES_IN_FLIGHT = 500;

/**
 * Returns the metrics by their labels.
 * @param {string} root a built checkout
 * @param {number} seconds the length of each measurement of CPU time or throughput
 * @param {number} writes the number of writes before the relaunch
 */
export async function measureUsedApp(root, seconds, writes) {
  const dataDir = await mkdtemp(join(tmpdir(), 'quorumlab-bench-'));
  /** @type {Map<string, number>} */
  const metrics = new Map();
  /** @param {(app: PlainApp) => Promise<void>} use */
  async function withLaunch(use) {
    const app = await launchPlainApp(root, { QUORUMLAB_DATA_DIR: dataDir });
    try {
      await app.awaitLeader();
      await use(app);
    } finally {
      app.child.kill();
      await app.exited;
    }
  }
  try {
    await withLaunch(async (app) => {
      await sleep(SETTLE_MS);
      // Xvfb has no window manager, so hiding stands in for minimizing.
      await app.inMain('window.hide()');
      metrics.set('Hidden, demo load on: CPU, % of a core', await cpuPercent(app, seconds));
      await app.inMain('window.show()');
      await app.execute('load stop');
      metrics.set('Idle: CPU, % of a core', await cpuPercent(app, seconds));
      await writeLikeDemoLoad(root, app, writes);
      metrics.set('After the writes: memory of all, MiB', await memoryMiB(app, 'Pss', () => true));
    });
    await withLaunch(async (app) => {
      await sleep(SETTLE_MS);
      metrics.set('Relaunch: private memory of nodes, MiB', await memoryMiB(app, 'Pss_Anon', isNode));
      metrics.set('Relaunch: memory of all, MiB', await memoryMiB(app, 'Pss', () => true));
      metrics.set('load max: writes per second', await peakThroughput(app, seconds));
    });
    return metrics;
  } finally {
    await rm(dataDir, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** @param {{ kind: string }} process */
const isNode = ({ kind }) => kind === 'nodes';

/** @param {PlainApp} app @param {number} seconds */
async function cpuPercent(app, seconds) {
  const total = async () => cpuSecondsOf(await processesOf(app), 'total');
  await sleep(SETTLE_MS);
  const before = await total();
  await sleep(seconds * 1000);
  return (100 * ((await total()) - before)) / seconds;
}

/** @param {PlainApp} app @param {string} field of smaps_rollup @param {typeof isNode} isCounted */
async function memoryMiB(app, field, isCounted) {
  let kibibytes = 0;
  for (const { pid } of (await processesOf(app)).filter(isCounted)) {
    const report = await readFile(`/proc/${pid}/smaps_rollup`, 'utf8');
    kibibytes += Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(report)?.[1]);
  }
  return kibibytes / 1024;
}

/** Writes keys and values of the demo load's sizes, as fast as possible. @param {string} root @param {PlainApp} app @param {number} count */
async function writeLikeDemoLoad(root, app, count) {
  const { createClient } = await import(pathToFileURL(join(root, 'out', 'main', 'client.js')).href);
  const addresses = (await app.view()).nodes.map(({ process }) => process.clientAddress);
  const client = createClient({ addresses, deadlineMs: 60_000 });
  let written = 0;
  const writer = async () => {
    while (written < count) await client.set(`quorumlab:used:${written++ % 10}`, 'v'.repeat(32));
  };
  await Promise.all(Array.from({ length: WRITES_IN_FLIGHT }, writer)).finally(() => client.close());
}

/** @param {PlainApp} app @param {number} seconds */
async function peakThroughput(app, seconds) {
  await app.execute('load max');
  await sleep(SETTLE_MS);
  const startedAt = Date.now();
  await sleep(seconds * 1000);
  const samples = (await app.view()).samples.filter(({ at }) => at >= startedAt);
  return median(samples.map(({ writesPerSecond }) => writesPerSecond));
}
