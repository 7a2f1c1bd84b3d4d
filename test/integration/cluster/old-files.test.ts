// Files that somebody has put back from another time or cluster fit by index and term. The nodes must notice all the same.
import { cp, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { freePort } from '../../support/free-ports.ts';
import { exploreCases } from './explore-only.ts';
import { DEADLINE_MS, eventually, TestCluster, type TestNode } from './harness.ts';
import { commandsOf, openShell } from './manual-commands.ts';
import { ask } from './raw-connection.ts';
import { startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';

const GET = { command: 'get', key: 'a' };
/** The keys that are written after the directories have been copied. */
const LATER_KEYS = { 'user:1': 'first', 'user:2': 'second' };
const SECRETS = { password: 'client password', peerSecret: 'secret between the nodes' };

let cluster: TestCluster;
let scratch: string;

beforeEach(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'quorumlab-old-files-'));
});

afterEach(async () => {
  await cluster.stop();
  await rm(scratch, { recursive: true, force: true });
});

async function startCluster(secrets = {}): Promise<void> {
  cluster = await TestCluster.start({ config: { requestTimeoutMs: 1000, ...secrets } });
}

const copyOf = (node: TestNode) => join(scratch, `n${node.id}`);

/** Kills, for a leader that is stopped would hand over and use up a term. */
async function killAll(): Promise<void> {
  await Promise.all(cluster.nodes.map((node) => node.kill()));
}

async function startAll(nodes: readonly TestNode[] = cluster.nodes): Promise<void> {
  await Promise.all(nodes.map((node) => node.start()));
}

/** Copies all folders when `a` is `old`; then it becomes `new`, and `last` takes a snapshot. Leaves the nodes dead. */
async function copyAndGoOn(last: TestNode, password?: string): Promise<void> {
  const client = cluster.client({ password });
  await client.set('a', 'old');
  await cluster.converged();
  await killAll();
  // A lock is a socket, which cannot be copied.
  const filter = (path: string) => !basename(path).startsWith('lock');
  for (const node of cluster.nodes) await cp(node.dataDir, copyOf(node), { recursive: true, filter });
  await startAll();
  for (let count = 0; count < 20; count++) await client.set('a', 'new');
  for (const [key, value] of Object.entries(LATER_KEYS)) await client.set(key, value);
  await cluster.converged();
  await last.act({ kind: 'snapshot' });
  await killAll();
}

/** As a rule it is reached at once. A node that came with a later term would bring about an election, and might win it. */
async function reachTerm(term: number): Promise<void> {
  await eventually(`term ${term}`, async () => {
    const leader = await cluster.leader();
    if ((leader.status?.raft.currentTerm ?? 0) >= term) return true;
    await leader.act({ kind: 'stepDown' }).catch(() => {});
    return false;
  });
}

/** Restores the other two nodes from old copies, and starts the third after they have acknowledged `writes` writes. */
async function divergeThirdNode(writes: number, secrets: Partial<typeof SECRETS> = {}) {
  await startCluster(secrets);
  const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode];
  await copyAndGoOn(third, secrets.password);
  const { currentTerm } = (await verifyLog(createNodeFileSystem(), third.dataDir)).hardState;
  for (const node of [first, second]) {
    await rm(node.dataDir, { recursive: true });
    await cp(copyOf(node), node.dataDir, { recursive: true });
  }
  await startAll([first, second]);
  await reachTerm(currentTerm);
  const client = cluster.client({ password: secrets.password });
  expect(await client.get('a')).toMatchObject({ value: 'old' });
  for (let count = 0; count < writes; count++) await client.set('b', count);
  await third.start();
  await eventually('the alarm', () => third.status?.alarms.includes('diverged'));
  return { third, client };
}

test.each([['was overtaken by them', 30], ...exploreCases(['is ahead of them', 0])])(
  '[L12] a node that %s stands apart from two old copies, and is mended by an empty folder',
  async (_, writes) => {
    const { third, client } = await divergeThirdNode(writes);
    expect(await ask(third, GET)).toMatchObject({ status: 'redirect', leader: null });
    expect((await runHere(['status', '-e', cluster.addresses.join()])).stdout).toContain(
      'move its data directory aside',
    );
    await client.set('c', 'the others go on');

    await third.stop();
    await rm(third.dataDir, { recursive: true });
    await third.start();
    await cluster.converged();
    expect(await ask(third, { ...GET, consistency: 'stale' })).toMatchObject({ value: 'old' });
  },
);

