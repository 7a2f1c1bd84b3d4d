// The health endpoints, the metrics and the watch of the data directory, on nodes in this process.
import { readFileSync } from 'node:fs';
import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { OpenFilesWatch } from '../../../engine/node/disk/open-files-watch.ts';
import { createPages } from '../../../engine/node/server/health.ts';
import { ExitCode } from '../../../engine/protocol/control/control.ts';
import { namedDiskFault } from '../../../engine/protocol/control/faults.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { ClientCounters } from '../../../engine/server/requests/client-counters.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type InProcessCluster, startCluster } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

let cluster: InProcessCluster | null = null;

afterEach(async () => {
  await cluster?.close();
  cluster = null;
});

async function startLeader() {
  cluster = await startCluster(1);
  const leader = await cluster.elected();
  await waitUntil('the no-op entry is applied', () => leader.node.status().raft.lastApplied > 0);
  const pagesWith = (changes: Partial<NodeStatus>) =>
    createPages(leader.node.config, {
      status: () => ({ ...leader.node.status(), ...changes }),
      counters: () => new ClientCounters(),
      raft: { hasBacklog: false, isRemoved: false, lacksWritableQuorum: false },
    });
  return { ...leader, pagesWith };
}

const SNAPSHOTS = {
  failedTotal: 2,
  sentTotal: 3,
  receivedTotal: 4,
  transfersFailedTotal: 5,
  isReceiving: true,
};

test('/readyz fails while the node has no vote or is receiving a snapshot', async () => {
  const { node, pagesWith } = await startLeader();
  const failed = (changes: Partial<NodeStatus>) =>
    pagesWith(changes)
      .ready()
      .flatMap(({ name, passed }) => (passed ? [] : [name]));
  expect(failed({})).toEqual([]);
  expect(failed({ raft: { ...node.status().raft, refetching: { from: 1, to: 0 } } })).toEqual(['vote']);
  expect(failed({ raft: { ...node.status().raft, commitIndex: 0 } })).toEqual(['quorum']);
  expect(failed({ alarms: ['diverged'] })).toEqual(['vote']);
  expect(failed({ members: [{ id: 1, role: 'learner', client: '', peer: '' }] })).toEqual(['vote']);
  expect(failed({ members: [] })).toEqual(['vote']);
  expect(failed({ snapshots: SNAPSHOTS })).toEqual(['snapshot']);
});

test('/readyz fails on a leader whose only running follower has a full disk', async () => {
  cluster = await startCluster(3);
  const leader = await cluster.elected();
  const [full, stopped] = cluster.nodes.filter((node) => node !== leader);
  const readiness = async () => (await fetch(`http://${leader.node.clientAddress}/readyz`)).text();
  await expect.poll(readiness).toBe('ok\n');
  full.node.setFaults({ disk: [{ ...namedDiskFault('disk-full'), id: 'full' }], links: [] });
  const client = new JsonClient(leader.node.clientAddress);
  await client.ask({ command: 'set', key: 'a', value: '1' });
  client.close();
  await stopped.node.stop('the test stops it');
  await expect.poll(readiness).toContain('[-]quorum failed: fewer than a majority');
});

