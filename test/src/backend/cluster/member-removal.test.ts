// The removal of members beside damaged logs, through the backend.
import { expect, it, onTestFinished } from 'vitest';
import { needsRepair } from '../../../../src/analysis/model/quorum.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, node, nodeIds, run, view, watch } from '../watch-backend.ts';

/** Starts three nodes with four keys, each in its own batch, and returns their indexes. */
async function start(cluster) {
  await watch(await cluster.launch());
  onTestFinished(() => host.close());
  await allUp();
  const indexes = [];
  for (const key of 'abcd') {
    const { index } = (await host.call('console:execute', { line: `set ${key} 1` })).receipt;
    await waitUntil('all have the key', () =>
      view.nodes.every(({ status }) => status.disk.syncedIndex >= index),
    );
    indexes.push(index);
  }
  return indexes;
}

it('refuses a removal that leaves no intact majority', async () => {
  const [index] = await start(persistentMemoryCluster());
  await run(`corrupt n2 ${index}`);
  await expect(run('member remove n3')).rejects.toThrow('Too few voters with intact data');
  await run('member remove n2');
  await waitUntil('n2 is gone', () => nodeIds().length === 2);
});

it('repairs after a relaunch although the damaged logs list a removed node', async () => {
  const cluster = persistentMemoryCluster(3, {}, 1, {
    openMemberSource: () => expect.fail('n3 was contacted'),
  });
  const indexes = await start(cluster);
  await run('member remove n3');
  await waitUntil('n3 is gone', () => nodeIds().length === 2);
  await allUp();
  for (const nodeId of [1, 2]) await run(`corrupt n${nodeId} ${indexes[nodeId]}`);
  await host.close();
  await watch(await cluster.launch());
  await waitUntil('both nodes detect the damage', () =>
    [1, 2].every((id) => node(id).status?.raft.refetching),
  );
  expect([nodeIds(), needsRepair(view)]).toEqual([[1, 2], true]);
  await run('repair');
  await allUp();
  expect(await run('get d')).toBe('"1"');
});
