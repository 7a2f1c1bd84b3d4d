// [K10] A watch over nodes that remember differently far back; each is a script, so that the order is certain.
import { afterEach, expect, test } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import {
  eventually,
  followerStatus,
  leaderStatus,
  type Script,
  type ScriptedConnection,
  ScriptedNode,
} from './scripted-node.ts';

const open: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close();
});

/** Answers watches; `asked` gets its name each time. */
async function watched(
  name: string,
  asked: string[],
  answer: (connection: ScriptedConnection) => object,
): Promise<string> {
  const node = new ScriptedNode((request, connection) => {
    if (request.command === 'status') return followerStatus(1);
    if (request.command !== 'watch') return undefined;
    asked.push(`${name} from ${request.from_revision}`);
    return answer(connection);
  });
  await node.start();
  open.push(() => node.kill());
  return node.address;
}

const forgotten = (lowest: number) => () => ({
  status: 'error',
  code: 'COMPACTED',
  message: `the changes before revision ${lowest} are forgotten here`,
});

/** Starts the node, and a watch that has had its first event. */
async function watchAt(node: ScriptedNode) {
  await node.start();
  open.push(() => node.kill());
  const client = createClient({ addresses: [node.address] });
  open.push(() => client.close());
  const watch = client.watch();
  await watch.next();
  return watch;
}

function later(connection: ScriptedConnection, ...lines: object[]): void {
  setImmediate(() => {
    for (const line of lines) connection.reply(line);
  });
}

test('goes on at a node that remembers, past those that have forgotten', async () => {
  const asked: string[] = [];
  // In the order in which they are asked, whoever that is.
  const answers = [
    (connection: ScriptedConnection) => {
      const event = { watch: 1, event: 'put', key: 'a', value: 1, revision: 100 };
      later(connection, event, { watch: 1, event: 'end', code: 'COMPACTED', lowest_revision: 200 });
      return { id: 'watch', status: 'ok', watch: 1, revision: 100 };
    },
    forgotten(200),
    (connection: ScriptedConnection) => {
      later(connection, { watch: 1, event: 'put', key: 'b', value: 2, revision: 150 });
      return { id: 'watch', status: 'ok', watch: 1, revision: 101 };
    },
  ];
  const answer = (connection: ScriptedConnection) => answers[asked.length - 1]?.(connection) ?? {};
  const addresses = [
    await watched('one', asked, answer),
    await watched('two', asked, answer),
    await watched('three', asked, answer),
  ];
  const client = createClient({ addresses });
  open.push(() => client.close());
  const watch = client.watch();
  expect((await watch.next()).value).toMatchObject({ key: 'a', revision: 100 });
  expect((await watch.next()).value).toMatchObject({ key: 'b', revision: 150 });
  expect(asked.sort()).toEqual(['one from undefined', 'three from 101', 'two from 101']);
});

test('leaves followers that tell nothing new, though they hear their leader, and stays with the leader', async () => {
  const asked: string[] = [];
  const answer = (connection: ScriptedConnection) => {
    const progress = { watch: 1, event: 'progress', revision: 6, node_id: asked.length, leader_id: 3 };
    later(connection, progress, progress, {
      watch: 1,
      event: 'put',
      key: `at n${asked.length}`,
      revision: 7,
    });
    return { id: 'watch', status: 'ok', watch: 1, revision: 7 };
  };
  const addresses = await Promise.all(['a', 'b', 'c'].map((name) => watched(name, asked, answer)));
  const client = createClient({ addresses });
  open.push(() => client.close());
  expect((await client.watch({ fromRevision: 7 }).next()).value).toMatchObject({ key: 'at n3' });
  expect(asked.sort()).toEqual(['a from 7', 'b from 7', 'c from 7']);
});

