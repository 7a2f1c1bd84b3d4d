import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type ClusterFolder, openClusterFolder } from '../../../../src/cluster/local/cluster-folder.ts';
import { settingsOf } from '../../../../src/cluster/local/node-settings.ts';

let folder: ClusterFolder;

beforeEach(async () => {
  folder = await openClusterFolder({ path: null, wayOut: '' });
  for (const nodeId of [1, 2, 3]) run(nodeId);
});

afterEach(() => folder.close());

function run(nodeId: number): void {
  mkdirSync(folder.nodeDir(nodeId));
  writeFileSync(join(folder.nodeDir(nodeId), 'log'), 'x');
  folder.noteMember(nodeId);
}

/** n4 joins, n2 and n3 leave. `told`: the nodes whose logs say so. */
function changeMembers(told: readonly number[]): void {
  folder.recordNode({ nodeId: 4, client: 0, peer: 0, joined: true, told: true, present: true });
  run(4);
  for (const node of folder.nodes) {
    folder.recordNode({ ...node, told: told.includes(node.nodeId) });
  }
  for (const nodeId of [2, 3]) folder.retire(nodeId, 'delete');
}

const peersOf = (nodeId: number) => settingsOf(folder, nodeId).peers.map(({ id }) => id);

it('[E14] a founder that has lost its data asks the present members, not founders that have left', () => {
  changeMembers([1, 4]);
  rmSync(folder.nodeDir(1), { recursive: true });
  expect(peersOf(1)).toEqual([1, 4]);
  folder.wipe(1);
  expect(peersOf(1)).toEqual([1, 4]);
});

it('[E14] without a change of members it asks all founders, and no node that is not taken in yet', () => {
  folder.recordNode({ nodeId: 4, client: 0, peer: 0, joined: true, told: false, present: true });
  folder.wipe(1);
  expect(peersOf(1)).toEqual([1, 2, 3]);
});

it('a founder that has missed every change of members begins with the founders, and can ask the newcomers', () => {
  changeMembers([4]);
  expect(peersOf(1)).toEqual([1, 2, 3]);
  expect(settingsOf(folder, 1).seeds).toContain(
    settingsOf(folder, 4).peers.find(({ id }) => id === 4)?.client,
  );
});

it('a founder is told the founders also when its log is believed to name others: a power cut may have taken that', () => {
  changeMembers([1, 4]);
  expect(settingsOf(folder, 1).founders).toEqual([1, 2, 3]);
  expect(settingsOf(folder, 4).founders).toBeUndefined();
});
