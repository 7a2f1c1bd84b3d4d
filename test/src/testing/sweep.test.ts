// The runs that a sweep chooses, and its verdicts on programs with a known bug.
import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { sleep, sweepInMemory } from './memory-runs.ts';

const twice = (call) => call().catch(call);
const blind = (cluster, name = 'api') => cluster.client({ name, sessions: false });
const sweep = (body, options) => sweepInMemory(body, { nodes: 1, ...options });
const failureOf = (body, options) =>
  sweep(body, options).then(
    () => expect.unreachable(),
    (error) => error,
  );
const ifMine = (client, operation) =>
  twice(() =>
    client.txn({ compare: [{ key: 'lock', value: 'me' }], success: [{ key: 'lock', ...operation }] }),
  );
const acquire = (client) => twice(() => client.set('lock', 'me', { onlyIf: 'absent', ttlMs: 600_000 }));

test('a release is struck after any number of renewals, and its target repeats the run', async () => {
  let runs = 0;
  const body = async (cluster) => {
    const client = blind(cluster);
    await acquire(client);
    for (let count = runs++ % 3; count > 0; count--)
      await ifMine(client, { command: 'expire', ttlMs: 600_000 });
    assert.ok((await ifMine(client, { command: 'delete' })).succeeded, 'the lock was lost');
  };
  const { message, target } = await failureOf(body, { points: ['lose-reply'] });
  expect(message).toBe('the lock was lost');
  const shape = 'txn; if lock (value =); delete lock';
  expect(target).toEqual({ point: 'lose-reply', shape, client: 'api', nth: 1 });
  expect((await failureOf(body, { only: target })).message).toBe(message);
});

test('a write with other flags is no poll of the failed one before it', async () => {
  const body = async (cluster) => {
    const client = blind(cluster);
    await twice(() => client.set('profile', 'old'));
    await twice(() => client.set('profile', 'new', { onlyIf: 'absent' }));
    await client.set('profile', 'new', { onlyIf: 'present' }).catch(() => {});
    assert.equal(String((await client.get('profile')).value), 'new');
  };
  expect((await failureOf(body, { points: ['lose-request'] })).target.shape).toBe('set profile (present)');
});

test('polls are one write before the execution, and count after it only with a change', async () => {
  const body = async (cluster) => {
    const client = cluster.client({ name: 'poller' });
    await cluster.app.set('lock', 'other');
    for (let polls = 1 + Math.floor(4 * cluster.random()); polls > 0; polls--) await acquire(client);
    await cluster.app.delete('lock');
    await acquire(client);
  };
  const { runs, missed } = await sweep(body, { points: ['lose-request', 'lose-reply'] });
  expect(runs.map(({ point, nth, unchanged }) => [point, nth, unchanged])).toEqual([
    ['lose-request', 1, undefined],
    ['lose-reply', 1, true],
    ['lose-reply', 1, undefined],
  ]);
  expect(missed).toEqual([]);
});

test('equal writes of a pipeline are no polls', async () => {
  const body = async (cluster) => {
    const peer = await cluster.connect(1);
    peer.write('DEL a\r\n'.repeat(3));
    await waitUntil('the end', () => peer.isClosed || peer.lines().length === 3);
  };
  expect(await sweep(body, { points: ['lose-request', 'lose-reply'] })).toMatchObject({
    passed: 6,
    skipped: 0,
  });
});

test('keys and names that differ between runs do not count', async () => {
  const body = async (cluster) => {
    await cluster.client({ name: 'fixed' }).set(`order:${cluster.random()}`, 'first');
    await cluster.client({ name: `shop-${cluster.random()}` }).set(`order:${cluster.random()}`, 'second');
    await cluster.client().set('a b', 'third');
  };
  const { runs } = await sweep(body, { points: ['lose-reply'] });
  const text = (value) => expect.stringContaining(value);
  expect(runs).toEqual([
    { point: 'lose-reply', shape: 'set *', client: 'fixed', nth: 1, keys: ['"a b"'], text: text('first') },
    { point: 'lose-reply', shape: 'set *', nth: 1, keys: ['"a b"'], names: ['fixed'], text: text('second') },
    { point: 'lose-reply', shape: 'set "a b"', client: '', nth: 1, text: text('third') },
  ]);
});

test('a target that no longer arrives is missed after three tries, and a key that changes later stops counting', async () => {
  let runs = 0;
  const body = async (cluster) => {
    const client = cluster.client();
    if (++runs === 1) await client.delete('rare');
    await client.incr(runs <= 2 ? 'hits:first' : `hits:${runs}`);
  };
  const titles = [];
  const summary = await sweep(body, { points: ['lose-request'], titles });
  expect(summary).toMatchObject({
    passed: 1,
    skipped: 1,
    runs: [{ shape: 'incr *' }],
    missed: [{ shape: 'delete *', reason: 'the write did not arrive' }],
  });
  expect(titles.filter((title) => title.includes('delete'))).toHaveLength(3);
});

