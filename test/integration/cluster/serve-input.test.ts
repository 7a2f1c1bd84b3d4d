// What `serve` and `txn` do with secrets, names and files as users write them.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freeBlock } from '../../support/free-ports.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';
import { DEADLINE_MS } from './harness.ts';
import { startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';
import { serveFixture, until } from './serve-fixture.ts';

test('serve warns about a newline in a secret, INFO escapes the cluster ID, and txn accepts its own name', async () => {
  const port = await freeBlock([0, 1]);
  const dataDir = await mkdtemp(join(tmpdir(), 'quorumlab-serve-'));
  const ports = ['--client-port', String(port), '--peer-port', String(port + 1)];
  const node = await startCli(
    ['serve', '--json', '--id', '1', '--data-dir', dataDir, '--cluster-id', 'a\r\nb:\u001b', ...ports],
    { env: { QUORUMLAB_PEER_SECRET: 'sixteen characters\n' } },
  );
  onTestFinished(async () => {
    node.signal('SIGTERM');
    await node.exited();
    await rm(dataDir, { recursive: true, force: true, maxRetries: 3 });
  });
  await node.firstJson();
  const flags = ['-e', String(port), '--deadline', String(DEADLINE_MS)];
  expect(await runHere(['txn', '# note\nTXN then set a b', ...flags])).toMatchObject({
    code: 0,
    stdout: 'then\n  OK\n',
  });
  expect(node.stderr).toContain('peerSecret ends with a newline');

  const socket = connect(port, '127.0.0.1');
  socket.write('*2\r\n$4\r\nINFO\r\n$4\r\nraft\r\n');
  const [reply] = await once(socket, 'data');
  socket.destroy();
  expect(String(reply)).toContain('cluster_id:a\\r\\nb:\\u001b\r\n');
});

test('serve rejects a new data directory that starts with a tilde', async () => {
  const result = await runHere([
    'serve',
    '--id',
    '1',
    '--data-dir',
    '~/n1',
    '--client-port',
    '0',
    '--peer-port',
    '0',
  ]);
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining('starts with ~') });
});

test('each terminal names the new leader and a peer that returns', async () => {
  const { serve } = await serveFixture();
  const ids = [1, 2, 3];
  const nodes = await Promise.all(ids.map((id) => serve(id, ids, [])));
  const report = () =>
    JSON.stringify(
      nodes.map(({ exit, stdout, stderr }) => ({ exit, stdout, stderr })),
      null,
      2,
    );
  // The pattern is anchored after the time, because a reason such as "n3 is the leader of term 1" also names a leader.
  const announcement = /^\S+ {2}(?:follower in term \d+, leader n(\d)|leader of term)/gm;
  const leadersOf = (at) =>
    [...nodes[at].stdout.matchAll(announcement)].map(([, id]) => Number(id ?? at + 1));
  await until(() =>
    expect(new Set([0, 1, 2].map((at) => leadersOf(at).at(-1) ?? -at)).size, report()).toBe(1),
  );
  const old = leadersOf(0).at(-1);
  nodes[old - 1].signal('SIGKILL');
  await nodes[old - 1].exited();
  const others = [0, 1, 2].filter((at) => at !== old - 1);
  for (const at of others) await until(() => expect(leadersOf(at).at(-1), report()).not.toBe(old));
  await serve(old, ids, []);
  for (const at of others)
    await until(() => expect(nodes[at].stdout).toContain(`connected to n${old} again`));
});

test('a node without peers says that it is alone, and --local checks its ID', async () => {
  const ports = ['--client-port', '0', '--peer-port', '0'];
  const node = await startCli(['serve', '--id', '2', '--data-dir', temporaryDirectory(), ...ports]);
  onTestFinished(() => node.signal('SIGKILL'));
  await until(() => expect(node.stderr).toMatch(/n2 is a cluster of its own.*--local 3/));
  expect(await runHere(['serve', '--id', '4', '--local', '3'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--id cannot be 4'),
  });
});
