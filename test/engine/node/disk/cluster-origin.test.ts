// Two clusters with one name, and a folder of the first among the nodes of the second.
import { cp, rm } from 'node:fs/promises';
import { afterEach, expect, test } from 'vitest';
import { readNodeOwner } from '../../../../engine/node/disk/node-owner.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { type InProcessCluster, type InProcessNode, startCluster } from '../in-process-cluster.ts';

const clusters: InProcessCluster[] = [];

afterEach(async () => {
  for (const cluster of clusters.splice(0)) await cluster.close();
});

const folderOf = ({ node }: InProcessNode): string => node.config.dataDir;

/** With its last node stopped, once all know their origin. */
async function begun(): Promise<{ cluster: InProcessCluster; last: InProcessNode }> {
  const cluster = await startCluster();
  clusters.push(cluster);
  const origins = () => cluster.nodes.map((each) => readNodeOwner(folderOf(each))?.origin);
  await waitUntil('all know their origin', () => !origins().includes(undefined));
  expect(new Set(origins()).size).toBe(1);
  const last = cluster.nodes[2] as InProcessNode;
  await last.node.stop('its folder is moved');
  return { cluster, last };
}

test('the folder of an earlier cluster is turned away, and an empty one is taken in', async () => {
  const [earlier, { cluster, last }] = await Promise.all([begun(), begun()]);
  await rm(folderOf(last), { recursive: true });
  await cp(folderOf(earlier.last), folderOf(last), { recursive: true });
  const stray = await cluster.restart(3);
  await waitUntil('it says why', () => stray.warnings.some((line) => line.includes('different clusters')));
  expect(stray.node.status().links.filter(({ connected }) => connected)).toEqual([]);

  await stray.node.stop('its folder is emptied');
  await rm(folderOf(last), { recursive: true });
  await cluster.restart(3);
  const { origin } = readNodeOwner(folderOf(await cluster.elected())) ?? {};
  await waitUntil('it knows the origin again', () => readNodeOwner(folderOf(last))?.origin === origin);
});

test('a node that is left running does not become part of the next cluster', async () => {
  const cluster = await startCluster();
  clusters.push(cluster);
  const left = cluster.nodes[2] as InProcessNode;
  await waitUntil('it has met the others', () => readNodeOwner(folderOf(left))?.met?.length === 2);
  for (const each of cluster.nodes.slice(0, 2)) {
    await each.node.stop('a new cluster is to begin');
    await rm(folderOf(each), { recursive: true });
  }
  const first = await cluster.restart(1, { wasMember: false });
  await waitUntil('it says why', () => first.warnings.some((line) => line.includes('is bootstrapping')));
  await cluster.restart(2, { wasMember: false });
  await waitUntil('the two have an origin', () => readNodeOwner(folderOf(first))?.origin !== undefined);
  expect(readNodeOwner(folderOf(first))?.origin).not.toBe(readNodeOwner(folderOf(left))?.origin);
});
