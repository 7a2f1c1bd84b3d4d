// A running supervisor and a client, on either host.
import { onTestFinished } from 'vitest';
import { ClusterClient } from '../../../../engine/client/cluster-client.ts';
import type { Dial } from '../../../../engine/client/dial.ts';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import { Supervisor } from '../../../../src/backend/cluster/supervisor.ts';
import type { ClusterHost } from '../../../../src/cluster/local/cluster-host.ts';
import { waitUntil } from '../../../support/wait-until.ts';

export async function supervise(host: ClusterHost, dial: Dial) {
  const statuses = new Map<number, NodeStatus>();
  const remarks: string[] = [];
  const ignore = () => undefined;
  const supervisor = new Supervisor({
    ...host,
    listener: {
      onProcess: ({ nodeId }) => statuses.delete(nodeId),
      onStatus: (status) => statuses.set(status.nodeId, status),
      onEvents: ignore,
      onRemark: (text) => remarks.push(text),
      onCluster: ignore,
      onGone: ignore,
    },
  });
  await supervisor.startAll();
  const addresses = supervisor.processes().map(({ clientAddress }) => clientAddress);
  const client = new ClusterClient({ addresses }, dial);
  onTestFinished(async () => {
    client.close();
    await supervisor.stopAll();
    await host.folder.close();
  });
  const running = () => supervisor.processes().filter(({ state }) => state === 'running');
  return {
    supervisor,
    remarks,
    /** Sets each key to its name. Resolves to the log indexes when every running node has stored and applied them. */
    async write(...keys: string[]): Promise<number[]> {
      const indexes: number[] = [];
      for (const key of keys) indexes.push((await client.set(key, key)).revision);
      const hasAll = (status?: NodeStatus) =>
        status !== undefined &&
        Math.min(status.disk.syncedIndex, status.raft.lastApplied) >= Math.max(...indexes);
      await waitUntil('replication', () => running().every(({ nodeId }) => hasAll(statuses.get(nodeId))));
      return indexes;
    },
    present: async (...keys: string[]) =>
      (await Promise.all(keys.map((key) => client.get(key)))).flatMap(({ value }) => value ?? []),
    causes: () => supervisor.processes().flatMap(({ damage }) => damage?.cause ?? []),
    killAll: () => Promise.all(running().map(({ nodeId }) => supervisor.kill(nodeId))),
  };
}
