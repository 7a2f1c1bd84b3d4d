// The demo load, on a one-node cluster in memory whose marker is a real file.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodePlatform } from '../../../../src/backend/local/node-platform.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';

const clusterIn = (dataDir: string) =>
  persistentMemoryCluster(1, { demoMarker: nodePlatform(dataDir, 'lessons').demoMarker });

async function open(cluster: ReturnType<typeof clusterIn>) {
  const host = await cluster.launch();
  onTestFinished(() => host.close());
  await host.started;
  return {
    host,
    show: (isVisible = true) => host.call('window:visible', { windowId: 'w', isVisible }),
    status: async () => (await host.call('cluster:view', undefined)).workload,
    hasKeys: async () =>
      JSON.stringify(await host.call('console:execute', { line: 'scan' })).includes('quorumlab:demo:'),
  };
}

it('runs only while a window is visible, resumes at the next launch, and deletes its keys when switched off', async () => {
  const cluster = clusterIn(temporaryDirectory());
  const first = await open(cluster);
  expect(await first.status()).toMatchObject({ running: false });
  await first.show(false);
  expect(await first.status()).toMatchObject({ running: false, isDemo: true });
  await first.show();
  expect(await first.status()).toMatchObject({ running: true, isDemo: true, ratePerSecond: 100 });
  await expect.poll(first.hasKeys).toBe(true);
  await expect.poll(first.status).toMatchObject({ route: { nodeId: 1, isWaiting: false } });
  await first.show(false);
  expect(await first.status()).toMatchObject({ running: false, isDemo: true });
  await first.host.close();

  const second = await open(cluster);
  await second.show();
  expect(await second.status()).toMatchObject({ running: true, isDemo: true });
  await second.host.call('console:execute', { line: 'load stop' });
  await expect.poll(second.hasKeys).toBe(false);
  expect(await second.status()).not.toHaveProperty('isDemo');
});

it('is replaced by the load command', async () => {
  const { host, show, status, hasKeys } = await open(clusterIn(temporaryDirectory()));
  await show();
  await expect.poll(hasKeys).toBe(true);
  await host.call('console:execute', { line: 'load 7' });
  await expect.poll(hasKeys).toBe(false);
  expect(await status()).toMatchObject({ running: true, ratePerSecond: 7 });
  expect(await status()).not.toHaveProperty('isDemo');
});

it('keeps the last load for the switch, until the demo load starts', async () => {
  const { host, show, status } = await open(clusterIn(temporaryDirectory()));
  await show();
  for (const line of ['load 7', 'load stop']) await host.call('console:execute', { line });
  expect(await status()).toMatchObject({ running: false, lastRequest: { ratePerSecond: 7 } });
  await host.call('console:execute', { line: 'load demo' });
  expect(await status()).not.toHaveProperty('lastRequest');
});

it('does not start by itself on a cluster of an earlier release, which has no demo-load file', async () => {
  const dataDir = temporaryDirectory();
  const cluster = clusterIn(dataDir);
  await (await open(cluster)).host.close();
  rmSync(join(dataDir, 'demo-load'));
  const { show, status } = await open(cluster);
  await show();
  expect(await status()).toMatchObject({ running: false });
});

it.each([
  ['on', true],
  ['cleaning', false],
  ['', false],
])('with the marker %j of an earlier release, running is %s', async (text, running) => {
  const dataDir = temporaryDirectory();
  const cluster = clusterIn(dataDir);
  await (await open(cluster)).host.close();
  writeFileSync(join(dataDir, 'demo-load'), text);
  const { show, status } = await open(cluster);
  await show();
  expect(await status()).toMatchObject({ running });
});
