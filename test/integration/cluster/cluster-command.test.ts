// `quorumlab cluster` and `quorumlab serve`: what they print, what they leave behind, and how they end.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { clusterDirIn } from '../../../src/backend/app-paths.ts';
import { createPanelHost, type PanelHost } from '../../../src/backend/local-backend.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { freeBlock, freeFirstPort } from '../../support/free-ports.ts';
import { DEADLINE_MS, eventually, isAlive, program } from './harness.ts';
import { type CliProcess, cli, startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';

interface ClusterLine {
  nodes: { id: number; pid: number; client: string; peer: string }[];
  leader: number;
}

const open: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close();
});

const OFFSETS = [0, 1, 2, 100, 101, 102];
/** Where what the command does is the same for each node. */
const ONE = ['--nodes', '1'];
/** Of commands to nodes that have only just begun. */
const PATIENT = ['--deadline', String(DEADLINE_MS)];

async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'quorumlab-cli-'));
  open.push(() => rm(folder, { recursive: true, force: true, maxRetries: 3 }));
  return folder;
}

/** Temporary folders of the command go where the test can look at them. */
async function startCluster(
  args: readonly string[],
): Promise<{ command: CliProcess; line: ClusterLine; temp: string }> {
  const temp = await temporaryFolder();
  const command = await startCli(['cluster', '--json', ...args], { env: { TMPDIR: temp } });
  open.push(async () => {
    command.signal('SIGTERM');
    await command.exited();
  });
  return { command, line: await command.firstJson<ClusterLine>(), temp };
}

function clientOf(line: ClusterLine): Client {
  const client = createClient({ addresses: line.nodes.map((node) => node.client), deadlineMs: 20_000 });
  open.push(() => client.close());
  return client;
}

async function gone(line: ClusterLine): Promise<void> {
  for (const { id, pid } of line.nodes) await eventually(`n${id} (${pid}) is gone`, () => !isAlive(pid));
}

