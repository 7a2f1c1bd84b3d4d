// Members of an etcd cluster that cannot tell all, or not any more. The answers are those of etcd 3.4.23.
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { createClient } from '../../../../../engine/client/client.ts';
import { EtcdSource } from '../../../../../src/addons/etcd/attach/etcd-source.ts';
import { AttachedCluster } from '../../../../../src/cluster/attach/attached-cluster.ts';
import { openAttached } from '../../../../../src/cluster/attach/open-attached.ts';
import { waitUntilPasses } from '../../../../support/wait-until.ts';

const servers: Server[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

type Pages = (path: string, authorization: string | undefined) => object;

/** Returns the address. An answer with an `error` is a refusal. */
async function serve(pages: Pages): Promise<{ server: Server; address: string }> {
  const server = createServer((request, response) => {
    const answer = pages(request.url ?? '', request.headers.authorization);
    request.resume();
    response.statusCode = 'error' in answer ? 503 : 200;
    response.end(JSON.stringify(answer));
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

const statusOf = (member_id: string, cluster_id = '7') => ({
  ...{ header: { cluster_id, member_id }, version: '3.4.23', leader: '1' },
  ...{ raftIndex: '9', raftTerm: '2', raftAppliedIndex: '9' },
});

test('a learner, which does not tell the members, is there as the others are', async () => {
  const learner = await serve((path) =>
    path.endsWith('/status')
      ? statusOf('2')
      : { error: 'etcdserver: rpc not supported for learner', code: 14 },
  );
  const voter = await serve((path) =>
    path.endsWith('/status')
      ? statusOf('1')
      : {
          members: [
            { ID: '1', name: 'a', clientURLs: [`http://${voter.address}`] },
            { ID: '2', name: 'b', clientURLs: [`http://${learner.address}`], isLearner: true },
          ],
        },
  );
  const cluster = await AttachedCluster.open(new EtcdSource('http:', {}), [voter.address]);
  expect(cluster.members.map(({ process, status }) => [process.state, status?.raft.leaderId])).toEqual([
    ['running', 1],
    ['running', 1],
  ]);
  cluster.close();
  await expect(AttachedCluster.open(new EtcdSource('http:', {}), [learner.address])).rejects.toThrow(
    'this member is a learner',
  );
});

test('a new leader that still tells the old term is not taken for a second leader of it', async () => {
  const members = ['1', '2'].map((ID) => ({ ID, name: `n${ID}` }));
  let said = statusOf('2');
  const { address } = await serve((path) => (path.endsWith('/status') ? said : { members }));
  const source = new EtcdSource('http:', {});
  const raftAfter = async (changes: Partial<typeof said>) => {
    said = { ...said, ...changes };
    return (await source.read(address)).raft;
  };
  expect(await raftAfter({})).toMatchObject({ leaderId: 1, currentTerm: 2 });
  expect(await raftAfter({ leader: '2' })).toMatchObject({ role: 'follower', leaderId: 0, currentTerm: 2 });
  expect(await raftAfter({ raftTerm: '3' })).toMatchObject({ role: 'leader', currentTerm: 3 });
  source.close();
});

test('a member that has left does not come back because another one is behind', async () => {
  const member = (ID: string) => ({ ID, name: `n${ID}`, clientURLs: ['http://127.0.0.1:1'] });
  const [leader, behind] = await Promise.all([
    serve((path) => (path.endsWith('/status') ? statusOf('1') : { members: ['1', '2'].map(member) })),
    serve((path) => (path.endsWith('/status') ? statusOf('2') : { members: ['1', '2', '3'].map(member) })),
  ]);
  const cluster = await AttachedCluster.open(new EtcdSource('http:', {}), [leader.address, behind.address]);
  expect(cluster.members.map(({ process }) => process.name)).toEqual(['n1', 'n2']);
  cluster.close();
});

test('a member whose address leads to another cluster is out of reach, and our client does not get there', async () => {
  const stranger = await serve((path) =>
    path.endsWith('/status') ? statusOf('2', '8') : { members: [{ ID: '2', name: 'z' }] },
  );
  const members = ['1', '2'].map((ID) => ({
    ID,
    name: `n${ID}`,
    clientURLs: [`http://${stranger.address}`],
  }));
  const own = await serve((path) => (path.endsWith('/status') ? statusOf('1') : { members }));
  const source = new EtcdSource('http:', {});
  const cluster = await AttachedCluster.open(source, [own.address]);
  expect(cluster.members.map(({ process }) => process.state)).toEqual(['running', 'unreachable']);
  expect(cluster.members[1]?.process.exit?.reason).toContain('of a different cluster');
  expect(source.localPortOf(stranger.address)).toBeNull();
  cluster.close();
  const both = [own.address, stranger.address];
  await expect(AttachedCluster.open(new EtcdSource('http:', {}), both)).rejects.toThrow(
    'must belong to the same cluster',
  );
});

test('a leader that stops does not lead any more to our client', async () => {
  const leader = await serve((path) =>
    path.endsWith('/status') ? statusOf('1') : { members: [{ ID: '1', name: 'a' }] },
  );
  const source = new EtcdSource('http:', {});
  await source.read(leader.address);
  const address = source.localPortOf(leader.address) ?? '';
  const client = createClient({ addresses: [address], password: source.password });
  expect((await client.status({ address })).status.role).toBe('leader');
  leader.server.close().closeAllConnections();
  await expect(source.read(leader.address)).rejects.toThrow('connection');
  expect((await client.status({ address })).status).toMatchObject({ role: 'follower', leader_id: null });
  client.close();
  source.close();
});

test('our client works through a member that follows, when the leader is out of reach', async () => {
  const members = ['1', '2'].map((ID) => ({ ID, name: `n${ID}`, clientURLs: ['http://127.0.0.1:1'] }));
  const follower = await serve((path) => {
    if (path.endsWith('/status')) return statusOf('2');
    return path.endsWith('/range') ? { header: { revision: '5' } } : { members };
  });
  const source = new EtcdSource('http:', {});
  await source.read(follower.address);
  const address = source.localPortOf(follower.address) ?? '';
  const client = createClient({ addresses: [address], password: source.password, deadlineMs: 2_000 });
  expect(await client.get('k')).toMatchObject({ found: false });
  client.close();
  source.close();
});

test('answers, lists and errors name a member by its own address', async () => {
  const { server, address } = await serve((path) => {
    if (path.endsWith('/status')) return statusOf('1');
    if (path.endsWith('/range')) return { header: { revision: '5' } };
    return { members: [{ ID: '1', name: 'a', clientURLs: [`http://${address}`] }] };
  });
  const attached = await openAttached({ target: `http://${address}` });
  const client = attached.connect();
  expect((await client.get('k')).receipt.node).toBe(address);
  expect((await client.members.list()).members).toMatchObject([{ client: address }]);
  server.close().closeAllConnections();
  await expect(client.get('k', { deadlineMs: 500 })).rejects.toThrow(address);
  client.close();
  attached.close();
});

test('a member that has forgotten a login is logged in to again', async () => {
  let token = 'first';
  const { address } = await serve((path, authorization) => {
    const isLogin = path.endsWith('/authenticate');
    if (authorization !== (isLogin ? undefined : token)) {
      return { error: 'etcdserver: invalid auth token', code: 16 };
    }
    if (isLogin) return { token };
    return path.endsWith('/status') ? statusOf('1') : { members: [{ ID: '1', name: 'a' }] };
  });
  const source = new EtcdSource('http:', { user: 'root', password: 'secret' });
  await source.read(address);
  token = 'second';
  expect((await source.read(address)).nodeId).toBe(1);
  source.close();
  await expect(source.read(address)).rejects.toThrow('the cluster was detached');
});

test('a user is named to a cluster that has none', async () => {
  const { address } = await serve((path) => {
    if (path.endsWith('/authenticate'))
      return { error: 'etcdserver: authentication is not enabled', code: 9 };
    return path.endsWith('/status') ? statusOf('1') : { members: [{ ID: '1', name: 'a' }] };
  });
  const source = new EtcdSource('http:', { user: 'root', password: 'secret' });
  expect((await source.read(address)).nodeId).toBe(1);
  source.close();
});

test('where the status is for users, and for some of them only, it says so', async () => {
  const read = async (error: string) => {
    const { address } = await serve((path) =>
      path.endsWith('/status') ? { error, code: 3 } : { members: [] },
    );
    const source = new EtcdSource('http:', {});
    await source.read(address).finally(() => source.close());
  };
  await expect(read('etcdserver: user name is empty')).rejects.toThrow('specify a user');
  await expect(read('etcdserver: permission denied')).rejects.toThrow('requires a user with the root role');
});

test('a login is renewed where somebody answers', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const logins = [0, 0];
  const member = (at: number) =>
    serve((path) => {
      if (!path.endsWith('/authenticate'))
        return path.endsWith('/status') ? statusOf('1') : { members: [{ ID: '1', name: 'a' }] };
      logins[at] = (logins[at] ?? 0) + 1;
      return { token: 'token' };
    });
  const [first, second] = [await member(0), await member(1)];
  const source = new EtcdSource('http:', { user: 'root', password: 'secret' });
  await source.read(first.address);
  await source.read(second.address);
  first.server.close().closeAllConnections();
  vi.advanceTimersByTime(120_000);
  await waitUntilPasses(() => expect(logins).toEqual([1, 2]));
  source.close();
});
