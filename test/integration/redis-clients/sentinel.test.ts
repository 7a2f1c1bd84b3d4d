// Redis clients in their Sentinel modes: they ask who leads, and find the next one by themselves.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { SentinelServer } from '../../../src/cluster/sentinel/sentinel-server.ts';
import { exploreCases, IS_EXPLORING } from '../cluster/explore-only.ts';
import { eventually, TestCluster } from '../cluster/harness.ts';
import { RawRespClient } from './raw-client.ts';
import { hasRedis7, isInstalled } from './redis-server.ts';
import { askOnce, masterOf, replicasOf, runScenario, runScenarioOnRedis } from './sentinel-scenario.ts';

const PYTHON = '/usr/bin/python3';
/** A Python with redis-py 5 or later. Debian 12 has version 4.3, which lacks RESP3. */
const RESP3_PYTHON = process.env.QUORUMLAB_PYTHON;
const HOST = '127.0.0.1';
let cluster: TestCluster;
let sentinel: SentinelServer;

beforeAll(async () => {
  vi.stubEnv('QUORUMLAB_DEBUG', '1');
  // So patient that the machine's other work moves no leadership.
  cluster = await TestCluster.start({
    config: { electionTimeoutMs: [1000, 2000], heartbeatIntervalMs: 100 },
  });
  sentinel = await SentinelServer.listen({
    host: HOST,
    port: 0,
    masterName: 'mymaster',
    cluster: cluster.local,
  });
});

afterAll(async () => {
  vi.unstubAllEnvs();
  sentinel?.close();
  await cluster?.stop();
});

/** What a client of the documentation does: it writes on, and takes an error for a reason to try again. */
async function writeThroughFailover(
  set: (key: string, value: string) => Promise<unknown>,
  strike: () => Promise<void>,
): Promise<string[]> {
  const acknowledged: string[] = [];
  let struckAt = Number.POSITIVE_INFINITY;
  for (let number = 0; acknowledged.length < struckAt + 50; number++) {
    const key = `key:${number}`;
    await set(key, String(number)).then(
      () => acknowledged.push(key),
      () => new Promise((resolve) => setTimeout(resolve, 20)),
    );
    if (acknowledged.length < 50 || Number.isFinite(struckAt)) continue;
    struckAt = acknowledged.length;
    await strike();
  }
  return acknowledged;
}

async function whole(): Promise<void> {
  for (const node of cluster.nodes) {
    if (node.paused) node.resume();
    if (!node.running) await node.start();
  }
  await cluster.converged();
  await eventually('the sentinel has seen the leader', async () => {
    const { port, flags } = await masterOf(sentinel.port);
    const links = (await replicasOf(sentinel.port)).map((replica) => replica['master-link-status']);
    return flags === 'master' && Number(port) === (await cluster.leader()).port && !links.includes('err');
  });
}

describe.each(['killed', 'paused'])('with the leader %s', (how) => {
  const strike = async (): Promise<void> => {
    const leader = await cluster.leader();
    if (how === 'killed') await leader.kill();
    else leader.pause();
  };

  test('ioredis goes on with the next one, and nothing acknowledged is lost', async () => {
    await whole();
    const redis = new Redis({
      ...{ sentinels: [{ host: HOST, port: sentinel.port }], name: 'mymaster' },
      ...{ failoverDetector: true, commandTimeout: 3000 },
    });
    redis.on('error', () => {});
    // It gives up for good when it hears of a new master while it is asking for one.
    redis.on('end', () => void redis.connect().catch(() => {}));
    try {
      const keys = await writeThroughFailover((key, value) => redis.set(key, value), strike);
      expect(await redis.exists(...keys)).toBe(keys.length);
    } finally {
      redis.removeAllListeners('end');
      redis.disconnect();
    }
  });

  if (how === 'paused' && !IS_EXPLORING) return;
  test('node-redis does, too', async () => {
    await whole();
    const client = createSentinel({
      name: 'mymaster',
      sentinelRootNodes: [{ host: HOST, port: sentinel.port }],
    });
    client.on('error', () => {});
    await client.connect();
    try {
      const keys = await writeThroughFailover((key, value) => client.set(key, value), strike);
      expect(await client.exists(keys)).toBe(keys.length);
    } finally {
      await client.close();
    }
  });
});

test('clients find the master if they send a password for the default user', async () => {
  await whole();
  const nodes = [{ host: HOST, port: sentinel.port }];
  const ioredis = new Redis({
    sentinels: nodes,
    name: 'mymaster',
    sentinelUsername: 'default',
    sentinelPassword: 'any',
  });
  const nodeRedis = createSentinel({
    name: 'mymaster',
    sentinelRootNodes: nodes,
    sentinelClientOptions: { username: 'default', password: 'any' },
  });
  try {
    await nodeRedis.connect();
    await ioredis.set('authenticated', 'yes');
    expect(await nodeRedis.get('authenticated')).toBe('yes');
  } finally {
    ioredis.disconnect();
    await nodeRedis.close();
  }
});

