// The comparison of durability modes, on node processes.
import { existsSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { compareModes } from '../../../src/backend/durability/compare-modes.ts';
import { measureMode } from '../../../src/backend/durability/measure-mode.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { startLocalCluster } from '../../../src/cluster/local/start-local-cluster.ts';
import { DEADLINE_MS, program } from './harness.ts';

const createLauncher = async () => createChildProcessLauncher({ entryPath: await program('engine-node.js') });

test.each(['each', 'group', 'none'])('the mode %s reports exactly the missing keys', async (mode) => {
  const batchSizes = new Set();
  const cluster = await startLocalCluster({
    nodes: 3,
    launcher: await createLauncher(),
    settings: () => ({ leaderPatienceMs: DEADLINE_MS, syncsEachEntry: mode === 'each' }),
    listener: { onStatus: ({ disk }) => disk.recent.listed.map(([, , entries]) => batchSizes.add(entries)) },
  });
  onTestFinished(() => cluster.close());
  const newClient = () => createClient({ addresses: cluster.addresses, deadlineMs: DEADLINE_MS });
  const acknowledged = [];
  const connect = () => {
    const client = newClient();
    const set = client.set.bind(client);
    return Object.assign(client, { set: (key, value) => set(key, value).then(() => acknowledged.push(key)) });
  };
  await cluster.untilWhole(DEADLINE_MS);
  const result = await measureMode(mode, {
    cluster,
    connect,
    signal: new AbortController().signal,
    onStage() {},
  });

  const reader = newClient();
  onTestFinished(() => reader.close());
  let missing = 0;
  for (let start = 0; start < acknowledged.length; start += 500) {
    const keys = acknowledged.slice(start, start + 500);
    const items = await Promise.all(keys.map((key) => reader.get(key)));
    missing += keys.filter((key, at) => items[at].value !== key).length;
  }
  expect(result).toMatchObject({ acknowledged: acknowledged.length, lost: missing });
  expect(missing > 0).toBe(mode === 'none');
  expect(Math.max(...batchSizes) === 1).toBe(mode === 'each');
});

test('a canceled comparison leaves no process and no file', async () => {
  const launcher = await createLauncher();
  const launch = launcher.launch.bind(launcher);
  const directories = [];
  let exits = 0;
  launcher.launch = ({ listener, ...request }) => {
    directories.push(request.settings.dataDir);
    const onExit = (end) => {
      exits++;
      listener.onExit(end);
    };
    return launch({ ...request, listener: { ...listener, onExit } });
  };
  const controller = new AbortController();
  const onProgress = ({ stage }) => stage === 'restarting' && queueMicrotask(() => controller.abort());
  await expect(compareModes(launcher, controller.signal, onProgress)).rejects.toThrow();
  expect([directories.length, exits]).toEqual([6, 6]);
  expect(directories.filter(existsSync)).toEqual([]);
});

test('a comparison fails if its nodes make no progress', async () => {
  const onProgress = () => {};
  // No node applies an entry within 1 ms of the load's start, because each fsync takes 10 ms longer.
  const comparison = compareModes(await createLauncher(), new AbortController().signal, onProgress, 1);
  await expect(comparison).rejects.toThrow('the nodes made no progress for 0.001 s');
});