describe('cluster', () => {
  test('goes on with a majority when one node cannot start, and says why', async () => {
    const dataDir = await temporaryFolder();
    await mkdir(join(dataDir, 'n1', 'segment-000000000001.log'), { recursive: true });
    // Another test's cluster could take the default port of the node that does not start.
    const base = String(await freeBlock(OFFSETS));
    const { command, line } = await startCluster(['--data-dir', dataDir, '--base-port', base]);
    expect(line.nodes.map(({ pid }) => pid > 0)).toEqual([false, true, true]);
    await clientOf(line).set('k', 'v');
    expect(command.stderr).toMatch(/n1 exited: .*segment-000000000001/);
  });

  test('says so when no majority has its memory, and what the ways out are', async () => {
    const dataDir = await temporaryFolder();
    const first = await startCluster(['--data-dir', dataDir]);
    await clientOf(first.line).set('k', 'v');
    first.command.signal('SIGTERM');
    await first.command.exited();
    for (const name of ['n1', 'n2']) await rm(join(dataDir, name), { recursive: true });
    const second = await startCli(['cluster', '--json', '--data-dir', dataDir]);
    open.push(() => {
      second.signal('SIGTERM');
      return second.exited();
    });
    await eventually('it says why nobody leads', () =>
      /n1, n2 lost log entries.*quorumlab recover/.test(second.stderr),
    );
  });

  test('--json prints one line once there is a leader; a killed node stays down; SIGTERM stops all and removes the directory', async () => {
    const base = await freeBlock(OFFSETS);
    const { command, line, temp } = await startCluster(['--ephemeral', '--base-port', String(base)]);
    const nodes = [1, 2, 3].map((id, i) => ({
      id,
      pid: line.nodes[i]?.pid,
      client: `127.0.0.1:${base + i}`,
      peer: `127.0.0.1:${base + 100 + i}`,
    }));
    expect([1, 2, 3]).toContain(line.leader);
    expect(line.nodes.every((node) => isAlive(node.pid))).toBe(true);
    expect(await readdir(temp)).toHaveLength(1);
    const client = clientOf(line);
    await client.set('k', 'before');

    process.kill(line.nodes[line.leader - 1].pid, 'SIGKILL');
    await eventually('the kill is reported', () =>
      command.stderr.includes(`n${line.leader} was killed by SIGKILL`),
    );
    await client.set('k', 'after');
    const status = await runHere(['status', '--json', '-e', line.nodes.map((node) => node.client).join(',')]);
    const parsed = JSON.parse(status.stdout) as { leader: number; nodes: { reachable: boolean }[] };
    expect(parsed.leader).not.toBe(line.leader);
    expect(parsed.nodes.filter((node) => node.reachable)).toHaveLength(2);

    command.signal('SIGTERM');
    expect(await command.exited()).toEqual({ code: 0, signal: null });
    expect(command.stdout).toBe(`${JSON.stringify({ nodes, leader: line.leader })}\n`);
    await gone(line);
    expect(await readdir(temp)).toEqual([]);
  });

  test('Ctrl-C while it starts ends it as ever, and nothing is left', async () => {
    const temp = await temporaryFolder();
    const args = ['cluster', '--ephemeral', '--base-port', String(await freeBlock(OFFSETS))];
    const command = await startCli(args, { env: { TMPDIR: temp } });
    await eventually('it has a folder', async () => (await readdir(temp))[0]);
    command.signal('SIGINT');
    expect(await command.exited()).toEqual({ code: 0, signal: null });
    expect(await readdir(temp)).toEqual([]);
  });

  test('SIGKILL of the command leaves no node behind, and the next one removes its folder', async () => {
    const base = await freeBlock(OFFSETS);
    const args = ['cluster', '--ephemeral', '--json', '--base-port', String(base), ...ONE];
    const { command, line, temp } = await startCluster(args.slice(1));
    command.signal('SIGKILL');
    await command.exited();
    await gone(line);
    const abandoned = await readdir(temp);
    expect(abandoned).toHaveLength(1);
    const next = await startCli(args, { env: { TMPDIR: temp } });
    await next.firstJson();
    next.signal('SIGTERM');
    await next.exited();
    expect(await readdir(temp)).toEqual([]);
  });

  test('without a terminal, it and its node outlive a hang-up; --restart restarts a killed node with its data', async () => {
    const base = await freeBlock(OFFSETS);
    const { command, line } = await startCluster([
      '--ephemeral',
      '--restart',
      '--base-port',
      String(base),
      ...ONE,
    ]);
    const [victim] = line.nodes;
    command.signal('SIGHUP');
    process.kill(victim.pid, 'SIGHUP');
    await clientOf(line).set('k', 'v');
    expect(isAlive(victim.pid)).toBe(true);

    process.kill(victim?.pid ?? 0, 'SIGKILL');
    await eventually('it is gone', () => !isAlive(victim?.pid ?? 0));
    const alone = createClient({ addresses: [victim?.client ?? ''], deadlineMs: 1_000 });
    open.push(() => alone.close());
    await eventually('it has the key again', async () => {
      const read = await alone.get('k', { consistency: 'stale' }).catch(() => null);
      return read?.value === 'v';
    });
  });

  test('--data-dir keeps the data, and is not shared by two commands', async () => {
    const folder = join(await temporaryFolder(), 'data');
    const args = ['--data-dir', folder, '--base-port', String(await freeBlock(OFFSETS)), ...ONE];
    const first = await startCluster(args);
    await clientOf(first.line).set('kept', 'yes');
    const rival = await cli([
      'cluster',
      '--data-dir',
      folder,
      '--json',
      '--base-port',
      String(await freeBlock(OFFSETS)),
    ]);
    expect(rival.code).toBe(2);
    expect(rival.stdout).toContain(`in use by the running process ${first.command.pid}`);
    first.command.signal('SIGINT');
    expect(await first.command.exited()).toEqual({ code: 0, signal: null });
    const second = await startCluster(args);
    expect((await clientOf(second.line).get('kept')).value).toBe('yes');
    const other = await runHere(['cluster', '--data-dir', folder, '--nodes', '5']);
    expect(other.code).toBe(2);
  });

  test('the panel opens what the command has made, and the command what the panel has', async () => {
    const folder = await temporaryFolder();
    const read = async (panel: PanelHost, line: string): Promise<string> => {
      const { lines } = await panel.call('console:execute', { line, confirmed: true });
      return lines.map(({ text }) => text).join('\n');
    };
    const first = await startCluster(['--data-dir', folder, ...ONE]);
    await clientOf(first.line).set('by', 'the command');
    first.command.signal('SIGINT');
    await first.command.exited();
    const panel = await createPanelHost({
      lessonsDir: 'lessons',
      ...{ host: 'browser', version: '0.0.0', runtime: 'test', ports: await freeFirstPort() },
      launcher: createChildProcessLauncher({ entryPath: await program('engine-node.js') }),
      dataDir: clusterDirIn(folder),
    });
    try {
      await panel.started;
      expect(await eventually('a leader answers', () => read(panel, 'get by'))).toBe('"the command"');
      expect(await read(panel, 'set by "the panel"')).toBe('OK');
    } finally {
      await panel.close();
    }
    const second = await startCluster(['--data-dir', folder]);
    expect((await clientOf(second.line).get('by')).value).toBe('the panel');
  });

  test('two that start at once both come up, on ports of their own', async () => {
    const both = await Promise.all([1, 2].map(() => startCluster(['--ephemeral', ...ONE])));
    const addresses = both.flatMap(({ line }) => line.nodes.map(({ client }) => client));
    expect(new Set(addresses).size).toBe(2);
  });

  test('a taken port is an error that names it', async () => {
    const base = await freeBlock(OFFSETS);
    const blocker = createServer().listen(base + 1, '127.0.0.1');
    open.push(() => new Promise((done) => blocker.close(done)));
    await eventually('the port is taken', () => blocker.listening);
    const refused = await cli(['cluster', '--ephemeral', '--base-port', String(base)]);
    expect(refused).toMatchObject({ code: 2, stdout: '' });
    expect(refused.stderr).toContain(`port ${base + 1} is in use`);
  });

  test('when every node is dead it ends and says so', async () => {
    const base = await freeBlock(OFFSETS);
    const { command, line, temp } = await startCluster(['--ephemeral', '--base-port', String(base), ...ONE]);
    for (const { pid } of line.nodes) process.kill(pid, 'SIGKILL');
    expect(await command.exited()).toEqual({ code: 3, signal: null });
    expect(await readdir(temp)).toEqual([]);
  });
});

