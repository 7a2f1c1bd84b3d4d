// Bits turned in a leader's snapshots while it runs: a follower that needs one gets another, or a new one. [S3]
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { type InProcessCluster, startCluster } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

let cluster: InProcessCluster | null = null;

afterEach(async () => {
  await cluster?.close();
  cluster = null;
});

/** In the data: header and trailer stay whole. */
async function turnBit(path: string): Promise<void> {
  const bytes = await readFile(path);
  const middle = bytes.length >> 1;
  bytes[middle] = (bytes[middle] as number) ^ 1;
  await writeFile(path, bytes);
}

test.each([
  [1, 'damaged', turnBit],
  [2, 'damaged', turnBit],
  [2, 'deleted', rm],
])('[S3] %i of 2 snapshots %s: the follower gets a new one', async (damaged, _, damage) => {
  cluster = await startCluster(3, { snapshotLogBytes: 0, snapshotTrailingBytes: 0 });
  const leader = await cluster.elected();
  const behind = cluster.nodes.find((node) => node !== leader);
  if (behind === undefined) throw new Error('no follower');
  await behind.node.stop('to fall behind');
  const client = new JsonClient(leader.node.clientAddress);
  for (const round of [1, 2]) {
    for (let at = 0; at < 5; at++) {
      await client.ask({ command: 'set', key: `${round}-${at}`, value: 'x'.repeat(1000) });
    }
    await leader.node.act({ kind: 'snapshot' });
  }
  client.close();
  const { dataDir } = leader.node.config;
  const names = (await readdir(dataDir)).filter((name) => name.endsWith('.snap')).sort();
  expect(names.length).toBe(2);
  for (const name of names.slice(-damaged)) await damage(join(dataDir, name));
  const back = await cluster.restart(behind.id);
  await waitUntil('the follower is level', () => back.node.status().keyspace.keys === 10);
  const told = leader.events.filter(({ event }) => event.type === 'snapshotFailed' && event.rule === 'S3');
  expect(told).toHaveLength(damaged);
  // It never was sent what it would have had to refuse.
  expect(back.events.filter(({ event }) => event.type === 'snapshotFailed')).toEqual([]);
});