test('what a client leaves unread, and what it subscribes to, is bounded', async () => {
  const client = new RawRespClient(sentinel.port);
  const names = Array.from({ length: 60 }, (_, at) => `channel ${at}`);
  expect(await client.pipeline(names.map((name) => ['SUBSCRIBE', name]))).toHaveLength(60);
  expect(await client.ask('PSUBSCRIBE', ...names)).toBe(
    '-ERR subscription limit of 100 per connection reached\r\n',
  );
  client.close();
  const deaf = connect(sentinel.port, HOST).pause();
  const cutOff = new Promise((resolve) => deaf.once('error', resolve));
  const more = setInterval(() => deaf.write('SENTINEL MASTERS\r\n'.repeat(1000)), 1);
  await cutOff;
  clearInterval(more);
});

describe.skipIf(!isInstalled('redis-cli'))('redis-py', () => {
  test.each(['killed', ...exploreCases('paused')])(
    'finds the next master when the leader is %s, and loses nothing',
    async (how) => {
      await whole();
      const leader = await cluster.leader();
      const script = join(import.meta.dirname, 'redis-py-sentinel.py');
      const python = spawn(PYTHON, [script, String(sentinel.port)]);
      let said = '';
      for (const stream of [python.stdout, python.stderr]) stream.on('data', (chunk) => (said += chunk));
      const ended = once(python, 'close');
      try {
        const found = `master ${leader.port}, 2 replicas\n`;
        await eventually('it has written', () => said.includes('\n') || python.exitCode !== null);
        expect(said).toBe(found);
        // In the middle of its writes, not between them.
        python.stdin.end('\n');
        if (how === 'killed') await leader.kill();
        else leader.pause();
        await ended;
        expect(said).toBe(`${found}100 of 100 writes are there\n`);
      } finally {
        python.kill('SIGKILL');
      }
    },
  );
});

test.skipIf(!hasRedis7())('replies, flags and failover events are those of Redis Sentinel 7.0', async () => {
  const onQuorumlab = async () => {
    await whole();
    return await runScenario({
      sentinelPort: sentinel.port,
      inject: (fault, port) => cluster.nodes.find((node) => node.port === port)?.[fault](),
    });
  };
  const [actual, expected] = await Promise.all([onQuorumlab(), runScenarioOnRedis()]);
  expect(actual).toEqual(expected);
  expect(actual.events).toContain(`+switch-master mymaster ${HOST} OLD ${HOST} NEW`);
  expect(actual.failover.at(-1)).toMatch(/^-NOGOODSLAVE/);
});

test('DEBUG SLEEP stalls the whole leader, which causes a failover', async () => {
  await whole();
  const leader = await cluster.leader();
  const sentAt = performance.now();
  expect(await askOnce(leader.port, 'DEBUG', 'SLEEP', '0.05')).toBe('+OK\r\n');
  expect(performance.now() - sentAt).toBeGreaterThan(45);
  const sleeper = new RawRespClient(leader.port);
  sleeper.sendBytes('DEBUG SLEEP 60\r\n');
  const stalled = await eventually('the old leader is a replica that is down', async () =>
    (await replicasOf(sentinel.port)).find(
      ({ port, flags }) => Number(port) === leader.port && flags !== 'slave',
    ),
  );
  expect(stalled).toMatchObject({ flags: 's_down,slave', 'master-link-status': 'err' });
  const ping = askOnce(leader.port, 'PING').catch(() => 'no reply');
  const master = await cluster.leader((node) => node !== leader);
  const follower = cluster.nodes.find((node) => node !== leader && node !== master)?.port ?? 0;
  const link = async () =>
    `${/link_status:(\w+)/.exec(await askOnce(follower, 'INFO'))?.[1]} ${/connect\w*/.exec(await askOnce(follower, 'ROLE'))}`;
  await expect.poll(link).toBe('up connected');
  await master.kill();
  await expect.poll(link).toBe('down connect');
  expect((await masterOf(sentinel.port)).flags).toBe('s_down,o_down,master,disconnected');
  await leader.kill();
  expect(await ping).toBe('no reply');
});

test.skipIf(RESP3_PYTHON === undefined)(
  'redis-py with RESP3 (set QUORUMLAB_PYTHON) runs the documented example and follows SENTINEL FAILOVER',
  async () => {
    await whole();
    const page = await readFile('docs/guides/testing.md', 'utf8');
    const example = /^retry = .*\n.*/m.exec(page)?.[0].replace('26379', String(sentinel.port)) ?? '';
    const args = [join(import.meta.dirname, 'redis-py-resp3.py'), String(sentinel.port), example];
    const { stdout } = await promisify(execFile)(RESP3_PYTHON as string, args, { timeout: 150_000 });
    expect(stdout.trim()).toBe('all right');
  },
);
