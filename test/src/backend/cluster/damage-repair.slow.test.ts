// Damage and its repair on the memory host. test/integration/cluster/repair.test.ts covers real files.
import { expect, test } from 'vitest';
import { streamDial } from '../../../../engine/client/stream-dial.ts';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { supervise } from './supervised-cluster.ts';

const KEYS = ['a', 'b', 'c', 'd'];

async function start(nodes = 3) {
  const host = openMemoryCluster({ nodes, isSandbox: false, seed: 1 });
  const cluster = await supervise(host, streamDial(host.connect));
  // Each key gets its own batch on every node.
  const indexes: number[] = [];
  for (const key of KEYS) indexes.push(...(await cluster.write(key)));
  return { ...cluster, folder: host.folder, indexes };
}

test.each([1, 2, 3])('healing repairs corruption on all of %i nodes without a loss', async (nodes) => {
  const { supervisor, indexes, causes, killAll, present } = await start(nodes);
  for (const id of supervisor.nodeIds) await supervisor.corruptRecord(id, { index: indexes[0] });
  await supervisor.heal();
  expect(causes()).toEqual(Array(nodes).fill('corruption'));
  await supervisor.heal({ repair: true });
  expect(causes()).toEqual([]);
  await killAll();
  await supervisor.heal();
  expect(await present(...KEYS)).toEqual(KEYS);
});

test('a bit flip and a skipped fsync outlive their faults, unless the fault hit no write', async () => {
  const { supervisor, write, causes } = await start();
  await supervisor.faults.applyDisk(1, namedDiskFault('bit-flip'));
  await supervisor.faults.applyDisk(2, namedDiskFault('sync-lies'));
  await supervisor.faults.applyDisk(3, { ...namedDiskFault('bit-flip'), pathContains: 'snapshot' });
  await write('e');
  await supervisor.heal();
  await write('f');
  expect(causes()).toEqual(['bitFlip', 'unsynced']);
  await supervisor.heal({ repair: true });
  expect(causes()).toEqual([]);
});

test('a discarding power cut loses every unsynced write, also on a paused node', async () => {
  const { supervisor, write, present } = await start();
  for (const id of supervisor.nodeIds) await supervisor.faults.applyDisk(id, namedDiskFault('sync-lies'));
  await write('e', 'f');
  await supervisor.pause(3);
  await supervisor.powerCutAll(undefined, { discard: true });
  await supervisor.repair();
  expect(await present(...KEYS, 'e', 'f')).toEqual(KEYS);
});

/** Leaves the last node paused with the writes e and f, which the others have lost and replaced with g and h. */
async function forkHistory({ lostTerms = 0, nodes = 3 } = {}) {
  const cluster = await start(nodes);
  const { supervisor, write } = cluster;
  const others = supervisor.nodeIds.slice(0, -1);
  for (const id of others) await supervisor.faults.applyDisk(id, namedDiskFault('sync-lies'));
  for (let term = 0; term < lostTerms; term++) {
    await Promise.allSettled(supervisor.nodeIds.map((id) => supervisor.act(id, { kind: 'stepDown' })));
    await write('e');
  }
  await write('e', 'f');
  await supervisor.pause(nodes);
  await Promise.all(others.map((id) => supervisor.powerCut(id, undefined, { discard: true })));
  for (const id of others) await supervisor.restart(id);
  await write('g', 'h');
  return cluster;
}

test('one Heal all finds and empties a diverged node, and reports where its files are', async () => {
  const { supervisor, causes, present, folder } = await forkHistory();
  folder.describeUnlink = (nodeId) => `the data of n${nodeId} remains in /disk`;
  folder.keepCopy = async () => '/old-files';
  await supervisor.heal({ repair: true });
  expect(causes()).toEqual([]);
  expect(supervisor.discardedLogs).toEqual([
    'Discarded the diverged log of n3; the data of n3 remains in /disk; a copy is in /old-files',
  ]);
  await supervisor.kill(1);
  expect(await present('e', 'g')).toEqual(['g']);
});

test('Heal all empties a diverged leader, and not the majority that it has fenced', async () => {
  const { supervisor, causes, present, killAll } = await forkHistory({ lostTerms: 4 });
  for (const id of [1, 2]) await supervisor.stop(id);
  await killAll();
  await supervisor.restart(3);
  for (const id of [1, 2]) {
    await supervisor.restart(id);
    await waitUntil(`n${id} is fenced`, () => supervisor.processes()[id - 1].damage?.cause === 'diverged');
    await supervisor.stop(id);
  }
  await supervisor.heal({ repair: true });
  expect([causes(), supervisor.discardedLogs]).toEqual([[], ['Discarded the diverged log of n3']]);
  expect(await present('e', 'g')).toEqual(['g']);
});