test('the alarm and status warn that a diverged node may hold the only copy of acknowledged writes', async () => {
  const { third } = await divergeThirdNode(30);
  const warning = 'may hold the only copy of acknowledged writes';
  const alarm = await eventually('the event of the alarm', () =>
    third.events.find(({ event }) => event.type === 'alarmRaised' && event.alarm === 'diverged'),
  );
  expect(alarm.event.message).toContain(warning);
  const { stdout } = await runHere(['status', '-e', cluster.addresses.join()]);
  expect(stdout).toContain(`${warning}: see "Diverged node" in docs/operations/backup-and-recovery.md`);
});

test.runIf(process.platform === 'linux')(
  'the commands of "Diverged node" keep the password, copy the missing keys and keep a newer value outside the prefix',
  async () => {
    const { third, client } = await divergeThirdNode(30, SECRETS);
    await client.set('a', 'newer');
    await third.stop();
    await rename(third.dataDir, join(scratch, 'n3-copy'));
    await third.start();
    await cluster.converged();
    for (const key of Object.keys(LATER_KEYS)) expect(await client.get(key)).toMatchObject({ found: false });

    const [peerPort, clientPort] = [await freePort(), await freePort()];
    const [recover, copy] = commandsOf('backup-and-recovery.md', 'Diverged node').map((command) =>
      command.trim().replace(':7199', `:${peerPort}`).replace(':7099', `:${clientPort}`),
    );
    const env = { QUORUMLAB_PASSWORD: SECRETS.password, QUORUMLAB_PEER_SECRET: SECRETS.peerSecret };
    const { run } = await openShell(scratch, { ...env, QUORUMLAB_ENDPOINTS: cluster.addresses.join() });
    // Without a terminal, recover cannot ask for a confirmation.
    const recovery = run(`${recover} --yes`);
    expect(recovery.status, recovery.stderr).toBe(0);
    const [, serve] = /^ +quorumlab (serve .*)$/m.exec(recovery.stdout);
    const separate = await startCli(serve.split(' '), { cwd: scratch, env });
    onTestFinished(async () => {
      separate.signal('SIGKILL');
      await separate.exited();
    });
    const deadline = `-d ${DEADLINE_MS}`;
    const get = `quorumlab get a -e 127.0.0.1:${clientPort} ${deadline}`;
    expect(run(get).stdout).toBe('new\n');
    expect(run(`unset QUORUMLAB_PASSWORD; ${get}`)).toMatchObject({
      stdout: '',
      stderr: expect.stringContaining('the nodes require a password'),
    });
    const dump = run('quorumlab wal dump n3-copy --json');
    expect(dump.status, dump.stderr).toBe(0);
    expect(dump.stdout).toContain('user:2');

    const copied = run(`${copy.replace(' | ', ` ${deadline} | `)} ${deadline}`);
    expect(copied.status, copied.stderr).toBe(0);
    for (const [key, value] of Object.entries(LATER_KEYS))
      expect(await client.get(key)).toMatchObject({ value });
    expect(await client.get('a')).toMatchObject({ value: 'newer' });
  },
);

test('no node starts on a snapshot of another cluster, and its log stays as it was', async () => {
  await startCluster();
  await cluster.client().set('a', 'own');
  await cluster.converged();
  const [node] = (await cluster.followers()) as [TestNode];
  await eventually('an origin', async () => (await ask(node, { command: 'status' })).origin);
  await node.stop();
  const name = await leaveForeignSnapshot(node.dataDir);
  await expect(node.start()).rejects.toThrow(`${name} is a snapshot of another cluster`);
  await rm(join(node.dataDir, name));
  await node.start();
  expect(node.events.filter(({ event }) => event.type === 'recovery' && event.rule !== 'W7')).toEqual([]);
  await cluster.converged();
  expect(await ask(node, { ...GET, consistency: 'stale' })).toMatchObject({ value: 'own' });
});

/** Returns its name. */
async function leaveForeignSnapshot(folder: string): Promise<string> {
  const other = await TestCluster.start({ nodes: 1 });
  try {
    const node = await other.leader();
    const client = other.client();
    for (let count = 0; count < 10; count++) await client.set('a', 'foreign');
    await eventually('an origin', async () => (await ask(node, { command: 'status' })).origin);
    await node.act({ kind: 'snapshot' });
    const name = (await readdir(node.dataDir)).find((each) => each.endsWith('.snap')) as string;
    await cp(join(node.dataDir, name), join(folder, name));
    return name;
  } finally {
    await other.stop();
  }
}
