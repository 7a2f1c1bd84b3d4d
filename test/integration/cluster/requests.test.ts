// The requests that real nodes report, compared with what the clients saw and with the write-ahead log.
import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import { excerptOf } from '../../../src/playback/trim-recording.ts';
import { startCluster } from '../../../src/testing/testing.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { eventually, program } from './harness.ts';
import { runHere } from './run-here.ts';

beforeAll(() => program('engine-node.js'));

async function start(nodes = 3) {
  const cluster = await startCluster({ nodes });
  onTestFinished(() => cluster.stop());
  return cluster;
}

function redisAt(address, connectionName) {
  const options = { connectionName, retryStrategy: null, maxRetriesPerRequest: 0, enableReadyCheck: false };
  const redis = new Redis(`redis://${address}`, options).on('error', () => {});
  onTestFinished(() => redis.disconnect());
  return redis;
}

test('both protocols report commands on keys, and neither passwords nor the requests of the app', async () => {
  const cluster = await start(1);
  const redis = redisAt(cluster.addresses[0], 'worker');
  await redis.auth('hunter2').catch(() => {});
  await redis.set('lease', 'a b', 'NX');
  await redis.set('lease', 'c', 'NX');
  await redis.expire('lease', 100);
  await redis.incr('lease').catch(() => {});
  await redis.mget('lease', 'none');
  await redis.multi().set('x\n', 'y'.repeat(100)).auth('hunter2').echo('hunter2').exec();
  await redis.flushall();
  await redis
    .multi()
    .set('z', '1')
    .hset('user', 'password', 'hunter2')
    .exec()
    .catch(() => {});
  await redis.eval('return 1', 0, 'hunter2').catch(() => {});
  await redis.call('hunter2').catch(() => {});
  const client = cluster.client();
  await client.set('color', 'blue');
  await client.get('color');
  await client.scan().next();
  for (const line of ['set typed 1', 'redis get typed', 'redis incr typed']) await cluster.run(line);

  const list = await cluster.requests();
  expect(list.requests.map((each) => [each.connection, each.text, each.keys, each.outcome])).toEqual([
    ['worker', 'auth', [], expect.stringMatching(/^ERR AUTH/)],
    ['worker', 'set lease "a b" NX', ['lease'], 'OK'],
    ['worker', 'set lease c NX', ['lease'], 'not written, reply: (nil)'],
    ['worker', 'expire lease 100', ['lease'], '1'],
    ['worker', 'incr lease', ['lease'], 'not written, reply: ERR value is not an integer or out of range'],
    ['worker', 'mget lease none', ['lease', 'none'], '["a b", (nil)]'],
    ['worker', `multi; set "x\\n" "${'y'.repeat(80)}…" (100 bytes); auth; echo; exec`, ['x\\n'], '[…]'],
    ['worker', 'flushall', [], 'OK'],
    ['worker', 'hset', [], 'ERR unknown command …'],
    ['worker', 'multi; set z 1; hset (rejected); exec', ['z'], expect.stringMatching(/^EXECABORT/)],
    ['worker', 'eval', [], expect.stringContaining('Lua scripts are unsupported')],
    ['worker', 'unknown', [], 'ERR unknown command …'],
    ['#2', 'set "color" = "blue"', ['color'], 'OK'],
    ['#2', 'get "color"', ['color'], '"blue"'],
    [expect.stringMatching(/^#/), 'scan', [], expect.stringContaining('"key":"color"')],
  ]);
  expect(JSON.stringify(list)).not.toContain('hunter2');

  // The window saves these parts, unless the user chooses the requests too.
  const outline = await cluster.backend.call('tape:outline', undefined);
  const recording = (await excerptOf((at) => cluster.backend.call('tape:chunk', { at }), outline)).join('');
  expect(recording).toContain('typed');
  expect(recording).not.toMatch(/"lease"|set lease|color/);
});

test("the client library's retry of a write that was committed without a reply applies once", async () => {
  const cluster = await start();
  const { killed } = await cluster.killAt('after-commit');
  await cluster.client().incr('count');
  const node = await killed;
  const { requests, gaps } = await cluster.requests();
  const [first, last] = [requests.find(({ entry }) => entry), requests.at(-1)];
  expect(first.outcome).toBe(`committed, no reply: n${node} was killed`);
  expect(last).toMatchObject({
    repeatOf: first.id,
    outcome: `1, applied once as entry ${first.entry.index}`,
  });
  expect(gaps).toMatchObject([{ node }]);
});

test('a test that blocks while its program runs gets every request up to a kill point', async () => {
  const cluster = await start();
  const [host, port] = cluster.addressOf(await cluster.leader()).split(':');
  const { killed } = await cluster.killAt('after-commit', { nth: 200 });
  const writeUntilClosed = `
    const socket = require('node:net').connect(${port}, '${host}').on('error', () => {});
    const write = () => socket.write('INCR count\\r\\n');
    socket.on('connect', write).on('data', write);`;
  execFileSync(process.execPath, ['-e', writeUntilClosed], { timeout: 60_000 });
  const node = await killed;
  await cluster.heal();
  const { requests } = await cluster.requests();
  expect(requests.map(({ outcome }) => outcome)).toEqual([
    ...Array.from({ length: 199 }, (_, at) => String(at + 1)),
    `committed, no reply: n${node} was killed`,
  ]);
});

/** Sends one write on a connection of its own. Resolves to the first line of the reply, or to null without one. */
async function write(address, isJson, key) {
  const [host, port] = address.split(':');
  const socket = connect(Number(port), host).on('error', () => {});
  socket.setTimeout(700, () => socket.destroy());
  socket.write(
    isJson ? `${JSON.stringify({ command: 'set', key, value: 'v', forward: true })}\n` : `SET ${key} v\r\n`,
  );
  let reply = null;
  socket.once('data', (bytes) => {
    reply = String(bytes);
    socket.destroy();
  });
  await new Promise((resolve) => socket.once('close', resolve));
  return reply;
}

test.each(seedsFrom(SEED, VOLUME))(
  'the list agrees with the clients and the log under kills and partitions (QUORUMLAB_SEED=%i)',
  { timeout: 180_000 },
  async (seed) => {
    const random = new Random(seed);
    const pick = (choices) => choices[Math.floor(random.next() * choices.length)];
    const cluster = await start();
    const sent = new Map();
    let isRunning = true;
    const clients = [0, 1, 2, 3, 4, 5].map(async (client) => {
      for (let count = 0; isRunning; count++) {
        const [key, node] = [`c${client}:${count}`, (client % 3) + 1];
        const reply = await write(cluster.addressOf(node), client >= 3, key);
        sent.set(key, { node, reply, isOk: /^\+OK|"status":"ok"/.test(reply ?? '') });
        await sleep(10);
      }
    });
    const acknowledged = () => [...sent.values()].filter(({ isOk }) => isOk).length;
    const progress = async () => {
      const wanted = acknowledged() + 10;
      await eventually('acknowledged writes', () => acknowledged() >= wanted);
    };
    const killAt = (point) => async () => (await cluster.killAt(point, { nth: pick([1, 2, 5]) })).killed;
    const faults = [
      killAt('after-commit'),
      killAt('before-replication'),
      () => cluster.kill(pick(['leader', 'follower'])),
      () => cluster.cutOff(pick(['leader', 'leader', 'follower'])),
    ];
    for (const inject of [...faults, pick(faults), pick(faults)]) {
      await progress();
      await inject();
      await progress();
      await cluster.heal();
    }
    isRunning = false;
    await Promise.all(clients);
    await cluster.heal();

    const { requests, gaps, dropped } = await cluster.requests();
    const { nodes } = await cluster.backend.call('cluster:view', undefined);
    const { dataDir } = nodes[(await cluster.kill()) - 1].process;
    const { stdout, stderr } = await runHere(['wal', 'dump', dataDir, '--json']);
    expect(stdout, stderr).toContain('"entry"');
    const records = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .filter(({ record }) => record === 'entry');
    // A later record replaces the entry at its index and all that follow.
    const log = records.reduce(
      (entries, each) => [...entries.filter(({ index }) => index < each.index), each],
      [],
    );
    const logged = new Map(
      log.flatMap(({ command, index, term }) => (command?.key ? [[command.key, { index, term }]] : [])),
    );
    const listed = new Map(requests.map((request) => [request.keys[0], request]));
    const hasDied = (node) => gaps.some((gap) => gap.node === node);

    expect([dropped, listed.size]).toEqual([0, requests.length]);
    for (const [key, request] of listed) {
      const { node, entry, reply, noReply, outcome } = request;
      const seen = sent.get(key);
      const context = JSON.stringify({ request, seen, logged: logged.get(key) });
      expect(node, context).toBe(seen.node);
      if (entry?.fate === 'committed')
        expect(logged.get(key), context).toEqual({ index: entry.index, term: entry.term });
      if (entry?.fate === 'replaced' || reply?.kind === 'error') expect(logged.has(key), context).toBe(false);
      if (entry !== undefined) expect(entry.fate, context).toBeDefined();
      else if (reply?.kind !== 'error') expect(outcome, context).toMatch(/^unknown/);
      if (noReply?.isCertain) expect(seen.reply, context).toBeNull();
      if (reply !== undefined && seen.reply !== null) expect(reply.kind === 'ok', context).toBe(seen.isOk);
      if (seen.isOk && noReply === undefined) expect(outcome, context).toBe('OK');
    }
    for (const [key, { node, reply }] of sent)
      if ((reply !== null || logged.has(key)) && !listed.has(key)) expect(hasDied(node), key).toBe(true);
    const unlisted = [...sent].filter(([key, { reply }]) => reply !== null && !listed.has(key));
    expect(unlisted.length).toBeLessThanOrEqual(2 * gaps.length);
    expect(requests.some(({ outcome }) => outcome.startsWith('committed, '))).toBe(true);
    expect(requests.some(({ entry, reply }) => reply?.kind !== 'ok' && entry?.fate !== 'committed')).toBe(
      true,
    );
  },
);
