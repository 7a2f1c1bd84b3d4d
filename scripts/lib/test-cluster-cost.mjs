// Runs one round of scripts/bench-testing.mjs, and prints its times as JSON. Arguments: the test library and the workload.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

/** The time that a test spends on other work, during which spare processes load. */
const TEST_BODY_MS = 500;
const KILL_POINT_WRITES = 50;
const REQUESTS = 100_000;
const WRITERS = 64;

/** @typedef {typeof import('../../src/testing/testing.ts')} Library */

/** @type {Record<string, number>} */
const times = {};

/** @template T @param {string} label @param {() => Promise<T>} action @returns {Promise<T>} */
async function time(label, action) {
  const startedAt = performance.now();
  const result = await action();
  times[`${label}, ms`] = performance.now() - startedAt;
  return result;
}

/** @param {Library} library */
async function measureShortTests({ startCluster }) {
  const startAndWrite = async () => {
    const cluster = await startCluster();
    const client = cluster.client();
    await client.set('a', 1);
    return { cluster, client };
  };
  await (await time('First cluster, to a write', startAndWrite)).cluster.stop();
  await (await time('Next cluster immediately, to a write', startAndWrite)).cluster.stop();
  await sleep(TEST_BODY_MS);
  const { cluster, client } = await time('Next cluster after a pause, to a write', startAndWrite);
  await time('Kill of the leader, to a write', () => cluster.kill().then(() => client.set('b', 2)));
  await time('heal()', () => cluster.heal());
  await time('stop()', () => cluster.stop());
}

/** @param {Library} library */
async function measureLargeTests({ everyKillPoint, startCluster }) {
  await time(`everyKillPoint with ${KILL_POINT_WRITES} writes`, () =>
    everyKillPoint(async (cluster) => {
      const client = cluster.client();
      for (let write = 0; write < KILL_POINT_WRITES; write++) await client.set(`key:${write}`, write);
    }),
  );
  const cluster = await startCluster();
  const client = cluster.client();
  const writers = Array.from({ length: WRITERS }, async (_, first) => {
    for (let write = first; write < REQUESTS; write += WRITERS) await client.set(`key:${write}`, write);
  });
  await time(`${REQUESTS} writes`, () => Promise.all(writers));
  await time('requests()', () => cluster.requests());
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-bench-'));
  await time('saveRecording()', () => cluster.saveRecording(join(directory, 'replay.html')));
  await Promise.all([cluster.stop(), rm(directory, { recursive: true })]);
}

const [path = '', workload] = process.argv.slice(2);
const runEmptyProcess = () => once(spawn(process.execPath, ['-e', '']), 'exit');
await time('Three empty Node.js processes', () => Promise.all(Array.from({ length: 3 }, runEmptyProcess)));
const library = await time('Import', () => import(pathToFileURL(path).href));
await (workload === 'large' ? measureLargeTests(library) : measureShortTests(library));
process.stdout.write(JSON.stringify(times));
