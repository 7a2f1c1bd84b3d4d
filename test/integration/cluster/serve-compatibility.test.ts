import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, expect, test } from 'vitest';
import { freeBlock } from '../../support/free-ports.ts';
import { DEADLINE_MS, eventually } from './harness.ts';
import { type CliProcess, startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function stop(node: CliProcess) {
  node.signal('SIGTERM');
  return await node.exited();
}

async function layout(size: number, env = {}) {
  const base = await freeBlock([0, 1, 2, 3, 4, 5]);
  const root = await mkdtemp(join(tmpdir(), 'quorumlab-serve-'));
  cleanups.push(() => rm(root, { recursive: true, force: true, maxRetries: 3 }));
  const ids = [1, 2, 3].slice(0, size);
  const port = (id: number) => base + id - 1;
  const dataDir = (id: number) => join(root, `n${id}`);
  const peers = ids.map((id) => `${id}=127.0.0.1:${port(id) + 3}/127.0.0.1:${port(id)}`).join();
  const serve = async (id: number, ...flags: string[]) => {
    const own = ['--id', String(id), '--peers', peers, '--data-dir', dataDir(id)];
    const node = await startCli(['serve', '--json', ...own, ...flags], { env });
    cleanups.push(() => stop(node));
    return node;
  };
  const run = (...args: string[]) =>
    runHere([...args, '-e', ids.map(port).join(), '--deadline', String(DEADLINE_MS)], { env });
  return { root, port, dataDir, serve, run };
}

function reportsMissing(node: CliProcess, pattern: RegExp) {
  return eventually(`the node prints ${pattern}`, () => pattern.test(node.stderr));
}

test('a single node forms a cluster', async () => {
  const { serve, run } = await layout(1);
  const node = await serve(1);
  expect(await node.firstJson()).toMatchObject({ id: 1 });
  expect(await run('set', 'k', 'v')).toMatchObject({ code: 0 });
});

test('a majority waits for the last peer, and then all three nodes form the cluster', async () => {
  const { dataDir, port, serve, run } = await layout(3, { QUORUMLAB_PASSWORD: 'secret' });
  const first = await serve(1);
  expect(await first.firstJson()).toMatchObject({ id: 1, client: `127.0.0.1:${port(1)}` });
  await reportsMissing(first, /Waiting for: n2 .*, n3 /);
  const second = await serve(2);
  for (const node of [first, second]) await reportsMissing(node, /Waiting for: n3 /);
  expect([1, 2].map(dataDir).filter(existsSync)).toEqual([]);
  const third = await serve(3);
  expect(await run('set', 'k', 'v')).toMatchObject({ code: 0 });
  await eventually('all nodes run', () =>
    [1, 2, 3].every((id) => existsSync(join(dataDir(id), 'node.json'))),
  );
  expect([first, second, third].map((node) => node.exit)).toEqual([null, null, null]);
  expect(first.stdout.trim().split('\n')).toHaveLength(1);
});

test('two emptied members do not form a second cluster, and exit when the third reports its history', async () => {
  const { dataDir, serve, run } = await layout(3);
  // With --new-cluster, a majority is enough.
  const majority = await Promise.all([1, 2].map((id) => serve(id, '--new-cluster')));
  expect(await run('set', 'k', 'v')).toMatchObject({ code: 0 });
  const late = await serve(3);
  expect(await late.exited()).toMatchObject({ code: 2 });
  expect(await late.firstJson()).toMatchObject({
    error: { message: expect.stringContaining('--was-member') },
  });

  await Promise.all(majority.map(stop));
  await rm(dataDir(2), { recursive: true });
  const emptied = await Promise.all([2, 3].map((id) => serve(id)));
  for (const node of emptied) await reportsMissing(node, /Waiting for: n1 [^,]*\n/);
  await serve(1);
  for (const node of emptied) {
    expect(await node.exited()).toMatchObject({ code: 2 });
    expect(node.stdout).toContain('--was-member');
  }
  expect([2, 3].map(dataDir).filter(existsSync)).toEqual([]);
});

test('a peer that runs with --new-cluster and has no history counts', async () => {
  const { serve, run } = await layout(2);
  await (await serve(1, '--new-cluster')).firstJson();
  await serve(2);
  expect(await run('set', 'k', 'v')).toMatchObject({ code: 0 });
});

test.each([
  ['a reply to another request', { id: 'earlier' }, 'no reply'],
  ['a node of another cluster', { cluster_id: 'other' }, 'a different --cluster-id'],
  ['another node', { node_id: 3 }, 'that address belongs to n3'],
])('%s does not count', async (_name, fields, reason) => {
  const { dataDir, port, serve } = await layout(2);
  const empty = { node_id: 2, cluster_id: 'quorumlab', founding: true, currentTerm: 0, lastIndex: 0 };
  const peer = createServer((socket) => {
    createInterface(socket)
      .on('error', () => {})
      .once('line', (line) => {
        socket.end(`${JSON.stringify({ id: JSON.parse(line).id, status: 'ok', ...empty, ...fields })}\n`);
      });
  });
  await once(peer.listen(port(2), '127.0.0.1'), 'listening');
  cleanups.push(() => peer.close());
  const node = await serve(1);
  await reportsMissing(node, new RegExp(`Waiting for: n2 .*${reason}`));
  expect(await stop(node)).toEqual({ code: 0, signal: null });
  expect(existsSync(dataDir(1))).toBe(false);
});
