import { expect, it, onTestFinished } from 'vitest';
import { ClusterClient } from '../../../../engine/client/cluster-client.ts';
import { snapshotIntervalOf } from '../../../../engine/protocol/control/snapshot-settings.ts';
import { DEMO_RATE_PER_SECOND } from '../../../../src/backend/clients/demo-load.ts';
import { panelSettings } from '../../../../src/backend/cluster/panel-settings.ts';
import { USUAL_TIMING } from '../../../../src/backend/cluster/timing.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, node, run, view, watch } from '../watch-backend.ts';

it('keeps the snapshot interval of a large store', () => {
  const settings = panelSettings(1, USUAL_TIMING, { nodeSettings: {} });
  expect(snapshotIntervalOf(settings).logBytesMax).toBe(snapshotIntervalOf({}).logBytesMax);
});

it('compacts the log by itself, and keeps two minutes of the demo load for a node that is down', async () => {
  const cluster = persistentMemoryCluster();
  await watch(await cluster.launch());
  onTestFinished(() => host.close());
  await allUp();
  const addresses = view.nodes.map(({ process }) => process.clientAddress);
  const client = new ClusterClient({ addresses, deadlineMs: 60_000 }, cluster.dial);
  onTestFinished(() => client.close());
  const hasCompacted = (nodeId) => node(nodeId).status?.raft.firstIndex > 2;
  for (let count = 0; count < 5; count++) await client.set('large', 'v'.repeat(512 * 1024));
  await waitUntil('all nodes have compacted their logs', () => [1, 2, 3].every(hasCompacted));

  const { receipt } = await client.set('last', 'v');
  await waitUntil('n3 has the write', () => node(3).status.disk.syncedIndex >= receipt.index);
  await run('kill n3');
  const write = (_, number) => client.set(`quorumlab:demo:${number % 10}`, 'v'.repeat(32));
  for (let second = 0; second < 120; second += 10)
    await Promise.all(Array.from({ length: 10 * DEMO_RATE_PER_SECOND }, write));
  for (const nodeId of [1, 2]) await run(`snapshot n${nodeId}`);
  for (const nodeId of [1, 2]) {
    await waitUntil('the snapshot is reported', () => node(nodeId).status.disk.snapshots[0].index > 11_000);
    expect(node(nodeId).status.raft.firstIndex).toBeLessThanOrEqual(receipt.index + 1);
  }
});
