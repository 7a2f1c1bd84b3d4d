import { expect, onTestFinished, test, vi } from 'vitest';
import { createClusterBackend } from '../../../src/backend/cluster-backend.ts';
import { memoryPlatform } from '../../../src/backend/local/platform.ts';
import { openMemoryCluster } from '../../../src/cluster/local/memory-cluster.ts';
import { RESTART } from '../../../src/testing/node-faults.ts';

/** Starts a backend in virtual time, which takes its nodes for processes. `causeAfter` returns why the next election began. */
function openBackend(options = {}, isInMemory = false) {
  vi.useFakeTimers();
  const cluster = openMemoryCluster({ nodes: 3, isSandbox: false, seed: 1 });
  const host = createClusterBackend(
    { host: 'browser', startsIdle: true, nodeSettings: { statusIntervalMs: 20 }, ...options },
    { cluster: { ...cluster, isInMemory }, platform: memoryPlatform(cluster.connect, {}) },
  );
  const causes = [];
  host.processes.events.on('events', (events) => {
    for (const { event } of events) if (event.type === 'electionStarted') causes.push(event.cause.code);
  });
  const causeAfter = async (action) => {
    causes.length = 0;
    await Promise.all([action, vi.advanceTimersByTimeAsync(2000)]);
    return causes[0];
  };
  onTestFinished(async () => {
    await causeAfter(host.close());
    vi.useRealTimers();
  });
  const run = (line) => causeAfter(host.call('console:execute', { line, confirmed: true }));
  const killAndHeal = async () => {
    await causeAfter(host.processes.supervisor.kill(1, 2, 3));
    return causeAfter(host.processes.supervisor.heal());
  };
  return { host, causes, causeAfter, run, killAndHeal };
}

test('a launch, a reset and a heal of all nodes skip the timeout, unless the user has chosen a timing', async () => {
  const { host, causeAfter, run, killAndHeal } = openBackend();
  expect(await causeAfter(host.started)).toBe('clusterStarted');
  expect(await killAndHeal()).toBe('clusterStarted');
  expect(await run('timing paper')).toBe('electionTimeout');
  expect(await run('timing default')).toBe('clusterStarted');
  expect(await run('pace 2')).toBe('electionTimeout');
  expect(await run('reset')).toBe('clusterStarted');
});

test("a test's restart of all nodes skips the timeout, also if one node stops later", async () => {
  const { host, causes, causeAfter } = openBackend();
  await causeAfter(host.started);
  const { supervisor } = host.processes;
  const node = supervisor.cluster.node(3);
  const stop = node.stop.bind(node);
  vi.spyOn(node, 'stop').mockImplementation(() => new Promise((done) => setTimeout(done, 50)).then(stop));
  await causeAfter(RESTART.inject(supervisor, [1, 2, 3]));
  // The leader may transfer its leadership while it stops.
  expect(causes).toContain('clusterStarted');
});

test('a restart during a lesson keeps the timeout', async () => {
  const { host, causeAfter, killAndHeal } = openBackend();
  await causeAfter(host.started);
  const text = 'title: x\nsteps: [{ say: One. }, { say: Two. }]';
  await causeAfter(host.call('lesson:start', { text, onOwnCluster: true }));
  expect(await killAndHeal()).toBe('electionTimeout');
});

test.each([
  ['a temporary cluster', { isStandIn: true }, false],
  ['the cluster of a rehearsal', { keepsFirstTimeout: true }, false],
  ['a cluster in memory', {}, true],
])('%s keeps the timeout', async (_, options, isInMemory) => {
  const { host, causeAfter } = openBackend(options, isInMemory);
  expect(await causeAfter(host.started)).toBe('electionTimeout');
});
