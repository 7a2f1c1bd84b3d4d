// The faults of a client's link on real nodes: what ioredis and the client library make of them, and what is reported.
import { Redis } from 'ioredis';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { excerptOf } from '../../../src/playback/trim-recording.ts';
import { actionText } from '../../../src/shared/action-text.ts';
import { startCluster } from '../../../src/testing/testing.ts';
import { program } from './harness.ts';

beforeAll(() => program('engine-node.js'));

async function start(nodes) {
  const cluster = await startCluster({ nodes });
  onTestFinished(() => cluster.stop());
  const connect = (connectionName, options = {}) => {
    const redis = new Redis(`redis://${cluster.addresses[0]}`, { connectionName, ...options });
    onTestFinished(() => redis.disconnect());
    return redis.on('error', () => {});
  };
  const outcomes = async (name) =>
    (await cluster.requests()).requests
      .filter(({ connection, isWrite }) => connection === name && isWrite)
      .map(({ outcome }) => outcome);
  return { cluster, connect, outcomes };
}

test("ioredis doubles an INCR whose reply is lost, and Quorumlab's client does not", async () => {
  const { cluster, connect, outcomes } = await start(3);
  await cluster.leader();
  await cluster.loseReply({ client: 'blind' });
  await cluster.loseReply({ client: 'safe' });
  expect(await connect('blind').incr('sold:blind')).toBe(2);
  expect((await cluster.client({ name: 'safe' }).incr('sold:safe')).value).toBe(1n);
  expect(await outcomes('blind')).toEqual(['committed, reply lost: 1', '2']);
  expect((await outcomes('safe')).filter((text) => !text.startsWith('redirected'))).toEqual([
    'committed, reply lost: 1',
    expect.stringMatching(/^1, applied once as entry/),
  ]);
  expect((await cluster.requests()).gaps).toEqual([]);
});

test('a late request undoes a newer one, and the recording names only what was selected', async () => {
  const { cluster, connect, outcomes } = await start(1);
  const view = () => cluster.backend.call('cluster:view', undefined);
  const pending = async () => ((await view()).clientFaults ?? []).map(({ kind }) => kind);
  await expect(cluster.holdRequest({ name: 'shop' })).rejects.toThrow('takes the options { client, key');
  await expect(cluster.run('release-request')).rejects.toThrow('No request is held');
  await cluster.run('lose-request --key never');
  const { struck } = await cluster.holdRequest({ prefix: 'order:' });
  const slow = connect('slow', { retryStrategy: null });
  const late = slow.set('order:17', 'paid').catch(() => 'no reply');
  expect(await struck).toEqual({ node: 1, client: 'slow', text: 'set order:17 paid' });
  slow.disconnect();
  expect(await late).toBe('no reply');
  const fast = connect('fast');
  await fast.set('order:17', 'shipped');
  expect(await outcomes('slow')).toEqual([expect.stringMatching(/^held/)]);
  await expect.poll(pending, { timeout: 30_000 }).toEqual(['armClientFault', 'clientFault']);

  await cluster.heal();
  expect(await fast.get('order:17')).toBe('paid');
  expect(await outcomes('slow')).toEqual([expect.stringMatching(/^held and released, then /)]);
  await expect.poll(pending, { timeout: 30_000 }).toEqual([]);
  expect((await view()).feed.flatMap(({ action }) => (action ? actionText(action) : []))).toEqual([
    'The next request on never will be lost',
    'The next request on a key that starts with order: will be held',
    'Held a request on a key that starts with order: at n1',
    'Heal all',
    'Released the held request on a key that starts with order: at n1',
  ]);
  const outline = await cluster.backend.call('tape:outline', undefined);
  const recording = (await excerptOf((at) => cluster.backend.call('tape:chunk', { at }), outline)).join('');
  expect(recording).toContain('releaseRequest');
  expect(recording).not.toMatch(/"slow"|set order/);
});

test('the close of a client is reported while its held request has another behind it', async () => {
  const { cluster, connect } = await start(1);
  const slow = connect('slow', { retryStrategy: null });
  const { struck } = await cluster.holdRequest({ key: 'a' });
  slow.incr('a').catch(() => {});
  await struck;
  slow.incr('b').catch(() => {});
  slow.disconnect();
  const first = async () => (await cluster.backend.call('requests:changes', { since: 0 })).requests[0];
  await expect.poll(first, { timeout: 10_000 }).toHaveProperty('clientEndedAt');
  const reader = connect('reader');
  expect(await reader.mget('a', 'b')).toEqual([null, null]);
  await cluster.releaseRequests();
  await expect.poll(() => reader.mget('a', 'b'), { timeout: 10_000 }).toEqual(['1', '1']);
});

test('no request of a severed pipeline is reported with a reply', async () => {
  const { cluster, connect } = await start(1);
  const redis = connect('batch', { retryStrategy: null });
  await redis.ping();
  await cluster.loseRequest({ key: 'c' });
  await redis.pipeline().set('a', 1, 'BAD').incr('b').incr('c').incr('d').exec();
  expect((await cluster.requests()).requests.map(({ text, outcome }) => [text, outcome])).toEqual([
    ['set a 1 BAD', 'unknown, no reply: the connection closed'],
    ['incr b', 'committed, no reply: the connection closed'],
    ['incr c', 'request lost, never executed'],
  ]);
  expect(await connect('reader').mget('b', 'c', 'd')).toEqual(['1', null, null]);
});

test('a named client of the console is struck, and its QUIT is not reported as a close', async () => {
  const { cluster, outcomes } = await start(1);
  await cluster.run('lose-reply');
  await cluster.run('redis incr sold');
  await expect(cluster.run('alice: redis incr sold')).rejects.toThrow('closed before the reply');
  await cluster.run('alice: redis incr sold');
  expect(await outcomes('alice')).toEqual(['committed, reply lost: 2', '3']);
});
