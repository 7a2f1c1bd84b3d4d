// Another cluster takes the port of a node that died: its leader would acknowledge anything.
import { afterEach, expect, test, vi } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import type { ClientOptions } from '../../../engine/client/options.ts';
import { followerStatus, leaderStatus, ScriptedNode } from './scripted-node.ts';

const open: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close();
});

async function nodeOf(clusterId: string, status: object, port = 0): Promise<ScriptedNode> {
  const node = new ScriptedNode(({ command, id }) =>
    command === 'status'
      ? { origin: 1, ...status, id, cluster_id: clusterId }
      : { status: 'ok', id, value: clusterId, revision: clusterId.length },
  );
  await node.start(port);
  open.push(() => node.kill());
  return node;
}

/** A client that has heard a leader and its follower, and a stranger in the leader's place. */
async function replaceLeader(options: Partial<ClientOptions> = {}, name = 'other') {
  const [leader, follower] = [await nodeOf('ours', leaderStatus(1)), await nodeOf('ours', followerStatus(2))];
  const client = createClient({ addresses: [leader.address, follower.address], sessions: false, ...options });
  open.push(() => client.close());
  for (const { address } of [leader, follower]) await client.ping({ address });
  await leader.kill();
  return { client, follower, stranger: await nodeOf(name, { ...leaderStatus(1), origin: 2 }, leader.port) };
}

test.each([
  ['IDs', 'other', 1],
  ['UIDs', 'ours', 2],
])(
  'addresses with different cluster %s are reported until one cluster is left',
  async (_what, name, origin) => {
    const [first, second] = [
      await nodeOf('ours', leaderStatus(1)),
      await nodeOf(name, { ...leaderStatus(2), origin }),
    ];
    const client = createClient({ addresses: [first.address, second.address], suspectAfterMs: 5000 });
    open.push(() => client.close());
    const mismatch = {
      code: 'CLUSTER_MISMATCH',
      outcome: 'definite',
      message: expect.stringContaining(second.address),
    };
    await expect(client.set('k', 'v')).rejects.toMatchObject(mismatch);
    await expect(client.get('k', { consistency: 'stale' })).rejects.toMatchObject(mismatch);
    expect([...first.requests, ...second.requests]).toEqual([]);
    await expect(client.watch().started).rejects.toMatchObject(mismatch);
    await second.kill();
    await vi.waitFor(async () => expect((await client.get('k')).receipt.node).toBe(first.address));
  },
);

test('a silent address delays the first call by less than its deadline', async () => {
  const [silent, leader] = [await nodeOf('ours', followerStatus(2)), await nodeOf('ours', leaderStatus(1))];
  silent.script = () => undefined;
  const client = createClient({ addresses: [silent.address, leader.address], suspectAfterMs: 60_000 });
  open.push(() => client.close());
  expect((await client.get('k', { deadlineMs: 1000 })).value).toBe('ours');
});

test('it is sent nothing while a node of the first cluster answers', async () => {
  const { client, follower, stranger } = await replaceLeader();
  await expect(client.get('k', { deadlineMs: 300 })).rejects.toMatchObject({ outcome: 'definite' });
  await expect(client.ping({ address: stranger.address })).rejects.toThrow('belongs to a different cluster');
  expect(stranger.requests).toEqual([]);
  await follower.kill();
  expect((await client.get('k')).value).toBe('other');
});

test('nor when the client has only heard of that node, and neither is a watch', async () => {
  const next = await nodeOf('ours', { ...followerStatus(2), members: [] });
  const first = await nodeOf('ours', { ...leaderStatus(1), members: [{ client: next.address }] });
  const client = createClient({ addresses: [first.address] });
  open.push(() => client.close());
  await client.get('k');
  await first.kill();
  const stranger = await nodeOf('other', leaderStatus(1), first.port);
  await expect(client.get('k', { deadlineMs: 300 })).rejects.toMatchObject({ outcome: 'definite' });
  expect(stranger.requests).toEqual([]);
  expect(await client.watch().started).toBe('ours'.length);
});

test('nor when it has the same name, and another origin', async () => {
  const { client, stranger } = await replaceLeader({}, 'ours');
  await expect(client.get('k', { deadlineMs: 300 })).rejects.toMatchObject({ outcome: 'definite' });
  expect(stranger.requests).toEqual([]);
});

test('a client that has heard nobody yet asks any node that it is told to', async () => {
  const [named, other] = [await nodeOf('ours', leaderStatus(1)), await nodeOf('ours', followerStatus(2))];
  const client = createClient({ addresses: [named.address] });
  open.push(() => client.close());
  expect((await client.ping({ address: other.address })).receipt.node).toBe(other.address);
});

test('and never when the cluster is named', async () => {
  const { client, follower, stranger } = await replaceLeader({ clusterId: 'ours' });
  await follower.kill();
  await expect(client.get('k', { deadlineMs: 300 })).rejects.toMatchObject({ outcome: 'definite' });
  await expect(client.ping({ address: stranger.address })).rejects.toThrow('belongs to a different cluster');
  expect(stranger.requests).toEqual([]);
});

test('a founder without entries is a stranger, and one that has all is not, though it never heard the origin', async () => {
  const first = await nodeOf('ours', { ...leaderStatus(1), commitIndex: 5 });
  const follower = await nodeOf('ours', followerStatus(2));
  const client = createClient({ addresses: [first.address, follower.address] });
  open.push(() => client.close());
  await client.get('k');
  await first.kill();
  const founder = { ...leaderStatus(1), origin: undefined, founding: true };
  const stranger = await nodeOf('ours', { ...founder, lastIndex: 1 }, first.port);
  await expect(client.get('k', { deadlineMs: 300 })).rejects.toMatchObject({ outcome: 'definite' });
  expect(stranger.requests).toEqual([]);
  await stranger.kill();
  await nodeOf('ours', { ...founder, lastIndex: 6 }, first.port);
  expect((await client.get('k')).receipt.node).toBe(first.address);
});

test('an initial member that has not received the cluster UID stays usable on its connection', async () => {
  const peer = await nodeOf('ours', { ...followerStatus(1), commitIndex: 5 });
  const lagging = { origin: undefined, founding: true, lastIndex: 1, members: [{ client: peer.address }] };
  const founder = await nodeOf('ours', { ...followerStatus(3), ...lagging });
  const client = createClient({ addresses: [founder.address] });
  open.push(() => client.close());
  for (const { address } of [founder, peer]) await client.ping({ address });
  // The search for a leader requests each node's status again.
  await expect(client.get('k', { deadlineMs: 300 })).rejects.toMatchObject({ outcome: 'definite' });
  expect((await client.ping({ address: founder.address })).receipt.node).toBe(founder.address);
  expect(founder.connectionsTotal).toBe(1);
  await founder.kill();
  const unknown = await nodeOf('ours', { ...followerStatus(3), ...lagging }, founder.port);
  await vi.waitFor(
    () =>
      expect(client.ping({ address: unknown.address })).rejects.toThrow('has not received the cluster UID'),
    { timeout: 10_000 },
  );
  expect(unknown.requests).toEqual([]);
});