test('a fenced node and a shorter log with the same history need no Repair after the diverged leader is wiped', async () => {
  const { supervisor, causes, folder, present, write } = await forkHistory({ lostTerms: 4 });
  await supervisor.faults.applyDisk(2, namedDiskFault('sync-lies'));
  await write('i');
  await supervisor.kill(1);
  await supervisor.powerCut(2, undefined, { discard: true });
  for (const id of [3, 1]) await supervisor.restart(id);
  await waitUntil('n1 is fenced', () => causes().includes('diverged'));
  await supervisor.kill(3);
  folder.wipe(3);
  await supervisor.heal({ repair: true });
  expect([causes(), supervisor.discardedLogs]).toEqual([[], []]);
  expect(await present('e', 'g', 'i')).toEqual(['g', 'i']);
});

test('neither Heal all nor Repair discards a history while no majority agrees', async () => {
  const { supervisor, causes, folder, killAll } = await forkHistory({ lostTerms: 4, nodes: 4 });
  await killAll();
  for (const id of [4, 1, 2]) await supervisor.restart(id);
  await waitUntil('a node is fenced', () => causes().includes('diverged'));
  // The empty n3 can only follow n4, which leaves two nodes with each history.
  await supervisor.kill(4);
  folder.wipe(3);
  await expect(supervisor.heal({ repair: true })).rejects.toThrow('no majority has agreed');
  expect(supervisor.discardedLogs).toEqual([]);
  await expect(supervisor.repair()).rejects.toThrow('A cluster in memory has no files');
  folder.keepCopy = async () => '/old files';
  const { message } = await supervisor.repair().catch((error) => error);
  expect(message).toMatch(/To keep the history of n1, n2.* and discard .*entries \d+ to \d+ of n4/);
  expect(message).toMatch(/^ {2}quorumlab recover '\/old files\/n1' '\/old files\/n2' .*--to NEW_DIR\/n1$/m);
  expect(message).toMatch(/^ {2}quorumlab recover ('\/old files\/n3' )?'\/old files\/n4' /m);
});

test('Repair discards a diverged history that is behind a snapshot, and reports it', async () => {
  const { supervisor, present, killAll } = await forkHistory({ lostTerms: 4 });
  for (const id of [1, 2]) await supervisor.stop(id);
  await supervisor.resume(3);
  await supervisor.act(3, { kind: 'snapshot' });
  await killAll();
  expect(await supervisor.repair()).toMatch(/Discarded a diverged history: entries \d+ to \d+ of n3\./);
  expect(await present('e', 'g')).toEqual(['g']);
});

test('Repair merges the logs up to the first entry that no node has', async () => {
  const { supervisor, indexes, causes, killAll, present, write } = await start();
  await supervisor.wipe(1);
  await supervisor.corruptRecord(2, { index: indexes[0] });
  await supervisor.corruptRecord(3, { index: indexes[1] });
  for (const id of [2, 3]) await supervisor.corruptRecord(id, { index: indexes[2] });
  await killAll();
  await expect(supervisor.heal({ repair: true })).rejects.toThrow('Run "repair"');
  expect(causes()).toEqual(['wipe', 'corruption', 'corruption']);
  expect(await supervisor.repair()).toMatch(`Entries ${indexes[2]} to ${indexes[3]} are lost`);
  expect((await write('e'))[0]).toBeGreaterThan(Math.max(...indexes));
  expect([causes(), await present(...KEYS)]).toEqual([[], ['a', 'b']]);
});

test('Repair does not restore the votes of removed nodes', async () => {
  const { supervisor, indexes, killAll, present } = await start();
  await supervisor.corruptRecord(1, { index: indexes[2] });
  await killAll();
  for (const id of [2, 3]) await supervisor.removeNode(id, 'setAside');
  await supervisor.repair();
  expect(await present(...KEYS)).toEqual(['a', 'b']);
});

test('Repair keeps entries that remain only in the memory of a running node', async () => {
  const { supervisor, indexes, present } = await start();
  for (const id of supervisor.nodeIds) await supervisor.corruptRecord(id, { index: indexes[0] });
  await Promise.all([supervisor.kill(1), supervisor.kill(2)]);
  await supervisor.repair();
  expect(await present(...KEYS)).toEqual(KEYS);
});

test('Repair starts a cluster that has lost every data directory', async () => {
  const { supervisor, folder, killAll, write, present } = await start();
  await killAll();
  for (const id of supervisor.nodeIds) folder.wipe(id);
  await supervisor.heal();
  await supervisor.repair();
  await write('e');
  expect(await present('a', 'e')).toEqual(['e']);
});

test('a kill during a power cut counts as a possible loss after a lying fsync', async () => {
  const { supervisor, write } = await start();
  await supervisor.faults.applyDisk(1, namedDiskFault('sync-lies'));
  await write('e');
  await Promise.all([supervisor.powerCut(1), supervisor.kill(1)]);
  expect(supervisor.processes()[0]).toMatchObject({
    exit: { signal: 'SIGKILL' },
    damage: { isLost: true, isAssumed: true },
  });
});
