// Who leads a cluster of which only some members run here.
import { expect, test, vi } from 'vitest';
import { openClusterFolder } from '../../../../src/cluster/local/cluster-folder.ts';
import { LocalCluster, type LocalClusterOptions } from '../../../../src/cluster/local/local-cluster.ts';
import { sampleStatus } from '../../../src/backend/sample-values.ts';

test('a member that runs elsewhere leads when it is followed, and one of its own only when it says so', async () => {
  const folder = await openClusterFolder({ path: null, nodes: 2, wayOut: 'elsewhere' });
  const ports = [1, 2].map((nodeId) => ({ nodeId, client: nodeId, peer: 100 + nodeId }));
  const cluster = new LocalCluster({ folder, ports, launcher: {} } as unknown as LocalClusterOptions);
  const status = vi.spyOn(cluster.node(1), 'status', 'get');
  const whenFollowing = (leaderId: number) => {
    status.mockReturnValue(sampleStatus(1, { leaderId }));
    return cluster.leaderId;
  };
  const leaders = [0, 2, 4].map(whenFollowing);
  const members = [{ id: 4, role: 'voter', client: '[::1]:7004', peer: '[::1]:7104' }] as const;
  status.mockReturnValue({ ...sampleStatus(1, { leaderId: 4 }), members });
  const { directory } = cluster;
  await folder.close();
  // What a sentinel tells.
  expect(directory.leaderId).toBe(4);
  expect(directory.nodes).toContainEqual({ id: 4, host: '::1', port: 7004, isUp: false });
  expect(leaders).toEqual([0, 0, 4]);
});
