// `everyKillPoint` of `quorumlab/testing`, on real processes.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { REQUESTS_MAX } from '../../../src/analysis/model/client-request.ts';
import { everyKillPoint } from '../../../src/testing/testing.ts';
import { program } from './harness.ts';
import { connected, orderStatus, polledLease, rateLimiter, retrying } from './sweep-programs.ts';

const ONE_NODE = { clusterOptions: { nodes: 1 } };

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
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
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
  const run = (point, key) => ({
    point,
    shape: `incr ${key}`,
    client: '',
    nth: 1,
    text: `incr "${key}" by 1`,
  });
  expect(summary).toEqual({
    passed: 3,
    skipped: 1,
    runs: [
      run('before-replication', 'job:1'),
      run('after-commit', 'job:1'),
      run('before-replication', 'job:2'),
    ],
    missed: [{ ...run('after-commit', 'job:2'), reason: 'the limit on runs was reached' }],
  });
  expect(warn).toHaveBeenCalledWith(
    expect.stringMatching(/missed 1 run:\n.*\[incr job:2\], after-commit: the limit/),
  );
  expect(wasKilled).toEqual([false, false, true, true, true]);
  expect(titles).toEqual([
    'Run without a fault',
    'Run without a fault again',
    'Kill the leader at write 1 of [incr job:1], before-replication',
    'Kill the leader at write 1 of [incr job:1], after-commit',
    'Kill the leader at write 1 of [incr job:2], before-replication',
  ]);
});

test('a failure names the point and the write, has a replay, and can be repeated alone', async () => {
  let runs = 0;
  const blindRetry = async (cluster) => {
    runs++;
    await retrying(cluster, 'shop')((redis) => redis.incr('sold'));
    expect(Number((await cluster.client().get('sold')).value)).toBe(1);
  };
  // As a subtest of node:test does, this step hides the failure.
  const step = (_, run) => run().catch(() => {});
  const error = await failureOf(blindRetry, { points: ['after-commit'], step });
  expect(error.message).toMatch(
    /killed at the point after-commit of write 1 of \[incr sold\] by "shop": incr sold\n/,
  );
  const [, value] = /add (\{ only: .* \}) to the options/.exec(error.message);
  expect(value).toBe("{ only: { point: 'after-commit', shape: 'incr sold', client: 'shop', nth: 1 } }");
  expect(error.cause.actual).toBe(2);
  expect(error.message).toContain(error.attachments[0].path);
  expect(await readFile(error.attachments[0].path, 'utf8')).toContain('application/gzip');
  expect(runs).toBe(3);
  const again = await failureOf(blindRetry, runInThisContext(`(${value})`));
  expect([again.cause.actual, runs]).toEqual([2, 4]);
});

test.each([
  [
    'lease',
    polledLease,
    { point: 'lose-reply', shape: 'set lease (absent, returnsPrevious, ttl)', nth: 2 },
    'waits for its own lease',
  ],
  ['rate limiter', rateLimiter, { point: 'after-commit', shape: 'incr hits', nth: 1 }, 'never expires'],
  [
    'order',
    orderStatus,
    { point: 'late-request', shape: 'set *', keys: [], client: 'payments', nth: 1, place: 2 },
    'went back',
  ],
])('a run finds the bug of the %s, and passes its correction', async (_, bodyOf, only, cause) => {
  expect((await failureOf(bodyOf(false), { only })).cause.message).toContain(cause);
  const { passed } = await everyKillPoint(bodyOf(true), { outputDir, points: [only.point], runsMax: 2 });
  expect(passed).toBeGreaterThan(0);
});

test('without bail, every failing run is reported, and the writes of setup are not struck', async () => {
  const body = async (cluster) => {
    await connected(cluster.addresses[0], 'shop', (redis) => redis.incr('sold')).catch(() => {});
    expect(Number((await cluster.client().get('sold')).value)).toBe(6);
  };
  const setup = (cluster) => cluster.client().set('sold', '5');
  const points = ['lose-request', 'lose-reply', 'late-request'];
  const { message, failures } = await failureOf(body, { ...ONE_NODE, setup, points, bail: false });
  expect(message).toMatch(/^2 of 3 runs failed/);
  expect(failures[0].message).toContain(
    'the request of write 1 of [incr sold] by "shop" was lost: incr sold',
  );
  expect(failures[1].message).toContain('was delayed: incr sold\nNo node reported its execution.');
});

