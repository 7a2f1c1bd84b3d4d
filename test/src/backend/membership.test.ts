// Members that come and go through the panel's host, over real engine nodes: what the console says, what the view
// shows, what the folder remembers. No window and no Electron.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import type { ClusterView, MemberStage } from '../../../engine/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../engine/analysis/model/leader.ts';
import { membersOf } from '../../../engine/analysis/model/membership.ts';
import { reduceBatch } from '../../../engine/analysis/reducer/reduce.ts';
import { createClient } from '../../../engine/client/client.ts';
import { createChildProcessLauncher } from '../../../engine/cluster/local/child-process-launcher.ts';
import { openClusterFolder } from '../../../engine/cluster/local/cluster-folder.ts';
import { chooseNodePorts, HOST, type NodePorts } from '../../../engine/cluster/local/node-ports.ts';
import { createPanelHost, type PanelHost } from '../../../src/backend/local-backend.ts';
import { nextFailoverStep } from '../../../src/shared/failover-experiment.ts';
import { program } from '../../integration/cluster/harness.ts';
import { freeFirstPort } from '../../support/free-ports.ts';
import { waitUntil } from '../../support/wait-until.ts';

const DEADLINE_MS = 30_000;

let root: string;
let host: PanelHost;
let view: ClusterView;
const firstPort = await freeFirstPort();
/** Stages that any picture has shown, as `4 catchingUp`. */
let stages: string[];

async function open(): Promise<void> {
  host = await createPanelHost({
    lessonsDir: 'lessons',
    launcher: createChildProcessLauncher({ entryPath: await program('engine-node.js') }),
    dataDir: root,
    host: 'browser',
    version: '0.0.0',
    runtime: 'test',
    ports: firstPort,
  });
  stages = [];
  view = await host.call('cluster:view', undefined);
  host.onBatch((batch) => {
    for (const item of batch.items) {
      if (item.type === 'memberChange') stages.push(`${item.change.nodeId} ${item.change.stage}`);
    }
    view = reduceBatch(view, batch);
  });
  await host.started;
}

function allUp(): Promise<void> {
  const settled = () =>
    leaderOf(view) !== null &&
    view.nodes.every(({ process, status }) => process.state === 'running' && status?.raft.leaderId);
  return waitUntil('all nodes run and one leads', settled, DEADLINE_MS);
}

function leaderId(): number {
  const leader = leaderOf(view);
  if (leader === null) throw new Error('nobody leads');
  return leader.process.nodeId;
}

const nodeIds = () => view.nodes.map(({ process }) => process.nodeId);
const addresses = () => view.nodes.map(({ process }) => `${process.clientAddress} ${process.peerAddress}`);

async function run(line: string): Promise<string> {
  const reply = await host.call('console:execute', { line });
  const text = reply.lines.map((part) => part.text).join('\n');
  if (!reply.ok) throw new Error(text);
  return text;
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'quorumlab-members-'));
  await open();
  await allUp();
});

afterEach(async () => {
  await host.close();
  rmSync(root, { recursive: true, force: true });
});

it('a fourth and a fifth node become voters, two of five may die, the leader can go, and all that is remembered', async () => {
  await run('set before yes');
  expect(await run('member add')).toMatch(
    /n4 has caught up and is now a voter[\s\S]*quorum is 3 of 4 votes, 4 up/,
  );
  const expected: MemberStage[] = ['starting', 'joining', 'catchingUp', 'promoting', 'done'];
  expect(stages.filter((stage, position) => stage !== stages[position - 1])).toEqual(
    expected.map((stage) => `4 ${stage}`),
  );
  await expect(host.call('member:add', { nodeId: 4 })).rejects.toThrow(/n4 is already a voting member/);
  await expect(host.call('member:add', {})).resolves.toEqual({ nodeId: 5 });
  await waitUntil('five vote', () => membersOf(view).voters.length === 5, DEADLINE_MS);
  await waitUntil('nothing is under way', () => view.changes.length === 0, DEADLINE_MS);

  const doomed = nodeIds()
    .filter((id) => id !== leaderId())
    .slice(0, 2);
  for (const id of doomed) await run(`kill n${id}`);
  expect(await run('set two-of-five-dead yes')).toBe('OK');
  await run('heal');
  await allUp();

  const old = leaderId();
  expect(await run('member remove leader')).toContain(`n${old} was removed`);
  await waitUntil('it is gone', () => !nodeIds().includes(old), DEADLINE_MS);
  await waitUntil('another one leads', () => leaderOf(view) !== null, DEADLINE_MS);
  expect(stages).toContain(`${old} handingOver`);
  expect(existsSync(join(root, `n${old}`))).toBe(false);
  expect(readdirSync(join(root, 'removed'))).toEqual([expect.stringMatching(`^n${old}-`)]);
  expect(await run('get before')).toBe('"yes"');

  const [members, places] = [nodeIds(), addresses()];
  await host.close();
  await open();
  await allUp();
  expect(nodeIds()).toEqual(members);
  expect(addresses()).toEqual(places);
  expect([...membersOf(view).voters].sort()).toEqual(members);
  expect(await run('get two-of-five-dead')).toBe('"yes"');

  // Others have two of its ports now: the cluster is told where it is instead.
  await host.close();
  const squatters = members
    .filter((id) => id >= 4)
    .map((id) => {
      const place = places.at(members.indexOf(id))?.split(':').at(-1) ?? '';
      return createServer().listen(Number(place), '127.0.0.1');
    });
  await Promise.all(squatters.map((server) => once(server, 'listening')));
  await open();
  await allUp();
  expect(addresses()).not.toEqual(places);
  const told = () =>
    view.feed.filter((item) => item.source === 'userAction' && /Updated the ports of n\d/.test(item.text));
  const movedCount = members.filter((id) => id >= 4).length;
  await waitUntil('the cluster knows where they are', () => told().length === movedCount, DEADLINE_MS);
  for (const server of squatters) server.close();
  expect(await run('get before')).toBe('"yes"');

  await run('reset');
  await allUp();
  expect(nodeIds()).toEqual([1, 2, 3]);
  expect(await run('member list')).toContain('2 of 3 votes, 3 up');
  expect(readdirSync(root).filter((name) => /^(n\d|removed)$/.test(name))).toEqual(['n1', 'n2', 'n3']);
});

