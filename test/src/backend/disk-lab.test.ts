// Disk faults on the memory host: snapshots, power cuts, corrupt records, wiped directories and full disks.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { persistentMemoryCluster } from './memory-launches.ts';
import { allUp, host, leaderId, node, nodeIds, run, view, watch } from './watch-backend.ts';

const { launch, folder } = persistentMemoryCluster();

beforeAll(async () => {
  await watch(await launch());
  await whole();
});

afterAll(() => host.close());

/** Waits until all nodes follow one leader and have no alarm. */
async function whole(): Promise<void> {
  await allUp();
  await waitUntil('no node has an alarm', () =>
    view.nodes.every(({ status }) => status?.alarms.length === 0),
  );
  await allUp();
}

const aFollower = (): number => nodeIds().find((id) => id !== leaderId()) ?? 0;

function said(nodeId: number, text: RegExp): boolean {
  return view.feed.some((item) => item.nodeId === nodeId && text.test(JSON.stringify(item)));
}

it('a snapshot on demand stands in the status', async () => {
  for (let turn = 0; turn < 30; turn += 1) await run(`set key:${turn} v${turn}`);
  const nodeId = leaderId();
  await run(`snapshot n${nodeId}`);
  await waitUntil('the snapshot is listed', () => (node(nodeId).status?.disk.snapshots.length ?? 0) > 0);
  await expect.poll(() => said(nodeId, /snapshotTaken/)).toBe(true);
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
  const isWiped = (id: number) => !folder.hasMemory(id);
  const [nodeId = 0, ...more] = followers.filter(isWiped);
  const other = followers.find((id) => id !== nodeId) ?? 0;
  expect(more).toEqual([]);
  await waitUntil('it is stopped', () => node(nodeId).process.state === 'stopped');
  expect(node(nodeId).process.exit?.reason).toMatch(/data directory was wiped/);
  await expect(run(`wipe n${other}`)).rejects.toThrow(/is recovering lost data/);
  expect(node(other).process.state).toBe('running');
  await expect(run(`corrupt n${nodeId}`)).rejects.toThrow(/already damaged/);
  await run(`restart n${nodeId}`);
  await waitUntil('it says that it has no vote', () => said(nodeId, /data directory was wiped/));
  await whole();
  // The mark is removed after the alarm has ended, and nothing waits for that.
  await waitUntil('its mark is gone', () => folder.hasMemory(nodeId));
  expect(await run('get key:29')).toBe('"v29"');
});

it('a full disk gives leadership away and clears by itself once healed', async () => {
  const before = leaderId();
  await run('fill leader');
  const writing = run('set during-full yes').catch(String);
  await waitUntil('alarm', () => node(before).status?.alarms.includes('noSpace') ?? false);
  await waitUntil('another leads', () => ![0, before].includes(leaderId()));
  await writing;
  expect(await run('set after-full yes')).toBe('OK');
  await run('heal');
  await whole();
  // A status can arrive before the event that reports the same change.
  await expect.poll(() => said(before, /alarmCleared.*noSpace/)).toBe(true);
});
