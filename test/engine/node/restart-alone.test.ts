// What a node knows when it starts and no other does: all that is left of a cluster whose other folders are lost. [C7]
import { afterEach, expect, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { type InProcessCluster, startCluster } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

let cluster: InProcessCluster | null = null;

afterEach(async () => {
  await cluster?.close();
  cluster = null;
});

test('[C7] a follower that was stopped has the last write, without anybody to tell it that it is committed', async () => {
  cluster = await startCluster(3);
  const leader = await cluster.elected();
  const client = new JsonClient(leader.node.clientAddress);
  await client.ask({ command: 'set', key: 'last', value: 'v' });
  client.close();
  const follower = cluster.nodes.find((node) => node !== leader);
  if (follower === undefined) throw new Error('no follower');
  await waitUntil('it has applied the write', () => follower.node.status().keyspace.keys === 1);
  await follower.node.stop('the first to go');
  await Promise.all(cluster.nodes.map(({ node }) => node.stop('for good')));

  const { node } = await cluster.restart(follower.id);
  await waitUntil('it has applied what it knows to be committed', () => node.status().raft.lastApplied > 0);
  expect(node.status().keyspace.keys).toBe(1);
});
