// The sandbox node and its isolation from production nodes. The lessons' tests show the loss that each rule prevents.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createChildProcessLauncher } from '../../../engine/cluster/local/child-process-launcher.ts';
import { ExitCode } from '../../../engine/protocol/control/control.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { DEFAULT_RULES, SAFETY_RULES } from '../../../engine/protocol/control/stepping.ts';
import { readHandshake } from '../../../engine/protocol/peer/handshake.ts';
import { patchSources } from '../../../scripts/lib/sandbox-bundle.ts';
import { type OpenCluster, openCluster } from '../../../src/backend/cluster/open-cluster.ts';
import { Supervisor } from '../../../src/backend/cluster/supervisor.ts';
import { program } from './harness.ts';

const statuses = new Map<number, NodeStatus>();
let production: string;
let sandboxNode: string;
let cluster: OpenCluster;
let supervisor: Supervisor;

const raftOf = (nodeId: number) => statuses.get(nodeId)?.raft;

beforeAll(async () => {
  production = await program('engine-node.js');
  sandboxNode = join(dirname(production), 'sandbox-node.js');
  cluster = await openCluster({ dataDir: null, sandbox: true });
  const ignore = () => {};
  supervisor = new Supervisor({
    ...cluster,
    launcher: createChildProcessLauncher({ entryPath: production }),
    listener: {
      onStatus: (status) => void statuses.set(status.nodeId, status),
      onProcess: ignore,
      onEvents: ignore,
      onRemark: ignore,
      onDisruption: ignore,
      onCluster: ignore,
      onGone: ignore,
    },
  });
  await supervisor.startAll();
});

afterAll(async () => {
  await supervisor.stopAll();
  await cluster.folder.close();
});

function temporaryFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'quorumlab-sandbox-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function expectRefusal(entry: string, dataDir: string, message: string) {
  const peers = [{ id: 1, peer: '127.0.0.1:0', client: '127.0.0.1:0' }];
  const config = { clusterId: 'test', nodeId: 1, dataDir, client: { port: 0 }, peer: { port: 0 }, peers };
  const { status, stderr } = spawnSync(process.execPath, [entry, '--config', JSON.stringify(config)], {
    encoding: 'utf8',
    timeout: 60_000,
  });
  expect(stderr).toContain(message);
  expect(status).toBe(ExitCode.badConfiguration);
}

/** The text of a program and of all chunks that it imports. */
function codeOf(entry: string) {
  const files = new Set([entry]);
  const texts: string[] = [];
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    texts.push(text);
    for (const [, path = ''] of text.matchAll(/(?:from |import[ (])"(\.[^"]+\.js)"/g))
      files.add(resolve(dirname(file), path));
  }
  return texts.join('\n');
}

it('fails the build when a patch does not match exactly once', () => {
  const patch = (from: string) => () =>
    patchSources('engine', [{ purpose: 'test', file: 'raft/roles.ts', from, to: '' }]);
  expect(patch('no such text')).toThrow('"test" matches engine/raft/roles.ts 0 times');
  expect(patch('core.role')).toThrow('times instead of once');
});

it('has every switch in the sandbox node and none in a production program', () => {
  const [ours, theirs] = [codeOf(production), codeOf(sandboxNode)];
  expect(ours).toContain('function advanceCommit');
  for (const rule of Object.keys(DEFAULT_RULES)) {
    expect(theirs.includes(`isRuleOn("${rule}")`), rule).toBe(true);
  }
  expect(['isRuleOn', ...SAFETY_RULES].filter((name) => ours.includes(name))).toEqual([]);
  const folder = dirname(production);
  const withSwitches = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.js') && /function isRuleOn\b/.test(readFileSync(join(folder, name), 'utf8')),
  );
  expect(withSwitches).toEqual(['sandbox-node.js']);
});

it('runs a sandbox node only in a directory that the sandbox created', () => {
  const outside = temporaryFolder();
  expectRefusal(sandboxNode, join(outside, 'n1'), 'was not created by a sandbox');
  expect(readdirSync(outside)).toEqual([]);

  const foreign = cluster.folder.nodeDir(9);
  mkdirSync(foreign);
  writeFileSync(join(foreign, 'node.json'), '{}');
  expectRefusal(sandboxNode, foreign, 'was not created by a sandbox');
  expect(readdirSync(foreign)).toEqual(['node.json']);
});

it('does not run a production node in a sandbox, or in a copy of its data', () => {
  expectRefusal(production, cluster.folder.nodeDir(8), 'belongs to a sandbox');
  const copy = join(temporaryFolder(), 'n1');
  cpSync(cluster.folder.nodeDir(1), copy, {
    recursive: true,
    filter: (path) => !basename(path).startsWith('lock'),
  });
  expectRefusal(production, copy, 'belongs to a sandbox');
});

it('keeps unsynced entries through a kill and drops them in a power cut', async () => {
  const { stepper } = supervisor;
  const set = async (key: string) => {
    const lastIndex = raftOf(1)?.lastIndex ?? 0;
    const socket = connect(Number(cluster.ports[0]?.client), '127.0.0.1');
    const reply = once(socket, 'data');
    socket.write(`SET ${key} 1\r\n`);
    await expect.poll(() => raftOf(1)?.lastIndex).toBe(lastIndex + 1);
    await stepper.quiesce();
    await stepper.settle();
    expect(String(await reply)).toBe('+OK\r\n');
    socket.destroy();
  };
  expect(raftOf(1)).toMatchObject({ role: 'follower', currentTerm: 0 });
  await stepper.timeout(1);
  expect(stepper.held.map(({ type }) => type)).toEqual(['RequestVote', 'RequestVote']);
  await stepper.settle();
  expect(raftOf(1)).toMatchObject({ role: 'leader', currentTerm: 1, lastIndex: 0 });

  await set('synced');
  await supervisor.setRules({ ...DEFAULT_RULES, 'fsync-before-reply': false });
  await set('unsynced');
  await supervisor.kill(2);
  await supervisor.restart(2);
  expect(raftOf(2)).toMatchObject({ lastIndex: 2, commitIndex: 0 });
  await supervisor.powerCut(2);
  await supervisor.restart(2);
  expect(raftOf(2)).toMatchObject({ lastIndex: 1, currentTerm: 1, votedFor: 1 });

  await supervisor.setRules(DEFAULT_RULES);
  await set('later');
  await supervisor.powerCut(3);
  await supervisor.restart(3);
  expect(raftOf(3)?.lastIndex).toBe(3);
});

it('sends a handshake that a production node refuses', async () => {
  await supervisor.kill(3);
  const server = createServer().listen(cluster.ports[2]?.peer, '127.0.0.1');
  onTestFinished(() => void server.close());
  const [socket] = await once(server, 'connection');
  const [bytes] = await once(socket, 'data');
  socket.destroy();
  expect(bytes.includes(cluster.folder.clusterId)).toBe(true);
  expect(readHandshake(bytes)).toMatchObject({ status: 'refused', code: 'magic' });
});
