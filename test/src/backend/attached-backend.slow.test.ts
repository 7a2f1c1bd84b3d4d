// The window's host over a cluster that it did not start: three nodes that run in this process, reached through their ports alone.
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterEach, expect, test, vi } from 'vitest';
import type { ClusterItem, ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { otherLeaderOf } from '../../../src/analysis/model/disagreement.ts';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { momentOf } from '../../../src/analysis/model/recording-line.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import { episodesOf } from '../../../src/analysis/timeline/episodes.ts';
import { createAttachedHost } from '../../../src/backend/attached-backend.ts';
import { membersTable } from '../../../src/cli/panel/members-table.ts';
import { NodeSource } from '../../../src/cluster/attach/node-source.ts';
import { openAttached } from '../../../src/cluster/attach/open-attached.ts';
import { startCluster } from '../../engine/node/in-process-cluster.ts';
import { freePort } from '../../support/free-ports.ts';
import { waitUntil } from '../../support/wait-until.ts';

const cleanUp: (() => unknown)[] = [];

afterEach(async () => {
  for (const step of cleanUp.splice(0).reverse()) await step();
});

async function cluster(settings: Parameters<typeof startCluster>[1] = {}) {
  const started = await startCluster(3, settings);
  cleanUp.push(() => started.close());
  await started.elected();
  return started;
}

async function attach(target: string) {
  const program = { host: 'browser', version: '0.0.0', runtime: 'test' } as const;
  const host = await createAttachedHost({ request: { target }, program, canDetach: false });
  cleanUp.push(() => host.close());
  let view: ClusterView = await host.call('cluster:view', undefined);
  host.onBatch((batch) => {
    view = reduceBatch(view, batch);
  });
  const run = async (line: string, isPermitted = false) => {
    const permitted = isPermitted ? host.info.attached?.id : undefined;
    const { ok, lines } = await host.call('console:execute', { line, permitted });
    return `${ok ? '' : 'refused: '}${lines.map(({ text }) => text).join('\n')}`;
  };
  return { host, view: () => view, run };
}

test('one address finds all members, and shows the cluster as each of them sees it', async () => {
  const { nodes, leader } = await cluster();
  const { host, view, run } = await attach(nodes[0]?.node.clientAddress ?? '');
  expect(view().nodes.map(({ process }) => process.state)).toEqual(['running', 'running', 'running']);
  expect(leaderOf(view())?.process.nodeId).toBe(leader().id);
  expect(view().nodes.map((node) => otherLeaderOf(view(), node))).toEqual([null, null, null]);
  expect(host.info).toMatchObject({ attached: { engine: 'quorumlab' } });
  expect(await run('status')).toContain(`n${leader().id} is the leader in term`);
});

test('it reads, and changes only what a person has permitted', async () => {
  const { nodes, leader } = await cluster();
  const { host, run } = await attach(nodes[0]?.node.clientAddress ?? '');
  expect(await run('get colour')).toBe('(nil)');
  await expect(run('set colour blue')).rejects.toThrow('requires confirmation');
  await expect(run('at n1 set colour blue')).rejects.toThrow('requires confirmation');
  await expect(run('txn if colour missing then set colour blue')).rejects.toThrow('requires confirmation');
  const write = { key: 'colour', value: { bytes: 'red', isJson: false }, revision: 0 };
  await expect(host.call('keys:write', write)).rejects.toThrow('requires confirmation');
  await expect(host.call('keys:delete', { filter: '', after: null, revision: 99 })).rejects.toThrow(
    'requires confirmation',
  );
  await expect(host.call('node:lead', { nodeId: 1, probeKey: null })).rejects.toThrow(
    'requires confirmation',
  );
  expect(await run('get colour')).toBe('(nil)');
  expect(await run('set colour blue', true)).toBe('OK');
  expect(await run('get colour')).toBe('"blue"');
  const other = { ...write, revision: 1, permitted: 'of the cluster before' };
  await expect(host.call('keys:write', other)).rejects.toThrow('the window switched clusters');
  expect(await run('get colour')).toBe('"blue"');
  // With or without permission, there is nothing that breaks a node.
  await expect(host.call('command', { command: { type: 'killLeader' } })).resolves.toMatchObject({
    code: 'UNSUPPORTED',
  });
  expect(await run('kill leader', true)).toContain('not available on an attached cluster');
  expect(leader().node.status().raft.role).toBe('leader');
});

test('a member is let lead, and the gap in writes is on the tape', async () => {
  const { nodes, leader } = await cluster();
  const { host, view, run } = await attach(nodes[0]?.node.clientAddress ?? '');
  const before = leader().id;
  const next = nodes.find(({ id }) => id !== before)?.id ?? 0;
  await run('set taken 1', true);
  await expect(
    host.call('node:lead', { nodeId: next, probeKey: 'taken', permitted: host.info.attached?.id }),
  ).rejects.toThrow('key "taken" already exists');
  expect(leader().id).toBe(before);
  await host.call('node:lead', { nodeId: next, probeKey: 'probe', permitted: host.info.attached?.id });
  expect(leader().id).toBe(next);
  await waitUntil('the window shows the new leader', () => leaderOf(view())?.process.nodeId === next);
  await waitUntil('the gap is in the picture', () => view().failovers.length > 0);
  const [gap] = view().failovers;
  expect(gap).toMatchObject({ fromLeader: before, measuredFrom: 'acknowledgement' });
  expect(gap?.gapMs).toBeGreaterThan(0);
  await waitUntil('the failover has a result', () => view().faultResult !== undefined);
  expect(view().faultResult).toMatchObject({
    faults: [{ kind: 'failover', nodeId: before }],
    verdict: { availability: { kind: 'gap' } },
  });
  expect(await run('get probe')).toBe('(nil)');
  expect(await run('get taken')).toBe('"1"');
  const tape = await host.call('tape:outline', undefined);
  expect(tape.gaps).toHaveLength(1);
  expect(tape.marks.map((mark) => (mark.source === 'node' ? mark.event.type : mark.source))).toContain(
    'leaderElected',
  );
});

test('the first election after attaching is known to replace the leader that was found', async () => {
  const { leader } = await cluster();
  const { id, node } = leader();
  const { view } = await attach(node.clientAddress);
  await node.stop('the test says so');
  const election = () => episodesOf(view().feed).find(({ after }) => after !== null);
  await waitUntil('another is elected', () => election() !== undefined);
  expect(election()?.before?.leaderId).toBe(id);
});

test('a member that is down is told in a sentence, and the rest goes on', async () => {
  const { nodes, leader, restart } = await cluster();
  const target = leader().node.clientAddress;
  const { view, run } = await attach(target);
  const follower = nodes.find(({ id }) => id !== leader().id);
  if (follower === undefined) throw new Error('nobody follows');
  const seen = () => view().nodes.find(({ process }) => process.nodeId === follower.id);
  await follower.node.stop('the test says so');
  await waitUntil('it does not answer', () => seen()?.process.state === 'unreachable');
  expect(seen()?.process.exit?.reason).toMatch(/^connection (refused|reset)$/);
  expect(await run('get colour')).toBe('(nil)');
  const table = () => stripVTControlCharacters(membersTable(view()));
  expect(table()).toMatch(new RegExp(`n${follower.id} +127.0.0.1:\\d+ +connection`));
  // The leader misses it a little later.
  await waitUntil('nobody can be spared', () =>
    table().includes(`n${leader().id} is the leader. Fault tolerance: 0 of 3 voters`),
  );
  await restart(follower.id);
  await waitUntil('it is back', () => seen()?.process.state === 'running');
});

test('an address that leads to another cluster is taken for no member', async () => {
  const theirs = await cluster();
  const ours = await cluster({ clusterId: 'ours' });
  const address = (from: typeof theirs, at: number) => from.nodes[at]?.node.clientAddress ?? '';
  const source = new NodeSource(null, []);
  cleanUp.push(() => source.close());
  await source.read(address(theirs, 0));
  await expect(source.read(address(ours, 1))).rejects.toThrow('a member of a different cluster');
  const target = `${address(theirs, 0)},${address(ours, 1)}`;
  await expect(openAttached({ target })).rejects.toThrow('must belong to the same cluster');
});

test('a cluster that is reset is followed', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorumlab-attached-'));
  cleanUp.push(() => rm(folder, { recursive: true, force: true }));
  const settings: Parameters<typeof startCluster>[1] = {};
  const { nodes, restart, elected } = await cluster(settings);
  const { host, view, run } = await attach(nodes[0]?.node.clientAddress ?? '');
  const items: ClusterItem[] = [];
  host.onBatch((batch) => void items.push(...batch.items));
  await run('set colour blue', true);
  await Promise.all(nodes.map(({ node }) => node.stop('the cluster is reset')));
  // It takes the new cluster for the old one's successor when nobody has answered for some seconds.
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 5_000);
  for (const id of [1, 2, 3]) {
    Object.assign(settings, { clusterId: 'anew', dataDir: join(folder, `n${id}`), wasMember: false });
    await restart(id);
  }
  await elected();
  const areSeen = () => view().nodes.every(({ process }) => process.state === 'running');
  await waitUntil('all are seen anew', () => view().clusterId === 'anew' && areSeen());
  expect(await run('get colour')).toBe('(nil)');
  // Whatever is told of the new cluster stands behind its beginning, or the judges would see terms go back.
  const begin = items.findIndex(({ type }) => type === 'cluster');
  const first = items.findIndex((item) => item.type === 'status' && item.status.clusterId === 'anew');
  const told = items[first];
  const toldAt = told?.type === 'status' ? told.status.at : 0;
  // By the time that they tell, however much later they were sent.
  const moments = items.slice(begin, first + 1).map((item) => momentOf(item, toldAt + 1000));
  expect(new Set(moments)).toEqual(new Set([toldAt]));
});