test('without etcd it says how to get it', async () => {
  const { code, stderr } = await cli(['cluster', '--ephemeral', '--engine', 'etcd'], {
    env: { PATH: '/nowhere' },
  });
  expect(code).toBe(3);
  expect(stderr).toContain('etcd is not installed: install it (Debian and Ubuntu: apt install etcd-server');
});

describe('serve', () => {
  test('three of them with the same --peers are a cluster, and an empty folder of a member is noticed', async () => {
    const base = await freeBlock(OFFSETS);
    const folder = await temporaryFolder();
    const ids = [1, 2, 3];
    const member = (id: number) => `${id}=127.0.0.1:${base + 99 + id}/127.0.0.1:${base + id - 1}`;
    const peers = ids.map(member).join(',');
    const serve = (id: number, members = peers) => [
      ...['serve', '--json', '--id', String(id), '--peers', members],
      ...['--data-dir', join(folder, `n${id}`)],
    ];
    const commands = await Promise.all(ids.map((id) => startCli([...serve(id), '--new-cluster'])));
    open.push(async () => {
      for (const command of commands) command.signal('SIGKILL');
      await Promise.all(commands.map((command) => command.exited()));
    });
    for (const [i, command] of commands.entries()) {
      expect(await command.firstJson()).toEqual({
        id: i + 1,
        pid: command.pid,
        client: `127.0.0.1:${base + i}`,
        peer: `127.0.0.1:${base + 100 + i}`,
      });
    }
    const endpoints = ids.map((id) => `127.0.0.1:${base + id - 1}`).join(',');
    expect(await runHere(['set', 'k', 'v', '-e', endpoints, ...PATIENT])).toMatchObject({
      code: 0,
      stdout: 'OK\n',
    });
    expect(await runHere(['get', 'k', '-e', endpoints, ...PATIENT])).toMatchObject({
      code: 0,
      stdout: 'v\n',
    });
    for (const command of commands) command.signal('SIGTERM');
    for (const command of commands) expect(await command.exited()).toEqual({ code: 0, signal: null });

    const used = await runHere([...serve(1), '--new-cluster']);
    expect(used).toMatchObject({ code: 2, stdout: expect.stringContaining('Omit --new-cluster') });
    await writeFile(join(folder, 'n3', 'node.json'), '{"name":"mine"}');
    const foreign = await runHere([...serve(3), '--new-cluster']);
    expect(foreign).toMatchObject({ code: 2, stdout: expect.stringContaining('another application') });

    // An empty folder: nobody knows whether it is new or has lost its votes.
    const dataDir = join(folder, 'n3');
    const mark = join(dataDir, 'memory-lost');
    await rm(dataDir, { recursive: true });
    const alone = await runHere([...serve(3, member(3)), '--was-member']);
    expect(alone).toMatchObject({ code: 2, stdout: expect.stringContaining('list all current members') });
    expect(existsSync(dataDir)).toBe(false);
    const emptied = await startCli([...serve(3), '--was-member']);
    commands.push(emptied);
    await emptied.firstJson();
    // Without a vote, until it has heard the others.
    expect(existsSync(mark)).toBe(true);
    commands.push(...(await Promise.all([1, 2].map((id) => startCli(serve(id))))));
    await eventually('it has caught up', () => !existsSync(mark));
    expect(await runHere(['get', 'k', '-e', endpoints])).toMatchObject({ code: 0, stdout: 'v\n' });

    // Nor does it pass for a newcomer.
    const joined = await runHere([...serve(3).slice(0, -1), join(folder, 'empty'), '--join']);
    expect(joined).toMatchObject({ code: 2, stdout: expect.stringContaining('n3 is already a voter') });
  });

  test('one alone from a configuration file', async () => {
    const base = await freeBlock(OFFSETS);
    const folder = await temporaryFolder();
    const file = join(folder, 'n1.json');
    const config = {
      nodeId: 1,
      dataDir: join(folder, 'data'),
      client: { port: base },
      peer: { port: base + 100 },
    };
    await writeFile(file, JSON.stringify(config));
    const command = await startCli(['serve', '--new-cluster', '--config', file, '--json']);
    open.push(() => command.signal('SIGKILL'));
    await command.firstJson();
    expect(await runHere(['set', 'k', 'v', '-e', String(base), ...PATIENT])).toMatchObject({ code: 0 });
  });

  // macOS has one loopback address of IPv4, and containers often have none of IPv6.
  test.runIf(process.platform === 'linux')(
    'it listens on the loopback address that --peers gives it',
    async () => {
      const base = await freeBlock(OFFSETS);
      const [client, folder] = [`127.0.0.2:${base}`, await temporaryFolder()];
      const own = ['--id', '1', '--data-dir', folder, '--peers', `1=127.0.0.2:${base + 100}/${client}`];
      const command = await startCli(['serve', '--new-cluster', '--json', ...own]);
      open.push(() => command.signal('SIGKILL'));
      await command.firstJson();
      expect(await runHere(['set', 'k', 'v', '-e', client, ...PATIENT])).toMatchObject({ code: 0 });
    },
  );

  test.each([
    [['--id', '1', '--host', '0.0.0.0'], 'a non-loopback address requires'],
    [['--id', '1', '--host', '192.168.1.5'], 'requires a client password'],
    [['--id', '1', '--host', '0.0.0.0'], 'accept that with --allow-plaintext'],
    [[], 'the node ID is missing'],
    [['--id', '2', '--peers', '1=127.0.0.1:7101/127.0.0.1:7001'], 'must include this node'],
    [['--id', '1', '--peers', '1=nonsense'], 'id=host:peerPort/host:clientPort'],
    [['--config', '/nowhere.json'], 'no such file'],
  ])('serve %j is refused', async (args, words) => {
    const refused = await runHere(['serve', ...args]);
    expect(refused).toMatchObject({ code: 2, stdout: '' });
    expect(refused.stderr).toContain(words);
  });
});
