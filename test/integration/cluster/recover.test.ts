// `quorumlab recover` with running nodes: the printed commands rebuild a cluster that its old members cannot enter.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ReleaseCluster, readContents } from '../../compatibility/release-cluster.ts';
import { freeBlock } from '../../support/free-ports.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { DEADLINE_MS, program } from './harness.ts';
import { startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';

const eventually = (check) => vi.waitFor(check, { timeout: DEADLINE_MS, interval: 20 });

test('a survivor of two lost nodes grows back to three, with its keys and without the old members', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-recover-'));
  const entry = await program('engine-node.js');
  const old = await ReleaseCluster.create(entry, directory);
  const servers = [];
  onTestFinished(async () => {
    for (const server of servers) server.signal('SIGKILL');
    await Promise.all([old.stop('SIGKILL'), ...servers.map((server) => server.exited())]);
    await rm(directory, { recursive: true, force: true });
  });
  await old.start();
  const { session } = await old.request({ command: 'open_session' });
  const increment = { command: 'incr', key: 'counter', session, seq: 1 };
  await old.request(increment);
  await old.request({ command: 'set', key: 'lease', value: 'held', ttl_ms: 3_600_000 });
  await old.converge();
  await old.node(3).snapshot();
  for (let at = 0; at < 20; at++) await old.request({ command: 'set', key: `key${at}`, value: at });
  await old.converge();
  const contents = await readContents(old.node(3));
  expect(Object.keys(contents)).toHaveLength(22);

  await Promise.all([old.node(1).stop('SIGKILL'), old.node(2).stop('SIGKILL')]);
  const members = [1, 2, 3].map((id) => old.addresses(id));
  const endpoints = ['-e', members.map(({ client }) => client).join()];
  const pointer = /permanently lost.*quorumlab recover/s;
  await eventually(async () => expect((await runHere(['status', ...endpoints])).stdout).toMatch(pointer));
  const backup = await runHere(['backup', join(directory, 'keys.jsonl'), ...endpoints, '-d', '200']);
  expect(backup).toMatchObject({ code: 3, stderr: expect.stringMatching(pointer) });

  const peers = members.map(({ id, peer, client }) => `${id}=${peer}/${client}`).join();
  const recover = [
    'recover',
    join(directory, 'n3'),
    '--to',
    join(directory, 'new'),
    '--peers',
    peers,
    // The largest gap also exercises indexes beyond 32 bits.
    '--bump-revision=100000000000',
    '--yes',
    '--json',
  ];
  const running = await runHere(recover);
  expect(running).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('in use by the running process'),
  });
  await old.node(3).stop('SIGKILL');
  const { commands, clusterId, revision } = JSON.parse((await runHere(recover)).stdout);

  const run = async (line) => {
    const args = line.split(' ').slice(1);
    if (args[0] !== 'serve') return expect(await runHere(args), line).toMatchObject({ code: 0 });
    const server = await startCli([...args, '--json'], { cwd: directory });
    servers.push(server);
    await server.firstJson();
  };
  for (const line of commands) await run(line);

  // The new members have the old IDs and addresses. The old majority returns elsewhere and dials the new n3.
  const base = await freeBlock([0, 1, 2, 3]);
  const moved = [1, 2].map((id) => ({
    id,
    client: `127.0.0.1:${base + id - 1}`,
    peer: `127.0.0.1:${base + id + 1}`,
  }));
  const returned = [];
  for (const { id } of moved) {
    const list = [...moved, members[2]].map((each) => `${each.id}=${each.peer}/${each.client}`).join();
    await run(`quorumlab serve --id ${id} --cluster-id compatibility --data-dir n${id} --peers ${list}`);
    returned.push(servers.at(-1));
  }
  const before = await old.node(3).request({ command: 'status' });
  const lost = await runHere([
    'set',
    'lost',
    'write',
    '-e',
    moved.map(({ client }) => client).join(),
    '-d',
    '60000',
    '--json',
  ]);
  expect(lost.code).toBe(0);
  await waitUntil('the old members are rejected', () =>
    returned.every(({ stderr }) => stderr.includes(`belongs to "${clusterId}"`)),
  );

  const survivor = old.node(3);
  const status = await survivor.request({ command: 'status' });
  expect(status).toMatchObject({ cluster_id: clusterId, currentTerm: before.currentTerm, alarms: [] });
  expect(status.members.map(({ id, role }) => `${id} ${role}`)).toEqual(['1 voter', '2 voter', '3 voter']);
  for (const id of [1, 2, 3])
    await eventually(async () => expect(await readContents(old.node(id))).toEqual(contents));
  expect(await survivor.request(increment)).toMatchObject({ status: 'ok', value: 1 });
  const watch = { command: 'watch', key: 'lost', from_revision: contents.key19.revision + 1 };
  expect(await survivor.request(watch)).toMatchObject({ code: 'COMPACTED' });

  // The added members elect a leader without the recovered node.
  servers[0].signal('SIGKILL');
  await servers[0].exited();
  expect((await runHere(['set', 'after', 'recovery', ...endpoints, '-d', '60000'])).code).toBe(0);
  await eventually(async () =>
    expect((await readContents(old.node(1))).after.revision).toBeGreaterThan(revision),
  );
});
