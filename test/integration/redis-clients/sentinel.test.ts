// Redis clients in their Sentinel modes: they ask who leads, and find the next one by themselves.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { SentinelServer } from '../../../engine/cluster/sentinel/sentinel-server.ts';
import { eventually, TestCluster } from '../cluster/harness.ts';
import { RawRespClient } from './raw-client.ts';
import { isInstalled } from './redis-server.ts';

const PYTHON = '/usr/bin/python3';
const HOST = '127.0.0.1';
let cluster: TestCluster;
let sentinel: SentinelServer;
let looking: NodeJS.Timeout;

beforeAll(async () => {
  // So patient that the machine's other work moves no leadership.
  cluster = await TestCluster.start({
    config: { electionTimeoutMs: [1000, 2000], heartbeatIntervalMs: 100 },
  });
  const leaderId = (): number => {
    const leading = cluster.nodes.filter(({ status }) => status?.raft.role === 'leader');
    return (
      leading.sort((a, b) => (b.status?.raft.currentTerm ?? 0) - (a.status?.raft.currentTerm ?? 0))[0]?.id ??
      0
    );
  };
  sentinel = await SentinelServer.listen({
    ...{ host: HOST, port: 0, masterName: 'mymaster' },
    look: () => ({
      leaderId: leaderId(),
      nodes: cluster.nodes.map(({ id, port, running }) => ({ id, host: HOST, port, isUp: running })),
    }),
  });
  looking = setInterval(() => sentinel.look(), 20);
});

afterAll(async () => {
  clearInterval(looking);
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
    sentinel.look();
    return (await cluster.leader()).id > 0;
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
  test.each(['killed', 'paused'])(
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
