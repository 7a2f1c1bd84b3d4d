// The revisions and the members that follow `wal repair --accept-loss-of`, on nodes in this process. [W18] [M11]
import { once } from 'node:events';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster, stopWithoutTransfer } from '../../../engine/node/in-process-cluster.ts';
import { ask } from '../../../integration/cluster/raw-connection.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';
import { waitUntil } from '../../../support/wait-until.ts';

async function damage(dataDir: string): Promise<void> {
  const [segment] = (await readdir(dataDir)).filter((name) => name.startsWith('segment-')).sort();
  const bytes = await readFile(join(dataDir, segment));
  bytes[bytes.indexOf('damaged')] ^= 1;
  await writeFile(join(dataDir, segment), bytes);
}

async function damageAndRepair(dataDir: string): Promise<void> {
  await damage(dataDir);
  const [, range] = /--accept-loss-of (\S+)/.exec((await runHere(['wal', 'repair', dataDir])).stdout);
  expect(await runHere(['wal', 'repair', dataDir, '--accept-loss-of', range])).toMatchObject({ code: 0 });
}

/** Loses all but the first write on the `repaired` nodes, and restarts the `started` ones. */
async function loseWrites(size: number, repaired: number[], started: number[]) {
  const cluster = await startCluster(size);
  onTestFinished(() => cluster.close());
  const { node: leader } = await cluster.elected();
  let revision = 0;
  for (const value of ['kept', 'damaged', 'a', 'b', 'c', 'd', 'last'])
    ({ revision } = await ask(leader.config.client, { command: 'set', key: 'page', value }));
  await waitUntil('replication', () =>
    cluster.nodes.every(({ node }) => node.status().disk.syncedIndex >= revision),
  );
  for (const { node } of cluster.nodes) await stopWithoutTransfer(node);
  for (const id of repaired) await damageAndRepair(cluster.nodes[id - 1].node.config.dataDir);
  const nodes = [];
  for (const id of started) nodes.push((await cluster.restart(id)).node);
  const findLeader = () => nodes.find((node) => node.status().raft.role === 'leader');
  await waitUntil('a leader', () => findLeader() !== undefined);
  return { revision, send: (request: object) => ask(findLeader().config.client, request) };
}

test.each([
  ['a single node', 1, [1], [1], 'kept'],
  ['a repaired majority', 3, [1, 2], [1, 2], 'kept'],
  ['a repaired node and one that has the entries', 3, [1], [1, 2], 'last'],
])('no revision is reused by %s', async (_, size, repaired, started, value) => {
  const { revision, send } = await loseWrites(size, repaired, started);
  expect(await send({ command: 'get', key: 'page' })).toMatchObject({ value });
  expect((await send({ command: 'set', key: 'page', value: 'new' })).revision).toBeGreaterThan(revision);
});

test.each([
  ['a single node', 1, [1]],
  ['a repaired majority', 3, [1, 2]],
])('a watch that resumes after the lost writes of %s fails with COMPACTED', async (_, size, repaired) => {
  const { revision, send } = await loseWrites(size, repaired, repaired);
  await send({ command: 'get', key: 'page' });
  const reply = await send({ command: 'watch', key: 'page', from_revision: revision + 1 });
  expect(JSON.stringify(reply)).toContain('COMPACTED');
});

/** Returns the damaged directory of a stopped cluster of one, which has run `requests` after the damaged write. */
async function damagedSingleNode(requests: object[]): Promise<string> {
  const cluster = await startCluster(1);
  onTestFinished(() => cluster.close());
  const { node } = await cluster.elected();
  for (const request of [{ command: 'set', key: 'page', value: 'damaged' }, ...requests])
    expect(await ask(node.config.client, request)).toMatchObject({ status: 'ok' });
  await stopWithoutTransfer(node);
  await damage(node.config.dataDir);
  return node.config.dataDir;
}

test('wal verify prints a repair command that works for a cluster of one', async () => {
  const { stdout } = await runHere(['wal', 'verify', await damagedSingleNode([])]);
  const [, command] = /quorumlab (wal repair .*)/.exec(stdout);
  expect(await runHere(command.split(' '))).toMatchObject({ code: 0 });
});

test('[M11] the loss of a membership change is not accepted', async () => {
  const learner = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void learner.close());
  await once(learner, 'listening');
  const address = `127.0.0.1:${learner.address().port}`;
  const dataDir = await damagedSingleNode([
    { command: 'member_add', node_id: 2, client_address: address, peer_address: address },
  ]);
  const { lost, outcome } = JSON.parse((await runHere(['wal', 'repair', dataDir, '--json'])).stdout);
  expect(outcome).toBe('membershipLost');
  const { code, stdout } = await runHere(['wal', 'repair', dataDir, '--accept-loss-of', lost]);
  expect([code, stdout]).toEqual([1, expect.stringContaining('"quorumlab recover"')]);
});

test('[M11] wal verify names recover for a cluster of one whose log has lost the removal of a member', async () => {
  const cluster = await startCluster(2);
  onTestFinished(() => cluster.close());
  const { node } = await cluster.elected();
  const { client, dataDir, nodeId } = node.config;
  await ask(client, { command: 'set', key: 'page', value: 'damaged' });
  expect(await ask(client, { command: 'member_remove', node_id: 3 - nodeId })).toMatchObject({
    status: 'ok',
  });
  await stopWithoutTransfer(node);
  await damage(dataDir);
  expect((await runHere(['wal', 'verify', dataDir])).stdout).toContain(`quorumlab recover ${dataDir}`);
});