it('a wipe is refused beside a node whose damage has not shown yet', async () => {
  const [damaged = 0, other = 0] = nodeIds().filter((id) => id !== leaderId());
  for (const key of ['a', 'b', 'c']) await run(`set ${key} v`);
  await run(`corrupt n${damaged} 1`);
  await expect(run(`wipe n${other}`)).rejects.toThrow(/would be permanently unavailable/);
  await run(`restart n${damaged}`);
  await run('set d v');
  const isWhole = () => view.nodes.every(({ status }) => status?.alarms.length === 0);
  await waitUntil('it has caught up', isWhole, DEADLINE_MS);
});

it('what would lose the majority is refused in words, and nothing has changed', async () => {
  const [doomed = 0, other = 0] = nodeIds().filter((id) => id !== leaderId());
  await run(`kill n${doomed}`);
  const isDead = () => view.nodes.some(({ process }) => process.nodeId === doomed && process.pid === 0);
  await waitUntil('it is dead', isDead, DEADLINE_MS);
  await expect(run(`member remove n${other}`)).rejects.toThrow(
    /cannot be removed now.*need 2 of \d for a quorum, but only n\d is up/,
  );
  expect(await run(`member remove n${doomed} --delete`)).toContain(`n${doomed} was removed`);
  expect(await run('member list')).toContain('2 of 2 votes, 2 up');
  await expect(run(`member add n${doomed}`)).rejects.toThrow(/ID cannot be reused.*Add n4 instead/);
  await expect(run(`wipe n${other}`)).rejects.toThrow(/would be permanently unavailable/);
  await expect(run('member remove n9')).rejects.toThrow(/There is no n9/);
  expect(existsSync(join(root, 'removed'))).toBe(false);
  expect(await run('set k v')).toBe('OK');
});

it('a node that cannot start is not added, and leaves nothing behind', async () => {
  // A file where the folder must be.
  writeFileSync(join(root, 'n4'), 'in the way');
  await expect(host.call('member:add', {})).rejects.toThrow(/n4 exited during startup/);
  await waitUntil('it is gone', () => nodeIds().length === 3, DEADLINE_MS);
  expect(membersOf(view).learners).toEqual([]);
});

it('a node that was never taken in becomes no voter of a founder that had a snapshot and was wiped', async () => {
  await run('set a v');
  await run('snapshot n3');
  await run('restart n3');
  await allUp();
  await host.close();
  // What an addition leaves behind whose outcome is unknown.
  const folder = await openClusterFolder({ path: root, wayOut: '' });
  const [ports] = (await chooseNodePorts([4], { firstPort })).ports;
  folder.recordNode({ ...(ports as NodePorts), joined: true, told: false, present: true });
  await folder.close();
  await open();
  const n3 = () => view.nodes[2]?.status?.raft;
  const hasVote = () => waitUntil('n3 follows', () => !!n3()?.leaderId && !n3()?.refetching, DEADLINE_MS);
  await hasVote();
  await run('wipe n3');
  await run('restart n3');
  await waitUntil('n3 has spoken', () => n3() !== undefined, DEADLINE_MS);
  expect(n3()?.configuration.voters).toEqual([1, 2, 3]);
  await hasVote();
  await run('restart n3');
  await hasVote();
  expect(n3()?.configuration.voters).toEqual([1, 2, 3]);
  // Nor does it stand in the way of a wipe when it is empty itself.
  const isWhole = ({ process, status }: (typeof view.nodes)[number]) =>
    status?.alarms.includes('refetching') === false && !existsSync(join(process.dataDir, 'memory-lost'));
  await waitUntil('the mark of n3 is gone', () => view.nodes.slice(0, 3).every(isWhole), DEADLINE_MS);
  await run('wipe n4');
  await run('wipe n1');
});