test('/readyz gives the error of a failed snapshot transfer, without an alarm, until one succeeds', async () => {
  cluster = await startCluster(3, { snapshotTrailingBytes: 0 });
  const leader = await cluster.elected();
  const follower = cluster.nodes.find((each) => each !== leader);
  await follower.node.stop('to fall behind');
  // Either of the other nodes can be the leader on a busy machine, so both compact their logs.
  const others = cluster.nodes.filter((each) => each !== follower).map((each) => each.node);
  for (const other of others) {
    await waitUntil('an entry is applied', () => other.status().raft.lastApplied > 0);
    // A leader keeps the entries that an active follower lacks.
    const isActive = ({ id, recentActive }) => id === follower.id && recentActive;
    await waitUntil('the follower is inactive', () => !other.status().raft.progress.some(isActive));
    await other.act({ kind: 'snapshot' });
    expect(other.status().raft.firstIndex).toBeGreaterThan(1);
  }
  await rm(follower.node.config.dataDir, { recursive: true });
  // The cut links delay the transfer until the disk fault is set.
  const links = [{ id: 'cut', peer: follower.id, direction: 'both', effect: { kind: 'cut' } }];
  for (const other of others) other.setFaults({ disk: [], links });
  const { node } = await cluster.restart(follower.id);
  node.setFaults({
    disk: [{ ...namedDiskFault('disk-full'), id: 'full', pathContains: '.part' }],
    links: [],
  });
  for (const other of others) other.setFaults({ disk: [], links: [] });
  const readiness = async () => (await fetch(`http://${node.clientAddress}/readyz`)).text();
  await expect
    .poll(readiness)
    .toContain('[-]snapshot failed: the node is receiving a snapshot; the last error was: write: ENOSPC');
  expect(node.status().alarms).not.toContain('noSpace');
  node.setFaults({ disk: [], links: [] });
  await expect.poll(readiness).toBe('ok\n');
  expect(node.status().snapshots).not.toHaveProperty('receiveError');
});

test('/metrics reports each alarm, the snapshot totals and entries of every kind', async () => {
  const { node, pagesWith } = await startLeader();
  const { body } = await pagesWith({ alarms: ['noSpace'], snapshots: SNAPSHOTS }).metrics();
  expect(body.split('\n')).toEqual(
    expect.arrayContaining([
      'quorumlab_server_alarm{alarm="noSpace",node_id="1"} 1',
      'quorumlab_server_alarm{alarm="storeFull",node_id="1"} 0',
      'quorumlab_snapshots_failed_total{node_id="1"} 2',
      'quorumlab_snapshots_sent_total{node_id="1"} 3',
      'quorumlab_snapshots_received_total{node_id="1"} 4',
      'quorumlab_snapshot_transfers_failed_total{node_id="1"} 5',
    ]),
  );
  const served = await (await fetch(`http://${node.clientAddress}/metrics`)).text();
  const { lastApplied } = node.status().raft;
  expect(served).toContain(`quorumlab_server_proposals_committed_total{node_id="1"} ${lastApplied}\n`);
});

test('[W16] a node stops serving when its data directory is deleted', async () => {
  const { node, fatal, events } = await startLeader();
  // A deletion during the preparation of the next segment would be reported as a disk error.
  const note = join(node.config.dataDir, 'newest-segments');
  await waitUntil('the next segment is ready', () =>
    readFileSync(note, 'utf8').includes('segment-000000000002'),
  );
  const client = new JsonClient(node.clientAddress);
  expect(await client.ask({ command: 'set', key: 'a', value: '1' })).toMatchObject({ status: 'ok' });
  await rm(node.config.dataDir, { recursive: true });
  await waitUntil('the node fails', () => fatal.length > 0);
  expect(fatal).toEqual([ExitCode.dataLost]);
  expect(events.at(-1)?.event).toMatchObject({ type: 'diskFailed', code: 'ENOENT', rule: 'W16' });
  await expect(fetch(`http://${node.clientAddress}/readyz`)).rejects.toThrow();
  client.close();
});

test('[W16] the watch finds a moved or replaced file, and ignores files that the log removes', async () => {
  const root = await mkdtemp(join(tmpdir(), 'quorumlab-watch-'));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  const [directory, moved] = [join(root, 'n1'), join(root, 'moved')];
  const watch = new OpenFilesWatch();
  const fs = createNodeFileSystem({ watch });
  await fs.mkdir(directory);
  const create = (name: string) => fs.open(join(directory, name), 'create', { durableWrites: true });
  const [removed, open] = [await create('1.log'), await create('2.log')];
  await fs.unlink(removed.path);
  expect(await watch.findLost()).toBeNull();
  await rename(directory, moved);
  expect(await watch.findLost()).toEqual({ path: open.path, how: 'missing' });
  await cp(moved, directory, { recursive: true });
  expect(await watch.findLost()).toEqual({ path: open.path, how: 'replaced' });
  await Promise.all([removed.close(), open.close()]);
  expect(await watch.findLost()).toBeNull();
});
