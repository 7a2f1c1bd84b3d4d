// Link faults last until they are healed.
import { expect, onTestFinished, test } from 'vitest';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { Supervisor } from '../../../../src/backend/cluster/supervisor.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import { waitUntil } from '../../../support/wait-until.ts';

/** Starts three nodes and isolates n1. */
async function partitioned(unmanaged = []) {
  const cluster = openMemoryCluster({ nodes: 3, isSandbox: false, seed: 1 });
  onTestFinished(() => cluster.folder.close());
  let view = initialView({ clusterId: 'c', at: 0, processes: [] });
  const add = (...items) => {
    view = reduceBatch(view, { sequence: view.sequence + 1, at: 0, items, dropped: 0 });
  };
  const ignore = () => undefined;
  const supervisor = new Supervisor({
    ...cluster,
    outsiders: () => unmanaged,
    listener: {
      onProcess: (process) => add({ type: 'process', process }),
      onStatus: (status) => add({ type: 'status', status }),
      onEvents: (events) => add(...events.map((event) => ({ type: 'event', event }))),
      onRemark: ignore,
      onCluster: ignore,
      onGone: ignore,
    },
  });
  await supervisor.startAll();
  await supervisor.faults.partition([[1]]);
  const node = (nodeId: number) => view.nodes[nodeId - 1];
  return { supervisor, node, cutsOf: (nodeId: number) => node(nodeId).links.map(({ peer }) => peer) };
}

test('a partition is shown while its node is down, and the new process receives no message', async () => {
  const { supervisor, node, cutsOf } = await partitioned();
  await supervisor.kill(1);
  expect(cutsOf(1)).toEqual([2, 3]);
  await supervisor.restart(1);
  await waitUntil('n1 campaigns', () => node(1).status?.raft.role === 'preCandidate');
  expect(node(1).status.links.map(({ received }) => received)).toEqual([{}, {}]);
  expect(cutsOf(1)).toEqual([2, 3]);
});

test.each<[string, (supervisor: Supervisor) => Promise<unknown>, number[]]>([
  ['Heal', (supervisor) => supervisor.heal(), []],
  ['Timing', (supervisor) => supervisor.setTiming({ pace: 1, timeouts: {} }), []],
  ['clearing all faults', (supervisor) => supervisor.faults.clear(1), []],
  ['removing one fault', (supervisor) => supervisor.faults.remove(1, 'cut-n2'), [3]],
])('%s applies to a node that is down', async (_, heal, remaining) => {
  const { supervisor, cutsOf } = await partitioned();
  await supervisor.kill(1);
  await heal(supervisor);
  expect(cutsOf(1)).toEqual(remaining);
});

test('a new node joins the largest side', async () => {
  const { supervisor, cutsOf } = await partitioned();
  await supervisor.addNode({ nodeId: 4, client: 9004, peer: 9104 });
  expect(cutsOf(4)).toEqual([1]);
});

test('a member that is started by hand joins the largest side', async () => {
  const unmanaged = [];
  const { supervisor } = await partitioned(unmanaged);
  unmanaged.push({ id: 4 });
  await supervisor.faults.placeUnmanaged(4);
  expect([1, 2, 3].map((id) => supervisor.faultsOf(id).links.map(({ peer }) => peer))).toEqual([
    [2, 3, 4],
    [],
    [],
  ]);
});