it('the number of a member that was added from elsewhere is not given to another node', async () => {
  const client = createClient({ addresses: view.nodes.map(({ process }) => process.clientAddress) });
  await client.members
    .add({ id: 4, client: '127.0.0.1:1', peer: '127.0.0.1:2' })
    .finally(() => client.close());
  await waitUntil('it is told', () => membersOf(view).learners.includes(4), DEADLINE_MS);
  await expect(run('member add n4')).rejects.toThrow(/does not manage\. Add n5/);
  await host.call('member:add', {});
  await waitUntil('it is shown', () => nodeIds().length === 5, DEADLINE_MS);
  expect(view.nodes.map(({ process }) => process.state).slice(3)).toEqual(['unreachable', 'running']);
  await run('reset');
  await waitUntil('only the founders are left', () => nodeIds().join() === '1,2,3', DEADLINE_MS);
});

/** Starts n4 as a person would, in a terminal. Resolves to what kills it. */
async function startByHand(ports: NodePorts): Promise<() => Promise<unknown>> {
  const own = view.nodes
    .slice(0, 3)
    .map(({ process: at }) => `${at.nodeId}=${at.peerAddress}/${at.clientAddress}`);
  const peers = [...own, `4=${HOST}:${ports.peer}/${HOST}:${ports.client}`].join();
  const options = [
    '--id=4',
    `--cluster-id=${view.clusterId}`,
    `--peers=${peers}`,
    `--data-dir=${root}/by-hand`,
  ];
  const child = spawn(process.execPath, [await program('cli.js'), 'serve', '--join', ...options]);
  const ended = once(child, 'exit');
  const kill = () => (child.kill('SIGKILL') ? ended : Promise.resolve());
  onTestFinished(async () => void (await kill()));
  await once(child.stdout, 'data');
  return kill;
}

it('a member that was started by hand is in the picture: it leads, is cut off, dies and is removed', async () => {
  const [ports] = (await chooseNodePorts([4], { firstPort })).ports;
  if (ports === undefined) throw new Error('no ports');
  const kill = await startByHand(ports);
  const client = createClient({ addresses: view.nodes.map(({ process }) => process.clientAddress) });
  await client.members
    .add({ id: 4, client: `${HOST}:${ports.client}`, peer: `${HOST}:${ports.peer}` })
    .finally(() => client.close());
  const itLeads = () => leaderOf(view)?.process.nodeId === 4;
  const letItLead = async () => {
    await allUp();
    if (!itLeads()) await run('step-down leader n4');
    await waitUntil('it leads', itLeads, DEADLINE_MS);
  };
  await waitUntil('it is shown', () => view.nodes[3]?.process.state === 'running', DEADLINE_MS);
  await run('member promote n4');
  await letItLead();
  expect(await run('status')).toMatch(/^n4 is the leader in term \d+; 4 of 4 nodes are running/);
  expect(nextFailoverStep(view)).toEqual({ kind: 'elsewhere', nodeId: 4 });
  await expect(run('kill leader')).rejects.toThrow('n4 is not managed by this app.');
  await expect(run('pace 5')).rejects.toThrow('its speed cannot be changed');
  await run('partition n4');
  await waitUntil('another one leads', () => leaderOf(view) !== null && !itLeads(), DEADLINE_MS);
  await run('heal');
  await letItLead();
  for (const line of ['wipe n1', 'restart n1']) await run(line);
  const hasVote = () => view.nodes[0]?.status?.alarms.length === 0;
  await waitUntil('a node without memory has heard it too', hasVote, DEADLINE_MS);
  await letItLead();
  await kill();
  await waitUntil('it is missed', () => view.nodes[3]?.process.state === 'unreachable', DEADLINE_MS);
  expect(await run('set k v')).toBe('OK');
  expect(await run('member remove n4')).toMatch(
    /^n4 was removed; stop its process on the machine where it runs/,
  );
  await waitUntil('it is gone', () => nodeIds().length === 3, DEADLINE_MS);
});
