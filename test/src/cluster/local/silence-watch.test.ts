import { expect, onTestFinished, test, vi } from 'vitest';
import { LocalCluster } from '../../../../src/cluster/local/local-cluster.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import type { NodeLauncher, NodeProcess } from '../../../../src/cluster/local/node-launcher.ts';
import { controlProcess } from '../../../../src/cluster/local/process-control.ts';
import { SilenceWatch } from '../../../../src/cluster/local/silence-watch.ts';

function startVirtualTime(): void {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
}

/** Starts one node in memory. `freeze` stops its process without the knowledge of the cluster. */
async function startNode() {
  startVirtualTime();
  const host = openMemoryCluster({ nodes: 1, isSandbox: false, seed: 1 });
  let process: NodeProcess | undefined;
  const launcher: NodeLauncher = {
    ...host.launcher,
    launch: (launch) => {
      process = host.launcher.launch(launch);
      return process;
    },
  };
  const cluster = new LocalCluster({ ...host, launcher, detectsSilence: true });
  onTestFinished(() => cluster.killAll());
  await Promise.all([cluster.startAll(), vi.advanceTimersByTimeAsync(5000)]);
  return { node: cluster.node(1), freeze: () => process?.pause(async () => undefined) };
}

test('a frozen node stays running, and is silent from its last report until its next one', async () => {
  const { node, freeze } = await startNode();
  expect(node.view.silentSince).toBeUndefined();
  await freeze();
  await vi.advanceTimersByTimeAsync(3500);
  expect(node.view.state).toBe('running');
  expect(node.view.silentSince).toBeCloseTo(node.status?.at ?? 0, -1);
  node.resume();
  expect(node.view.silentSince).toBeDefined();
  await vi.advanceTimersByTimeAsync(600);
  expect(node.view).not.toHaveProperty('silentSince');
});

test.each([
  ['signal', [[1234, 'SIGCONT']]],
  ['request', []],
] as const)(
  'with pauses by %s, resuming a process that the app did not pause sends %j',
  (method, signals) => {
    const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
    const control = controlProcess({ listener: { onSpawned() {} } }, method);
    control.spawned(1234);
    control.methods.resume();
    expect(kill.mock.calls).toEqual(signals);
  },
);

test('an exit ends the silence', async () => {
  const { node, freeze } = await startNode();
  await freeze();
  await vi.advanceTimersByTimeAsync(3500);
  node.kill();
  await vi.advanceTimersByTimeAsync(3500);
  expect([node.view.state, node.view.silentSince]).toEqual(['crashed', undefined]);
});

test('a pause is not silence, and waking the node does not end the pause', async () => {
  const { node } = await startNode();
  node.pause();
  const reportedAt = node.status?.at;
  node.wake();
  await vi.advanceTimersByTimeAsync(10_000);
  expect([node.view.state, node.view.silentSince, node.status?.at]).toEqual([
    'paused',
    undefined,
    reportedAt,
  ]);
});

test('a stall of this process is not silence', async () => {
  startVirtualTime();
  const onSilent = vi.fn();
  new SilenceWatch(onSilent).restart();
  // Jumps ahead, and runs each overdue timer once.
  vi.setSystemTime(Date.now() + 60_000);
  vi.advanceTimersToNextTimer();
  expect(onSilent).not.toHaveBeenCalled();
  vi.advanceTimersByTime(3000);
  expect(onSilent).toHaveBeenCalledOnce();
});
