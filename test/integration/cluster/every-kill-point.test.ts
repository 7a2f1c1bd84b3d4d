// `everyKillPoint` of `quorumlab/testing`, on real processes.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { everyKillPoint } from '../../../src/testing/testing.ts';
import { program } from './harness.ts';

let outputDir: string;

beforeAll(async () => {
  await program('engine-node.js');
  outputDir = await mkdtemp(join(tmpdir(), 'quorumlab-kill-points-'));
});
afterAll(() => rm(outputDir, { recursive: true }));

const failureOf = (body, options = {}) =>
  everyKillPoint(body, { outputDir, ...options }).then(
    () => expect.unreachable(),
    (error) => error,
  );

test('each selected write is tried at each point on a new cluster, up to runsMax', async () => {
  const titles = [];
  const wasKilled = [];
  const summary = await everyKillPoint(
    async (cluster) => {
      const client = cluster.client();
      for (const key of ['other', 'job:1', 'job:2']) expect((await client.incr(key)).value).toBe(1n);
      wasKilled.push(/SIGKILL/.test(await cluster.leader().then(() => cluster.run('status'))));
    },
    { prefix: 'job:', runsMax: 3, step: (title, run) => titles.push(title) && run() },
  );
  expect(summary).toEqual({ passed: 3, skipped: 1 });
  expect(wasKilled).toEqual([false, true, true, true]);
  expect(titles).toEqual([
    'Run without a fault',
    'Kill the leader at write 1, before-replication',
    'Kill the leader at write 1, after-commit',
    'Kill the leader at write 2, before-replication',
  ]);
});

test('a failure names the point and the write, has a replay, and can be repeated alone', async () => {
  let runs = 0;
  const blindRetry = async (cluster) => {
    runs++;
    await cluster.run('redis incr sold').catch(async () => {
      await cluster.heal();
      await cluster.run('redis incr sold');
    });
    expect(Number((await cluster.client().get('sold')).value)).toBe(1);
  };
  // As a subtest of node:test does, this step hides the failure.
  const error = await failureOf(blindRetry, { step: (_, run) => run().catch(() => {}) });
  expect(error.message).toMatch(/killed at the point after-commit of write 1: incr "sold" by 1\n/);
  expect(error.message).toContain("pass { only: { point: 'after-commit', nth: 1 } }");
  expect(error.cause.actual).toBe(2);
  expect(error.message).toContain(error.attachments[0].path);
  expect(await readFile(error.attachments[0].path, 'utf8')).toContain('application/gzip');
  expect(runs).toBe(3);
  const again = await failureOf(blindRetry, { only: { point: 'after-commit', nth: 1 } });
  expect([again.cause.actual, runs]).toEqual([2, 4]);
});

test('writes during and after a heal in the body are tried too', async () => {
  const summary = await everyKillPoint(
    async (cluster) => {
      const client = cluster.client();
      await cluster.heal();
      await cluster.pause('all');
      await Promise.all([client.incr('a'), cluster.heal()]);
      expect(Number((await client.get('a')).value)).toBe(1);
    },
    { outputDir, runsMax: 2 },
  );
  expect(summary.passed).toBe(2);
});

test('a run that tested nothing does not pass', async () => {
  const write = (cluster) => cluster.client().set('a', 'x');
  const options = { clusterOptions: { nodes: 1 } };
  const missed = await failureOf(write, { ...options, only: { point: 'after-commit', nth: 2 } });
  expect(missed.message).toMatch(/write 2 was not tested.*Matching writes: 1\n {2}1\. set "a" = "x"/s);
  const unmatched = await failureOf(write, { ...options, prefix: 'b' });
  expect(unmatched.message).toMatch(/no matching write.*Other writes include:\n {2}set "a" = "x"/s);
  const armOwnKill = (cluster) => write(cluster).then(() => cluster.run('kill leader --at after-commit'));
  expect((await failureOf(armOwnKill, options)).message).toContain('counted, because another kill was armed');
  const writeMany = async (cluster) => {
    const client = cluster.client();
    await Promise.all(Array.from({ length: 51 }, () => client.incr('a')));
  };
  expect((await failureOf(writeMany, options)).message).toContain('51 writes need 102 runs');
  const hung = await failureOf(() => new Promise(() => {}), { ...options, runTimeoutMs: 1 });
  expect(hung.message).toContain('without a fault');
  expect(hung.cause.message).toContain('did not finish within 1 ms');
});

test.each([
  [{ prefx: 'a' }, 'not "prefx"'],
  [{ runsMax: 0 }, '"runsMax" must be an integer'],
  [{ only: { point: 'after-commit' } }, '"only.nth" must be an integer'],
  [{ only: 'after-commit' }, '"only" takes the options { point, nth }'],
  [{ key: 'a', prefix: 'a' }, 'either "key" or "prefix"'],
])('%j is rejected before any run', async (options, message) => {
  expect((await failureOf(() => expect.unreachable(), options)).message).toContain(message);
});
