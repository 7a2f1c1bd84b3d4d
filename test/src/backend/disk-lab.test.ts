// The fault lab over real engine nodes: snapshots, power cuts, corrupt records, emptied folders, full disks.

import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ClusterView, NodeView } from '../../../engine/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../engine/analysis/model/leader.ts';
import { reduceBatch } from '../../../engine/analysis/reducer/reduce.ts';
import { createChildProcessLauncher } from '../../../engine/cluster/local/child-process-launcher.ts';
import { createPanelHost, type PanelHost } from '../../../src/backend/local-backend.ts';
import { program } from '../../integration/cluster/harness.ts';
import { freeFirstPort } from '../../support/free-ports.ts';
import { waitUntil } from '../../support/wait-until.ts';

const DEADLINE_MS = 40_000;

let root: string;
let host: PanelHost;
let view: ClusterView;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'quorumlab-disk-lab-'));
  host = await createPanelHost({
    lessonsDir: 'lessons',
    launcher: createChildProcessLauncher({ entryPath: await program('engine-node.js') }),
    dataDir: root,
    host: 'browser',
    version: '0.0.0',
    runtime: 'test',
    ports: await freeFirstPort(),
  });
  view = await host.call('cluster:view', undefined);
  host.onBatch((batch) => {
    view = reduceBatch(view, batch);
  });
  await host.started;
  await whole();
});

afterAll(async () => {
  await host.close();
  rmSync(root, { recursive: true, force: true });
});

function node(nodeId: number): NodeView {
  const found = view.nodes.find(({ process }) => process.nodeId === nodeId);
  if (found === undefined) throw new Error(`no n${nodeId}`);
  return found;
}

/** All run and follow one leader, and none of them lacks its vote. */
function whole(): Promise<void> {
  const settled = () =>
    leaderOf(view) !== null &&
    view.nodes.every(
      ({ process, status }) =>
        process.state === 'running' &&
        status !== null &&
        status.raft.leaderId !== 0 &&
        status.alarms.length === 0,
    );
  return waitUntil('three voters with one leader', settled, DEADLINE_MS);
}

function leaderId(): number {
  return leaderOf(view)?.process.nodeId ?? 0;
}

function aFollower(): number {
  return view.nodes.map(({ process }) => process.nodeId).find((id) => id !== leaderId()) ?? 0;
}

function said(nodeId: number, text: RegExp): boolean {
  return view.feed.some((item) => item.nodeId === nodeId && text.test(JSON.stringify(item)));
}

async function run(line: string): Promise<string> {
  const reply = await host.call('console:execute', { line });
  const text = reply.lines.map((part) => part.text).join('\n');
  if (!reply.ok) throw new Error(text);
  return text;
}

it('a snapshot on demand stands in the status', async () => {
  for (let turn = 0; turn < 30; turn += 1) await run(`set key:${turn} v${turn}`);
  const nodeId = leaderId();
  await host.call('node:snapshot', { nodeId });
  await waitUntil('the snapshot is listed', () => (node(nodeId).status?.disk.snapshots.length ?? 0) > 0);
  expect(said(nodeId, /snapshotTaken/)).toBe(true);
});

it('power cut of all three at once: every acknowledged key is there', async () => {
  expect(await run('power-cut all 8842')).toMatch(/Cut the power/);
  await waitUntil('all are dead', () => view.nodes.every(({ process }) => process.exit?.code === 75));
  await run('heal');
  await whole();
  expect(await run('get key:0')).toBe('"v0"');
  expect(await run('get key:29')).toBe('"v29"');
});

it('a corrupt record of a running follower shows at its next start, is fetched again, and is told until then', async () => {
  const nodeId = aFollower();
  // Behind any snapshot: a record that one covers would be missed by nobody.
  const before = node(nodeId).status?.raft.lastIndex ?? 0;
  for (let late = 0; late < 10; late++) await run(`set late:${late} v`);
  await waitUntil('the node has them', () => (node(nodeId).status?.raft.lastIndex ?? 0) >= before + 10);
  const reply = await run(`corrupt n${nodeId} ${before + 5}`);
  expect(reply).toMatch(/^Entry \d+ on n\d's disk is corrupt: bit [0-7] at offset \d+ of segment-\d+\.log/);
  expect(node(nodeId).process.state).toBe('running');
  await run(`restart n${nodeId}`);
  await waitUntil('recovery spoke', () => node(nodeId).recovery.length > 0);
  expect(node(nodeId).recovery[0]).toMatchObject({ rule: 'W8' });
  await whole();
  expect(said(nodeId, /alarmRaised.*refetching/)).toBe(true);
  expect(node(nodeId).recovery[0]?.message).toMatch(/corruption at offset \d+/);
  await expect(run(`corrupt n${nodeId} 4000000000`)).rejects.toThrow(/the log has no entry 4000000000/);
});

it('of two nodes that are wiped at once one keeps its data; the other has no vote until it has caught up', async () => {
  const followers = [1, 2, 3].filter((id) => id !== leaderId());
  const wipes = await Promise.allSettled(followers.map((id) => run(`wipe n${id}`)));
  expect(wipes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  const isWiped = (id: number) => !existsSync(node(id).process.dataDir);
  const [nodeId = 0, ...more] = followers.filter(isWiped);
  const other = followers.find((id) => id !== nodeId) ?? 0;
  expect(more).toEqual([]);
  await waitUntil('it is stopped', () => node(nodeId).process.state === 'stopped');
  expect(node(nodeId).process.exit?.reason).toMatch(/data directory was wiped/);
  await expect(run(`wipe n${other}`)).rejects.toThrow(/is recovering lost data/);
  expect(node(other).process.state).toBe('running');
  await expect(run(`corrupt n${nodeId}`)).rejects.toThrow(/has no log until it is restarted/);
  await run(`restart n${nodeId}`);
  await waitUntil('it says that it has no vote', () => said(nodeId, /data directory was wiped/));
  await whole();
  // The mark is removed after the alarm has ended, and nothing waits for that.
  const hasMark = () => readdirSync(node(nodeId).process.dataDir).includes('memory-lost');
  await waitUntil('its mark is gone', () => !hasMark());
  expect(await run('get key:29')).toBe('"v29"');
});

it('a full disk gives leadership away and clears by itself once healed', async () => {
  const before = leaderId();
  await run('fill leader');
  const writing = run('set during-full yes').catch(String);
  await waitUntil('alarm', () => node(before).status?.alarms.includes('noSpace') ?? false, DEADLINE_MS);
  await waitUntil('another leads', () => ![0, before].includes(leaderId()), DEADLINE_MS);
  await writing;
  expect(await run('set after-full yes')).toBe('OK');
  await run('heal');
  await whole();
  expect(said(before, /alarmCleared/)).toBe(true);
});

it.each(['power-cut leader', 'fault leader sync-fails'])(
  'after %s the death comes before the election that it causes',
  async (line) => {
    await run('heal');
    await whole();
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
  },
);