test('ends with COMPACTED when the only node that has not forgotten is left behind', async () => {
  const stuck = (connection: ScriptedConnection) => {
    const progress = { watch: 1, event: 'progress', revision: 6, node_id: 1, leader_id: 2 };
    later(connection, progress, progress);
    return { id: 'watch', status: 'ok', watch: 1, revision: 7 };
  };
  const addresses = [await watched('one', [], stuck), await watched('two', [], forgotten(200))];
  const client = createClient({ addresses });
  open.push(() => client.close());
  await expect(client.watch({ fromRevision: 7 }).next()).rejects.toMatchObject({ code: 'COMPACTED' });
});

test('ends with COMPACTED when another cluster has taken the address', async () => {
  let clusterId = 'first';
  const node = new ScriptedNode((request, connection) => {
    if (request.command === 'status') return { ...leaderStatus(1), id: request.id, cluster_id: clusterId };
    if (request.command !== 'watch') return undefined;
    if (clusterId === 'first')
      later(connection, { watch: 1, event: 'put', key: 'a', value: 1, revision: 100 });
    return { id: 'watch', status: 'ok', watch: 1, revision: request.from_revision ?? 100 };
  });
  const watch = await watchAt(node);
  await node.kill();
  clusterId = 'second';
  await node.start(node.port);
  await expect(watch.next()).rejects.toMatchObject({
    code: 'COMPACTED',
    message: expect.stringContaining('now belongs to a different cluster'),
  });
});

test.each([
  [4, { code: 'COMPACTED', message: expect.stringContaining('rolled back to revision 4') }],
  [100, { value: { revision: 101 } }],
])('at a node whose log is short, a read of index %i tells whether it only lags', async (index, next) => {
  let lastIndex = 100;
  const put = (revision: number) => ({ watch: 1, event: 'put', key: 'a', value: 1, revision });
  const node = new ScriptedNode((request, connection) => {
    if (request.command === 'status') return { ...leaderStatus(1), id: request.id, lastIndex };
    if (request.command === 'watch') {
      if (lastIndex === 100) later(connection, put(100));
      return { id: 'watch', status: 'ok', watch: 1, revision: request.from_revision ?? 100 };
    }
    later(connection, put(100), put(101));
    return { id: request.id, status: 'ok', index };
  });
  const watch = await watchAt(node);
  await node.kill();
  lastIndex = 4;
  await node.start(node.port);
  expect(await watch.next().catch((error: unknown) => error)).toMatchObject(next);
});

test('ends with COMPACTED when nobody remembers, each asked once, also when one is down', async () => {
  const asked: string[] = [];
  const down = new ScriptedNode(() => undefined);
  await down.start();
  await down.kill();
  const addresses = [
    await watched('one', asked, forgotten(200)),
    down.address,
    await watched('three', asked, forgotten(300)),
  ];
  const client = createClient({ addresses });
  open.push(() => client.close());
  await expect(client.watch({ fromRevision: 7 }).next()).rejects.toMatchObject({ code: 'COMPACTED' });
  expect(asked.sort()).toEqual(['one from 7', 'three from 7']);
});

test('ends with COMPACTED when each node takes the watch before it says that it has forgotten', async () => {
  const asked: string[] = [];
  const takesFirst = (connection: ScriptedConnection) => {
    later(connection, { watch: 1, event: 'end', code: 'COMPACTED', lowest_revision: 200 });
    return { id: 'watch', status: 'ok', watch: 1, revision: 7 };
  };
  const addresses = [await watched('one', asked, takesFirst), await watched('two', asked, takesFirst)];
  const client = createClient({ addresses });
  open.push(() => client.close());
  await expect(client.watch({ fromRevision: 7 }).next()).rejects.toMatchObject({ code: 'COMPACTED' });
  expect(asked.sort()).toEqual(['one from 7', 'two from 7']);
});

/** `one` is all that the client is told of; it names `two`, which remembers everything. */
async function namedAndLearned(
  one: Script,
  earlierEvents: object[] = [],
): Promise<{ one: ScriptedNode; two: ScriptedNode }> {
  const two = new ScriptedNode(({ command, from_revision: from }, connection) => {
    if (command === 'status') return leaderStatus(2);
    later(connection, ...earlierEvents, { watch: 1, event: 'put', key: 'b', value: 2, revision: 8 });
    return { id: 'watch', status: 'ok', watch: 1, revision: from ?? 8 };
  });
  const nodes = { one: new ScriptedNode(one), two };
  for (const node of [two, nodes.one]) {
    await node.start();
    open.push(() => node.kill());
  }
  return nodes;
}

