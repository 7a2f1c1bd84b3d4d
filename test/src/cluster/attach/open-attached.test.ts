// Real nodes whose leader cannot be reached from here: its address, as the others tell it, is closed, or leads to another
// cluster, as through a tunnel.
import { expect, test } from 'vitest';
import { splitAddress } from '../../../../engine/client/dial.ts';
import { openAttached } from '../../../../src/cluster/attach/open-attached.ts';
import { type InProcessCluster, startCluster } from '../../../engine/node/in-process-cluster.ts';

test.each(['nobody', 'another cluster'])(
  "keys are within reach though %s is at the leader's address",
  async (who) => {
    const cluster = await startCluster(3, { client: { port: 0 } });
    let another: InProcessCluster | null = null;
    try {
      const leader = await cluster.elected();
      const [follower] = cluster.nodes.filter((each) => each !== leader);
      const known = follower?.node.status().members.find(({ id }) => id === leader.id);
      const told = known?.client ?? '';
      if (who !== 'nobody')
        another = await startCluster(1, { clusterId: 'other', client: { port: splitAddress(told).port } });
      await another?.elected();
      // A port alone is one of this machine.
      const target = String(splitAddress(follower?.node.clientAddress ?? '').port);
      const attached = await openAttached({ target });
      expect(attached.cluster.leader).toBeNull();
      const client = attached.connect();
      const { receipt } = await client.set('k', 'v');
      expect(receipt.nodeId).toBe(follower?.id);
      expect((await client.get('k')).value).toBe('v');
      client.close();
      attached.close();
    } finally {
      await cluster.close();
      await another?.close();
    }
  },
);
