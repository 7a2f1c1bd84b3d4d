// The parts of the backend that need processes, directories or ports. The tests share one cluster, in this order.
// test/src/backend covers the rest on the memory host.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { membersOf } from '../../../src/analysis/model/membership.ts';
import { createPanelHost } from '../../../src/backend/local-backend.ts';
import { createSwitchableHost } from '../../../src/backend/switchable-backend.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { chooseNodePorts, HOST, type NodePorts } from '../../../src/cluster/local/node-ports.ts';
import { killLeaderRefusal } from '../../../src/shared/failover-experiment.ts';
import { allUp, host, leaderId, node, nodeIds, run, view, watch } from '../../src/backend/watch-backend.ts';
import { freeFirstPort } from '../../support/free-ports.ts';
import { eventually, waitUntil } from '../../support/wait-until.ts';
import { program } from './harness.ts';

const root = mkdtempSync(join(tmpdir(), 'quorumlab-backend-'));
const firstPort = await freeFirstPort();

async function open(): Promise<void> {
  await watch(
    await createPanelHost({
      lessonsDir: 'lessons',
      launcher: createChildProcessLauncher({ entryPath: await program('engine-node.js') }),
      dataDir: root,
      host: 'browser',
      version: '0.0.0',
      runtime: 'test',
      ports: firstPort,
    }),
  );
}

const addresses = () => view.nodes.map(({ process }) => `${process.clientAddress} ${process.peerAddress}`);

beforeAll(open);

beforeEach(allUp);

afterAll(async () => {
  await host.close();
  rmSync(root, { recursive: true, force: true });
});

it.each(['power-cut leader', 'fault leader sync-fails'])(
  'after %s the death comes before the election that it causes',
  async (line) => {
    const nodeId = leaderOf(view)?.process.nodeId ?? 0;
    await run(line);
    const written = host.call('console:execute', { line: 'set struck 1' });
    const isReplaced = () => node(nodeId).process.state === 'crashed' && leaderOf(view) !== null;
    await waitUntil('another leads', isReplaced);
    await written;
    const noticed = view.feed.findLast(
      (item) =>
        item.source === 'node' && item.event.type === 'peerDisconnected' && item.event.peer === nodeId,
    );
    const diedAt = node(nodeId).process.exit?.at ?? Number.NaN;
    // The clocks of two processes agree only so far.
    expect(diedAt).toBeLessThan((noticed?.at ?? 0) + 5);
    // The tape puts a death behind all that its node has said.
    expect(node(nodeId).lastWords?.at).toBeLessThanOrEqual(diedAt);
    await run('heal');
  },
);

it('flips a bit in a log file, which the node detects at its next start', async () => {
  const nodeId = (leaderId() % 3) + 1;
  for (const key of ['a', 'b', 'c']) await run(`set ${key} v`);
  await waitUntil('the node has the entries', () => (node(nodeId).status?.disk.syncedIndex ?? 0) > 3);
  expect(await run(`corrupt n${nodeId} 1`)).toMatch(/^Entry 1 on n\d's disk is corrupt/);
  await run(`restart n${nodeId}`);
  await waitUntil('it is detected', () => node(nodeId).recovery.some(({ rule }) => rule === 'W8'));
  await waitUntil('it is repaired', () => node(nodeId).status?.alarms.length === 0);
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
    await waitUntil('it leads', itLeads);
  };
  await waitUntil('it is shown', () => view.nodes[3]?.process.state === 'running');
  await run('member promote n4');
  await letItLead();
  expect(await run('status')).toMatch(/^n4 is the leader in term \d+; 4 of 4 nodes are running/);
  expect(killLeaderRefusal(view)).toContain('n4');
  await expect(run('kill leader')).rejects.toThrow('n4 is not managed by this app.');
  await expect(run('pace 5')).rejects.toThrow('not managed by this app');
  await run('partition n4');
  await waitUntil('another one leads', () => leaderOf(view) !== null && !itLeads());
  await run('heal');
  await letItLead();
  for (const line of ['wipe n1', 'restart n1']) await run(line);
  const hasVote = () => view.nodes[0]?.status?.alarms.length === 0;
  await waitUntil('a node without memory has heard it too', hasVote);
  await letItLead();
  await kill();
  await waitUntil('it is missed', () => view.nodes[3]?.process.state === 'unreachable');
  expect(await run('set k v')).toBe('OK');
  expect(await run('member remove n4')).toMatch(
    /^n4 was removed; stop its process on the machine where it runs/,
  );
  await waitUntil('it is gone', () => nodeIds().length === 3);
});