test('a client that does nothing but watch learns of the other nodes, and goes on there', async () => {
  let isAsked = false;
  const watching: ScriptedConnection[] = [];
  const { one, two } = await namedAndLearned(
    ({ command }, connection) => {
      if (command === 'status') {
        isAsked = true;
        return followerStatus(1, 1, two.address);
      }
      watching.push(connection);
      return { id: 'watch', status: 'ok', watch: 1, revision: 7 };
    },
    [putOf('a', 7)],
  );
  const client = createClient({ addresses: [one.address] });
  open.push(() => client.close());
  const watch = client.watch();
  await eventually('it is asked who else there is', () => isAsked && watching.length > 0);
  watching[0]?.reply({ watch: 1, event: 'put', key: 'a', value: 1, revision: 7 });
  expect((await watch.next()).value).toMatchObject({ revision: 7 });
  await one.kill();
  expect((await watch.next()).value).toMatchObject({ revision: 8 });
});

test('does not end with COMPACTED before the nodes that were named have told of others', async () => {
  let isRefused = false;
  const { one, two } = await namedAndLearned(({ command }, connection) => {
    if (command === 'status') {
      void eventually('the watch is refused', () => isRefused).then(() =>
        connection.reply(followerStatus(1, 1, two.address)),
      );
      return undefined;
    }
    isRefused = true;
    return forgotten(200)();
  });
  const client = createClient({ addresses: [one.address] });
  open.push(() => client.close());
  expect((await client.watch({ fromRevision: 7 }).next()).value).toMatchObject({ revision: 8 });
});

test('asks no node of another cluster, whose address a node has told', async () => {
  const stranger = new ScriptedNode(({ command }) =>
    command === 'status' ? { ...leaderStatus(2), cluster_id: 'other' } : undefined,
  );
  const own = new ScriptedNode(({ command }, connection) => {
    if (command === 'status') return { ...followerStatus(1, 1, stranger.address), cluster_id: 'ours' };
    if (command === 'get') return { status: 'ok', value: 'v', revision: 2, index: 5 };
    later(connection, { event: 'put', watch: 'watch', key: 'k', value: 'v', revision: 7 });
    return { status: 'ok', id: 'watch', watch: 'watch', revision: 7 };
  });
  for (const node of [stranger, own]) {
    await node.start();
    open.push(() => node.kill());
  }
  const client = createClient({ addresses: [own.address] });
  open.push(() => client.close());
  await client.get('k', { consistency: 'stale' });
  const { port } = own;
  await own.kill();
  const watch = client.watch({ key: 'k' });
  await eventually('the stranger is asked who it is', () => stranger.connectionsTotal > 0);
  await own.start(port);
  for await (const { revision } of watch) {
    expect(revision).toBe(7);
    break;
  }
  expect(stranger.requests).toEqual([]);
});

test('leaves a leader that says nothing any more for the one of a later term, though the client does nothing else', async () => {
  let isFrozen = false;
  const begun = { status: 'ok', id: 'watch', watch: 'watch', revision: 7 };
  const old = new ScriptedNode(({ command }) => {
    if (isFrozen) return undefined;
    return command === 'status' ? leaderStatus(1) : begun;
  });
  const next = new ScriptedNode(({ command }, connection) => {
    if (command === 'status') return isFrozen ? leaderStatus(2, 2) : followerStatus(2);
    later(connection, { event: 'put', watch: 'watch', key: 'k', value: 'v', revision: 9 });
    return begun;
  });
  for (const node of [old, next]) {
    await node.start();
    open.push(() => node.kill());
  }
  const client = createClient({ addresses: [old.address, next.address] });
  open.push(() => client.close());
  const watch = client.watch({ key: 'k' });
  await watch.started;
  isFrozen = true;
  // Silence alone would be borne for 12 s.
  await eventually('the watch has gone on', () => watch.nextRevision === 10, 10_000);
  expect(next.requests).toMatchObject([{ command: 'watch', from_revision: 7 }]);
});

