// The log of a running node, read by the process that started it.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually, TestCluster } from './harness.ts';
import { ask } from './raw-connection.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.start();
});

afterAll(async () => {
  await cluster.stop();
});

test('an entry reads alike on every node, and the leader knows who has it; a dead node says so', async () => {
  const leader = await cluster.leader();
  const { revision } = await ask(leader, { command: 'set', key: 'colour', value: 'black', id: 1 });
  const index = Number(revision);
  for (const node of cluster.nodes) {
    const entry = await eventually(`n${node.id} has it`, async () => {
      const [read] = (await node.readEntries(index, 1)).entries;
      return read?.life.applied === undefined ? null : read;
    });
    expect(entry).toMatchObject({ index, words: 'set "colour" = "black"', kind: 'command' });
  }
  const { entries } = await leader.readEntries(index, 1);
  const { received, committed, followers } = entries[0]?.life ?? { followers: [] };
  expect(Number(committed)).toBeGreaterThanOrEqual(Number(received));
  expect(followers.some(({ acknowledged }) => Number(acknowledged) >= Number(received))).toBe(true);
  await expect(leader.readEntries(1, 500)).rejects.toThrow('must be from 1 to 200');
  await leader.kill();
  await expect(leader.readEntries(1, 1)).rejects.toThrow('is not running');
});