test('behind a load balancer, each member is asked where it is itself', async () => {
  const { nodes } = await cluster();
  const addresses = nodes.map(({ node }) => node.clientAddress);
  let [behind = ''] = addresses;
  const sockets = new Set<Socket>();
  const balancer = createTcpServer((client) => {
    const node = connect(Number(behind.split(':')[1]), '127.0.0.1');
    for (const socket of [client, node]) sockets.add(socket.on('error', () => {}));
    client.pipe(node).pipe(client);
  });
  await new Promise<void>((resolve) => balancer.listen(0, '127.0.0.1', resolve));
  const cut = () => {
    for (const socket of sockets) socket.destroy();
    sockets.clear();
  };
  cleanUp.push(() => balancer.close(), cut);
  const address = `127.0.0.1:${(balancer.address() as AddressInfo).port}`;
  const { view } = await attach(address);
  behind = addresses[1] ?? '';
  cut();
  await waitUntil('n1 is asked itself', () => view().nodes[0]?.process.clientAddress === addresses[0]);
  await waitUntil('n1 answers', () => view().nodes[0]?.process.state === 'running');
});

test('what cannot be attached to is told in a sentence', async () => {
  const { nodes } = await cluster({ password: 'sécret ' });
  const address = nodes[0]?.node.clientAddress ?? '';
  await expect(openAttached({ target: address })).rejects.toThrow(`${address}: a password is required.`);
  await expect(openAttached({ target: address, password: 'guess' })).rejects.toThrow(
    'the password is incorrect.',
  );
  const attached = await openAttached({ target: address, password: 'sécret ' });
  expect(attached.cluster.members).toHaveLength(3);
  attached.close();
  await expect(openAttached({ target: 'nonsense' })).rejects.toThrow('use host:port');
  const nobody = `127.0.0.1:${await freePort()}`;
  await expect(openAttached({ target: nobody })).rejects.toThrow(`${nobody}: connection refused.`);
  const other = createServer((_request, response) => response.writeHead(502).end('Bad Gateway'));
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  cleanUp.push(() => void other.close());
  const { port } = other.address() as AddressInfo;
  await expect(openAttached({ target: `127.0.0.1:${port}` })).rejects.toThrow(
    'not a Quorumlab node: the server replied 502 "Bad Gateway"',
  );
});