test('a late request is executed after its own retry', async () => {
  const body = async (cluster) => {
    const client = blind(cluster);
    const success = [
      { command: 'incr', key: 'debited' },
      { command: 'set', key: 'done', value: 'yes' },
    ];
    await twice(async () => (await client.get('done')).found || client.txn({ success }));
    assert.equal(Number((await client.get('debited')).value), 1);
  };
  expect(await failureOf(body, { points: ['late-request'] })).toMatchObject({
    actual: 2,
    target: { place: 1 },
  });
});

test('a late request tries each later write, and the limit misses the further places', async () => {
  const body = async (cluster) => {
    const client = blind(cluster);
    await acquire(client);
    for (const _ of ['once', 'again']) await ifMine(client, { command: 'expire', ttlMs: 900_000 });
    await ifMine(client, { command: 'delete' });
    assert.ok(!(await client.get('lock')).found);
  };
  const points = ['late-request'];
  expect((await failureOf(body, { points })).target).toMatchObject({
    shape: 'set lock (absent, ttl)',
    place: 3,
  });
  const { missed } = await sweep(body, { points, runsMax: 5 });
  expect(missed).toContainEqual(
    expect.objectContaining({ place: 3, reason: 'the limit on runs was reached' }),
  );
});

test('a late request tries a place that its execution at an earlier one hides, also if another worker wins', async () => {
  let runs = 0;
  const body = async (cluster) => {
    const client = blind(cluster, ++runs <= 3 ? 'first' : 'second');
    await twice(() => client.incr('step'));
    if (Number((await client.get('step')).value) > 1) return;
    await twice(() => client.set('step', '0'));
    assert.equal(Number((await client.get('step')).value), 0);
  };
  const { target } = await failureOf(body, { points: ['late-request'] });
  expect(target).toEqual({ point: 'late-request', shape: 'incr step', nth: 1, place: 2 });
});

test('a batch is one write, whatever its order and its number of random keys', async () => {
  let runs = 0;
  const body = async (cluster) => {
    const keys = ++runs % 2 === 0 ? ['a;', 'b'] : ['b', 'a;'];
    const events = Array.from({ length: runs }, () => `event:${cluster.random()}`);
    const success = [...keys, ...events].map((key) => ({ command: 'set', key, value: 'x' }));
    await cluster.client().txn({
      success: [...success, { command: 'bulk_set', items: success.map(({ key }) => ({ key, value: 'y' })) }],
    });
  };
  expect(await sweep(body, { points: ['lose-reply'] })).toMatchObject({ passed: 1, skipped: 0 });
});

test('a late request that no write follows is missed after one try, and a sweep without a passed run rejects', async () => {
  const titles = [];
  const body = (cluster) =>
    blind(cluster)
      .set('a', 'x')
      .catch(() => {});
  const { message } = await failureOf(body, { points: ['late-request'], titles });
  expect(message).toMatch(/^No run tested a write.*: no later write changed one of its keys$/s);
  expect(titles).toHaveLength(3);
});

test.each(['kill', 'pause'])(
  'a %s of its node abandons a late request, and delays no other write',
  async (fault) => {
    const body = async (cluster) => {
      const leader = await cluster.leader();
      const follower = (leader % 3) + 1;
      const peer = await cluster.connect(follower);
      peer.write('INCR a\r\n');
      await waitUntil('the end', () => peer.isClosed || peer.received !== '');
      await cluster.supervisor[fault](follower);
      await sleep(100);
      await cluster.client({ addresses: [cluster.supervisor.cluster.addresses[leader - 1]] }).set('a', '7');
    };
    const { missed } = await sweep(body, { nodes: 3, points: ['late-request'] });
    expect(missed).toMatchObject([{ shape: 'incr a', reason: 'its node did not execute the late request' }]);
  },
);

test('a write that the body holds is struck too, and a rejected one is only listed', async () => {
  const body = async (cluster) => {
    const { clientFaults } = cluster.supervisor;
    (await cluster.connect(1)).write('SET b x EX 0\r\n');
    const { struck } = await clientFaults.arm({ fault: 'hold-request', client: 'alice' });
    const written = cluster.client({ name: 'alice' }).set('order', 'paid');
    await struck;
    await clientFaults.release();
    await written;
  };
  const summary = await sweep(body, { points: ['lose-request', 'lose-reply', 'late-request'] });
  expect(summary).toMatchObject({ passed: 3, skipped: 0, rejected: [{ shape: 'set b', nth: 1 }] });
});

test('a kill after the commit passes over the polls that a follower has forwarded', async () => {
  const replies = [];
  const body = async (cluster) => {
    const peer = await cluster.connect(((await cluster.leader()) % 3) + 1);
    await cluster.app.set('lease', 'other');
    for (const count of [1, 2, 3]) {
      if (count === 3) await cluster.app.delete('lease');
      peer.write('SET lease mine NX\r\n');
      await waitUntil('the reply', () => peer.lines().length === count);
    }
    replies.push(...peer.lines());
    assert.equal(String((await cluster.app.get('lease')).value), 'mine');
  };
  await sweep(body, { nodes: 3, only: { point: 'after-commit', shape: 'set lease (absent)', nth: 1 } });
  expect(replies).toEqual(['$-1\r', '$-1\r', expect.stringMatching(/^-TIMEOUT/)]);
});
