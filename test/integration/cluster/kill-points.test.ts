// A real leader dies at an exact point of a write, whichever protocol and node the write uses.
import { execFileSync } from 'node:child_process';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import type { Client } from '../../../engine/client/client.ts';
import { sendRedis } from '../../../engine/client/redis-request.ts';
import { tcpDial } from '../../../engine/client/tcp-dial.ts';
import { startCluster, type TestCluster } from '../../../src/testing/testing.ts';
import { program } from './harness.ts';

let cluster: TestCluster;
let client: Client;

beforeAll(async () => {
  await program('engine-node.js');
  cluster = await startCluster();
  client = cluster.client();
});
afterEach(() => cluster.heal());
afterAll(() => cluster.stop());

const redis = (nodeId, ...argv) =>
  sendRedis(cluster.addressOf(nodeId), argv, { dial: tcpDial, deadlineMs: 30_000 }).catch(() => '-closed');

const CASES = [
  ['before-replication', 'leader', null],
  ['before-replication', 'follower', null],
  ['after-commit', 'leader', '1'],
  ['after-commit', 'follower', '1'],
];

test.each(CASES)('%s: a write at a %s gets no result, and leaves %s', async (point, via, left) => {
  const key = `${point} ${via}`;
  const { killed } = await cluster.killAt(point, { key });
  await client.set(`${key} and more`, 1);
  await client.get(key);
  const leader = await cluster.leader();
  expect(await redis(via === 'leader' ? leader : (leader % 3) + 1, 'INCR', key)).toMatch(/^-/);
  const nodeId = await killed;
  expect(await cluster.run('status')).toMatch(new RegExp(`^n${nodeId} .*SIGKILL`, 'm'));
  await cluster.heal();
  expect((await client.get(key)).value?.toString() ?? null).toBe(left);
});

test.each(['before-replication', 'after-commit'])(
  '%s: a session applies its retry once, and one node dies',
  async (point) => {
    const { killed } = await cluster.killAt(point, { key: point });
    const { value, receipt } = await client.incr(point);
    expect([value, receipt.attempts > 1]).toEqual([1n, true]);
    await killed;
    expect(await cluster.run('status')).toContain('2 of 3');
  },
);

test('the kill follows the leadership, also to a node that has restarted', async () => {
  const { killed } = await cluster.killAt('after-commit', { key: 'moved' });
  const restarted = await cluster.restart('follower');
  await expect
    .poll(async () => {
      await cluster.run(`step-down leader n${restarted}`).catch(() => {});
      return cluster.leader();
    })
    .toBe(restarted);
  await client.txn({
    success: [
      {
        command: 'bulk_set',
        items: [
          { key: 'other', value: 1 },
          { key: 'moved', value: 1 },
        ],
      },
    ],
  });
  expect(await killed).toBeTypeOf('number');
});

test('a new leader continues the count of one that was killed', async () => {
  const { killed } = await cluster.killAt('after-commit', { prefix: 'job:', nth: 2 });
  await client.set('job:1', 1);
  await cluster.restart(await cluster.kill());
  await client.set('jobs', 1);
  expect(await redis(await cluster.leader(), 'INCR', 'job:2')).toMatch(/^-/);
  expect(await killed).toBeTypeOf('number');
});

/** Blocks this process until the connection closes, so the exit of the node has not been reported on return. */
function writeFromChildProcess(nodeId, key) {
  const [host, port] = cluster.addressOf(nodeId).split(':');
  const script = `net.connect(${port}, '${host}').on('error', () => {}).on('data', () => process.exit()).write('INCR ${key}\\r\\n')`;
  execFileSync(process.execPath, ['-e', script], { timeout: 30_000 });
}

test.each([
  ['heal', () => cluster.heal()],
  ['killAt', () => cluster.killAt('after-commit', { key: 'other' })],
  ['leader', async (dead) => expect(await cluster.leader()).not.toBe(dead)],
])('%s() takes account of a kill that only the client has noticed', async (_, call) => {
  const { killed } = await cluster.killAt('after-commit', { key: 'noticed' });
  const leader = await cluster.leader();
  writeFromChildProcess(leader, 'noticed');
  await call(leader);
  expect(await killed).toBe(leader);
});

test('heal and another kill disarm it, and a wrong argument arms nothing', async () => {
  const first = await cluster.killAt('after-commit', { key: 'k' });
  const second = await cluster.killAt('before-replication');
  await cluster.heal();
  await expect(first.killed).rejects.toThrow('another kill was armed');
  await expect(second.killed).rejects.toThrow('the cluster was healed');
  await expect(cluster.killAt('afterCommit')).rejects.toThrow('before-replication, after-commit');
  for (const options of [
    'k',
    { keys: 'k' },
    { key: '' },
    { key: 1 },
    { prefix: '' },
    { nth: 0 },
    { nth: '2' },
  ])
    await expect(cluster.killAt('after-commit', options)).rejects.toThrow(RangeError);
  await client.set('k', 1);
  expect(await cluster.run('status')).toContain('3 of 3');
});
