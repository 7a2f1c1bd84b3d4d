// Three Redis programs as bodies for `everyKillPoint`, each with a bug and corrected.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const LEASE_MS = 600_000;
const OWN_POLLS_MAX = 3;

/** Calls `act` with a new connection, on which ioredis resends nothing. */
export async function connected(address, connectionName, act) {
  const options = { connectionName, retryStrategy: null, enableReadyCheck: false, lazyConnect: true };
  const redis = new Redis(`redis://${address}`, options).on('error', () => {});
  try {
    await redis.connect();
    return await act(redis);
  } finally {
    redis.disconnect();
  }
}

/** Returns a function that repeats its argument on the next node until it succeeds. */
export function retrying({ addresses }, name, first = 0) {
  let node = first;
  return async (act) => {
    for (const deadline = Date.now() + 60_000; ; node++) {
      try {
        return await connected(addresses[node % addresses.length], name, act);
      } catch (error) {
        if (Date.now() > deadline) throw error;
        await sleep(20);
      }
    }
  };
}

/** Commits the transaction that `queue` builds, if the key has the expected value. */
async function ifEquals(redis, key, expected, queue) {
  await redis.watch(key);
  if ((await redis.get(key)) !== expected) return;
  assert.notEqual(await queue(redis.multi()).exec(), null);
}

/** Two workers poll for a lease, and count under it. The bug: a worker does not recognize its own lease. */
export const polledLease = (isCorrected) => async (cluster) => {
  let hasFailed = false;
  const work = async (name, node) => {
    const retry = retrying(cluster, name, node);
    const token = randomUUID();
    for (let ownPolls = 0; !hasFailed; await sleep(5)) {
      const holder = await retry((redis) => redis.set('lease', token, 'PX', LEASE_MS, 'NX', 'GET'));
      if (holder === null || (isCorrected && holder === token)) break;
      hasFailed ||= holder === token && ++ownPolls === OWN_POLLS_MAX;
    }
    if (hasFailed) return;
    const count = Number(await retry((redis) => redis.get('count')));
    await retry((redis) => redis.set('count', count + 1));
    await retry((redis) => ifEquals(redis, 'lease', token, (multi) => multi.del('lease')));
  };
  await Promise.all(['alice', 'bob'].map(work));
  assert.ok(!hasFailed, 'a worker waits for its own lease');
  assert.equal(await retrying(cluster, 'test')((redis) => redis.get('count')), '2');
};

/** Counts a hit, and admits it if the store fails. The bug: INCR and EXPIRE are a pipeline, not a transaction. */
export const rateLimiter = (isCorrected) => async (cluster) => {
  await connected(cluster.addressOf(await cluster.leader()), 'limiter', (redis) =>
    (isCorrected ? redis.multi() : redis.pipeline()).incr('hits').expire('hits', 600).exec(),
  ).catch(() => {});
  assert.notEqual(
    await retrying(cluster, 'test')((redis) => redis.ttl('hits')),
    -1,
    'the counter never expires',
  );
};

/** Two services advance an order. The bug: they set its status without a condition. */
export const orderStatus = (isCorrected) => async (cluster) => {
  const key = `order:${randomUUID()}`;
  const advance = (name, node, from, to) =>
    retrying(
      cluster,
      name,
      node,
    )((redis) =>
      isCorrected ? ifEquals(redis, key, from, (multi) => multi.set(key, to)) : redis.set(key, to),
    );
  await advance('payments', 0, null, 'paid');
  await advance('shipping', 1, 'paid', 'shipped');
  assert.equal(await retrying(cluster, 'test')((redis) => redis.get(key)), 'shipped', 'the order went back');
};