test('comes back to the only node that remembers, after it has left it for a new leader', async () => {
  let term = 1;
  const leader = new ScriptedNode(({ command }) => {
    if (command !== 'status') return forgotten(200)();
    return term > 1 ? leaderStatus(1, term) : followerStatus(1);
  });
  const whole = new ScriptedNode(({ command, id }, connection) => {
    if (command === 'status') return { ...followerStatus(2), id };
    if (term > 1) later(connection, { event: 'put', watch: 'watch', key: 'k', value: 'v', revision: 9 });
    return { status: 'ok', id: 'watch', watch: 'watch', revision: 7 };
  });
  for (const node of [leader, whole]) {
    await node.start();
    open.push(() => node.kill());
  }
  const client = createClient({ addresses: [leader.address, whole.address] });
  open.push(() => client.close());
  const watch = client.watch({ fromRevision: 7 });
  await watch.started;
  await eventually('the leader has refused', () => leader.requests.length > 0, 5000);
  term = 2;
  expect((await watch.next()).value).toMatchObject({ revision: 9 });
});

const putOf = (key: string, revision: number) => ({ watch: 1, event: 'put', key, value: 1, revision });
const progressTo = (revision: number) => ({
  watch: 1,
  event: 'progress',
  revision,
  node_id: 1,
  leader_id: 1,
});
const CONFLICT = { code: 'COMPACTED', message: expect.stringContaining('differs from the changes') };
const RESUMED = { value: { key: 'next' } };

test.each([
  ['is unchanged', 1, [putOf('a', 100), putOf('next', 120)], RESUMED],
  ['is compacted up to its position', 111, [putOf('next', 120)], RESUMED],
  ['has a different last event', 1, [putOf('b', 100), putOf('next', 120)], CONFLICT],
  ['lacks the last event', 1, [putOf('next', 120)], CONFLICT],
  ['has no events', 1, [progressTo(120)], CONFLICT],
  ['has an additional event', 1, [putOf('a', 100), putOf('b', 105), putOf('next', 120)], CONFLICT],
])('a watch reconnects to a history that %s', async (_name, lowest, history, expected) => {
  const node = new ScriptedNode((request, connection) => {
    if (request.command === 'status') return { ...leaderStatus(1), id: request.id, lastIndex: 120 };
    const from = Number(request.from_revision ?? 100);
    if (request.from_revision === undefined) later(connection, putOf('a', 100), progressTo(110));
    else if (from < lowest) return forgotten(lowest)();
    else later(connection, ...history.filter(({ revision }) => revision >= from));
    return { id: 'watch', status: 'ok', watch: 1, revision: from };
  });
  const watch = await watchAt(node);
  await expect.poll(() => watch.nextRevision, { timeout: 10_000 }).toBe(111);
  await node.kill();
  await node.start(node.port);
  expect(await watch.next().catch((error: unknown) => error)).toMatchObject(expected);
});

test.each([1, 100])('a watch resumes after a deletion if etcd compacted at revision %i', async (lowest) => {
  const deletion = { watch: 1, event: 'delete', key: 'a', revision: 100 };
  const history = [putOf('a', 99), ...(lowest < 100 ? [deletion] : []), putOf('next', 101)];
  const node = new ScriptedNode((request, connection) => {
    if (request.command === 'status') return { ...leaderStatus(1), id: request.id, lastIndex: 101 };
    const from = Number(request.from_revision ?? 100);
    if (request.from_revision === undefined) later(connection, deletion);
    else if (from < lowest) later(connection, { watch: 1, event: 'end', code: 'COMPACTED' });
    else later(connection, ...history.filter(({ revision }) => revision >= from));
    return { id: 'watch', status: 'ok', watch: 1, revision: from };
  });
  const watch = await watchAt(node);
  await node.kill();
  await node.start(node.port);
  expect(await watch.next()).toMatchObject(RESUMED);
});
