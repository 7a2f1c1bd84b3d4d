// Nodes that are started with an outdated command: after the loss of their directory, or after their removal.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freeBlock } from '../../support/free-ports.ts';
import { DEADLINE_MS } from './harness.ts';
import { type CliProcess, startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: DEADLINE_MS, interval: 20 });

async function setUp() {
  const cwd = await mkdtemp(join(tmpdir(), 'quorumlab-identity-'));
  const base = await freeBlock([0, 1, 2, 3, 4, 5]);
  const servers: CliProcess[] = [];
  const kill = async (server: CliProcess): Promise<void> => {
    server.signal('SIGKILL');
    await server.exited();
  };
  onTestFinished(async () => {
    await Promise.all(servers.map(kill));
    await rm(cwd, { recursive: true, force: true });
  });
  const client = (id: number): string => `127.0.0.1:${base + id - 1}`;
  const peer = (id: number): string => `127.0.0.1:${base + id + 2}`;
  const serve = async (id: number, ids: number[], ...flags: string[]): Promise<CliProcess> => {
    const peers = ids.map((each) => `${each}=${peer(each)}/${client(each)}`).join();
    const args = ['serve', '--id', `${id}`, '--data-dir', `n${id}`, '--peers', peers, ...flags];
    const server = await startCli(args, { cwd, env: { QUORUMLAB_PEER_SECRET: 'a secret of the peers' } });
    servers.push(server);
    return server;
  };
  const run = (ids: number[], ...args: string[]) =>
    runHere([...args, '-e', ids.map(client).join(), '-d', `${DEADLINE_MS}`]);
  const awaitUid = (id: number) =>
    eventually(async () => {
      // The report also has the other members, which may have the UID earlier.
      const { nodes } = JSON.parse((await run([id], 'status', '--json')).stdout);
      expect(nodes).toContainEqual(expect.objectContaining({ node_id: id, origin: expect.any(Number) }));
    });
  return { cwd, client, peer, serve, kill, run, awaitUid };
}

test('an empty node does not form a cluster with the ID of a recovered one', async () => {
  const { serve } = await setUp();
  const node = await serve(1, [1], '--cluster-id', 'recovered-0123456789ab');
  expect(await node.exited()).toMatchObject({ code: 2 });
  expect(node.stderr).toContain('existing, recovered cluster');
});

test('the first node of a cluster that has grown does not form another after it loses its directory', async () => {
  const { cwd, client, peer, serve, kill, run, awaitUid } = await setUp();
  await serve(2, [1, 2], '--join');
  const first = await serve(1, [1]);
  expect(await run([1], 'member', 'add', '2', '--client', client(2), '--peer', peer(2))).toMatchObject({
    code: 0,
  });
  await awaitUid(2);
  await kill(first);
  await rm(join(cwd, 'n1'), { recursive: true });
  const again = await serve(1, [1]);
  expect(await again.exited()).toMatchObject({ code: 2 });
  expect(again.stderr).toContain('n2 belongs to an existing cluster');
});

test('an empty node without peers detects an initial member that has no cluster UID', async () => {
  const { serve } = await setUp();
  const member = await serve(2, [1, 2], '--new-cluster');
  await eventually(() => expect(member.stdout).toContain(' is up'));
  const alone = await serve(1, [1]);
  expect(await alone.exited()).toMatchObject({ code: 2 });
  expect(alone.stderr).toContain('n2 belongs to an existing cluster');
});

test('status and get report endpoints of two clusters', async () => {
  const { serve, run, awaitUid } = await setUp();
  for (const id of [1, 2]) await serve(id, [id], '--new-cluster');
  for (const id of [1, 2]) await awaitUid(id);
  const stated = expect.stringContaining('2 different clusters');
  expect(await run([1, 2], 'status')).toMatchObject({ code: 1, stdout: stated });
  expect(await run([1, 2], 'get', 'key')).toMatchObject({ code: 2, stderr: stated });
});

test('status names the node that a new cluster waits for, and later a node that was removed while down', async () => {
  const { serve, kill, run, awaitUid } = await setUp();
  const ids = [1, 2, 3];
  for (const id of [1, 2]) await serve(id, ids);
  await eventually(async () => expect((await run(ids, 'status')).stdout).toContain('are waiting for n3.'));
  const third = await serve(3, ids);
  await awaitUid(3);
  await kill(third);
  await eventually(async () => expect(await run([1, 2], 'member', 'remove', '3')).toMatchObject({ code: 0 }));
  // The members keep the link to a removed node for a moment. Only its expiry or a restart makes them reject the node.
  await eventually(async () => {
    const { nodes } = JSON.parse((await run([1, 2], 'status', '--json')).stdout);
    expect(nodes.map(({ peers }: { peers: unknown[] }) => peers.length)).toEqual([1, 1]);
  });
  const returned = await serve(3, ids);
  await eventually(() => expect(returned.stderr).toContain('n3 was removed from the cluster'));
  const { stdout } = await run([3], 'status');
  expect(stdout).toContain('n3 was removed');
  expect(stdout).not.toMatch(/recover|election/);
});