test('a script fails the sweep unless it is allowed, and no other error does', async () => {
  const body = async (cluster) => {
    await connected(cluster.addresses[0], 'limiter', (redis) =>
      redis.pipeline().eval('return 1', 0).call('nonsense').call('incr').exec(),
    );
    await cluster.client().set('a', 'x');
  };
  const options = { ...ONE_NODE, outputDir, only: { point: 'lose-reply', shape: 'set a', nth: 1 } };
  expect((await failureOf(body, options)).message).toContain('The program sent EVAL, which');
  expect((await everyKillPoint(body, { ...options, allowUnsupported: ['EVAL'] })).passed).toBe(1);
});

test('a script fails the sweep even if the list of requests has dropped it', async () => {
  const body = (cluster) =>
    connected(cluster.addresses[0], 'limiter', async (redis) => {
      await redis.eval('return 1', 0).catch(() => {});
      await redis.pipeline(Array(REQUESTS_MAX + 1).fill(['get', 'a'])).exec();
      expect((await cluster.requests()).requests.some(({ command }) => command === 'eval')).toBe(false);
    });
  expect((await failureOf(body, { ...ONE_NODE, runTimeoutMs: 0 })).message).toMatch(
    /^The program sent EVAL, which/,
  );
});

test('the recording has the strike and the release of a late request', async () => {
  const path = join(outputDir, 'late.jsonl.gz');
  const body = async (cluster) => {
    await connected(cluster.addresses[0], 'slow', (redis) => redis.set('a', 'old')).catch(() => {});
    await cluster.client().set('a', 'new');
    await cluster.requests();
    await cluster.saveRecording(path);
  };
  const only = { point: 'late-request', shape: 'set a', client: 'slow', nth: 1 };
  await everyKillPoint(body, { ...ONE_NODE, outputDir, only });
  expect(String(gunzipSync(await readFile(path)))).toMatch(/"kind":"clientFault".*"kind":"releaseRequest"/s);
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
  const options = ONE_NODE;
  const missed = await failureOf(write, {
    ...options,
    only: { point: 'after-commit', shape: 'set a', nth: 2 },
  });
  expect(missed.message).toMatch(
    /write 2 of \[set a\] missed, because the write did not arrive.\nMatching writes: 1\n {2}set a\n/,
  );
  const unmatched = await failureOf(write, { ...options, prefix: 'b' });
  expect(unmatched.message).toMatch(/no matching write.*Other writes:\n {2}set a$/s);
  const armOwnKill = (cluster) => write(cluster).then(() => cluster.run('kill leader --at after-commit'));
  expect((await failureOf(armOwnKill, options)).message).toContain('counted, because another kill was armed');
  const writeMany = async (cluster) => {
    const client = cluster.client();
    await Promise.all(Array.from({ length: 51 }, () => client.incr('a')));
  };
  expect((await failureOf(writeMany, options)).message).toContain('writes need 102 runs');
  const hung = await failureOf(() => new Promise(() => {}), { ...options, runTimeoutMs: 1 });
  expect(hung.message).toContain('without a fault');
  expect(hung.cause.message).toContain('did not finish within 1 ms');
});

test.each([
  [{ prefx: 'a' }, 'not "prefx"'],
  [{ runsMax: 0 }, '"runsMax" must be an integer'],
  [{ only: { point: 'after-commit', shape: 'set a' } }, '"only.nth" must be an integer'],
  [{ only: 'after-commit' }, '"only" takes the options { point, shape, client,'],
  [{ only: { point: 'after-commit', nth: 1 } }, `"only" needs the write's shape`],
  [{ only: { point: 'lose-reply', client: '', nth: 1, attempt: 'first' } }, `"only" needs the write's shape`],
  [{ only: { point: 'lose-reply', shape: 'set a', nth: 1, place: 2 } }, '"only.place" must be absent except'],
  [{ points: ['lost-reply'] }, 'unknown point "lost-reply"'],
  [{ points: [] }, '"points" must be a list'],
  [{ allowUnsupported: true }, 'a list of command names'],
  [{ key: 'a', prefix: 'a' }, 'either "key" or "prefix"'],
])('%j is rejected before any run', async (options, message) => {
  expect((await failureOf(() => expect.unreachable(), options)).message).toContain(message);
});
