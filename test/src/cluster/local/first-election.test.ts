import { expect, onTestFinished, test, vi } from 'vitest';
import { DEFAULT_TIMING } from '../../../../engine/protocol/control/election-timing.ts';
import { LocalCluster } from '../../../../src/cluster/local/local-cluster.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';

const [TIMEOUT_MS_MIN] = DEFAULT_TIMING.electionTimeoutMs;

/** Creates a cluster in virtual time. `during` runs an action and returns the causes of the pre-votes that follow. */
function createCluster({ nodes = 3, seed = 1, settings = {}, ...options } = {}) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const host = openMemoryCluster({ nodes, isSandbox: false, seed });
  const preVotes = [];
  const onEvents = (events) => {
    for (const { nodeId, event } of events)
      if (event.type === 'electionStarted' && event.preVote) preVotes.push([event.cause.code, nodeId]);
  };
  const cluster = new LocalCluster({
    ...host,
    settings: () => ({ statusIntervalMs: 20, ...settings }),
    electsEarly: () => true,
    listener: { onEvents },
    ...options,
  });
  onTestFinished(() => cluster.killAll());
  const during = async (action, ms = 2000) => {
    await Promise.all([action, vi.advanceTimersByTimeAsync(ms)]);
    return preVotes.splice(0);
  };
  return { cluster, during };
}

const causesOf = (preVotes) => [...new Set(preVotes.map(([cause]) => cause))];

test.each([1, 2, 3, 4, 5, 9])('%i nodes elect a leader in one round at every start', async (nodes) => {
  const { cluster, during } = createCluster({ nodes, seed: nodes });
  for (const term of [1, 2, 3]) {
    const preVotes = await during(cluster.startAll(), TIMEOUT_MS_MIN - 20);
    expect(preVotes).toEqual([['clusterStarted', cluster.leaderId]]);
    expect(await during(null)).toEqual([]);
    expect(cluster.leader.raft.currentTerm).toBe(term);
    await during(cluster.kill());
  }
});

test('the nodes wait for a timeout if an early election is not allowed', async () => {
  const { cluster, during } = createCluster({ electsEarly: () => false });
  expect(causesOf(await during(cluster.startAll()))).toEqual(['electionTimeout']);
});

test('a start of only some nodes does not skip the timeout', async () => {
  const { cluster, during } = createCluster();
  await during(cluster.startAll());
  await during(cluster.kill());
  const starts = Promise.all([1, 2].map((id) => cluster.start(cluster.node(id))));
  expect(causesOf(await during(starts))).toEqual(['electionTimeout']);
});

test.each([1, 2, 3])('n%i does not campaign if it is behind, wiped or partitioned', async (nodeId) => {
  let cutId = 0;
  const lastingFaults = (id) => ({
    disk: [],
    links: [1, 2, 3]
      .filter((peer) => peer !== id && id === cutId)
      .map((peer) => ({ id: `cut-${peer}`, peer, direction: 'both', effect: { kind: 'cut' } })),
  });
  const { cluster, during } = createCluster({ lastingFaults });
  const restartWith = async (prepare) => {
    await during(cluster.kill());
    await prepare();
    const preVotes = await during(cluster.startAll(), TIMEOUT_MS_MIN - 20);
    expect(preVotes).toEqual([['clusterStarted', cluster.leaderId]]);
    expect(cluster.leaderId).not.toBe(nodeId);
    await during(null);
  };
  await during(cluster.startAll());
  await restartWith(async () => {
    const others = cluster.nodes.filter((node) => node.nodeId !== nodeId);
    await during(Promise.all(others.map((node) => cluster.start(node))));
    await during(cluster.kill());
  });
  await restartWith(() => cluster.folder.wipe(nodeId));
  await restartWith(() => {
    cutId = nodeId;
  });
});

test('a restarted node keeps its promise to the last leader', async () => {
  const { cluster, during } = createCluster({ settings: { leaseReads: true } });
  await during(cluster.startAll());
  await during(cluster.kill());
  expect(await during(cluster.startAll(), TIMEOUT_MS_MIN - 20)).toEqual([]);
  expect(causesOf(await during(null))).toEqual(['electionTimeout']);
});

test('a node that already knows a leader rejects the request', async () => {
  const { cluster, during } = createCluster();
  await during(cluster.startAll());
  const follower = cluster.nodes.find(({ nodeId }) => nodeId !== cluster.leaderId);
  const request = follower.act({ kind: 'campaign', isAtStart: true });
  expect(await during(expect(request).rejects.toThrow('not waiting for its first election'))).toEqual([]);
});