it('does not add a node that cannot start', async () => {
  writeFileSync(join(root, 'n5'), 'a file in place of the directory');
  await expect(run('member add')).rejects.toThrow(/n5 exited during startup/);
  await waitUntil('it is gone', () => nodeIds().length === 3);
  expect(membersOf(view).learners).toEqual([]);
});

it('sets the directory of a removed node aside, and keeps ports across launches unless they are taken', async () => {
  await run('set before yes');
  const added = Number(/n(\d+) has caught up/.exec(await run('member add'))?.[1]);
  await waitUntil(
    'the change has ended',
    () => view.changes.length === 0 && membersOf(view).voters.length === 4,
  );
  await run('member remove n2');
  await waitUntil('n2 is gone', () => !nodeIds().includes(2));
  expect(existsSync(join(root, 'n2'))).toBe(false);
  expect(readdirSync(join(root, 'removed'))).toEqual([expect.stringMatching('^n2-')]);

  const before = addresses();
  await host.close();
  const squatter = createServer().listen(Number(before[2]?.split(':').at(-1)), HOST);
  onTestFinished(() => void squatter.close());
  await once(squatter, 'listening');
  await open();
  await allUp();
  expect(nodeIds()).toEqual([1, 3, added]);
  expect(addresses().map((address, at) => address === before[at])).toEqual([true, true, false]);
  await waitUntil('the cluster has the new ports', () =>
    view.feed.some(
      (item) => item.source === 'userAction' && item.text.includes(`Updated the ports of n${added}`),
    ),
  );
  expect(await run('get before')).toBe('"yes"');

  await run('reset');
  await allUp();
  expect(readdirSync(root).filter((name) => /^(n\d|removed)$/.test(name))).toEqual(['n1', 'n2', 'n3']);
});

it('the number of a member that was added from elsewhere is not given to another node', async () => {
  const client = createClient({ addresses: view.nodes.map(({ process }) => process.clientAddress) });
  await client.members
    .add({ id: 4, client: '127.0.0.1:1', peer: '127.0.0.1:2' })
    .finally(() => client.close());
  await waitUntil('the view lists the learner', () => membersOf(view).learners.includes(4));
  await expect(run('member add n4')).rejects.toThrow(/does not manage\. Add n5/);
  await run('member add');
  await waitUntil('it is shown', () => nodeIds().length === 5);
  expect(view.nodes.map(({ process }) => process.state).slice(3)).toEqual(['unreachable', 'running']);
  await run('reset');
  await waitUntil('only the founders are left', () => nodeIds().join() === '1,2,3');
});

it('a reset of a temporary cluster returns to the own one, and closing deletes a temporary cluster', async () => {
  const window = createSwitchableHost({ own: host, attach: () => Promise.reject(new Error('unused')) });
  const start = async () => {
    await window.call('lesson:start', { text: 'title: x\nnodes: 1\nsteps: [{ say: One node. }]' });
    expect(window.info.isStandIn).toBe(true);
    return window.info.dataDir;
  };
  const first = await start();
  await window.call('console:execute', { line: 'reset', confirmed: true });
  expect(window.info.dataDir).toBe(root);
  await eventually('its directory is deleted', async () => !existsSync(first));
  const second = await start();
  await window.close();
  expect(existsSync(second)).toBe(false);
});
