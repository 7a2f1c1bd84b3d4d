// The demo load, on a real one-node cluster.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createChildProcessLauncher } from '../../../../engine/cluster/local/child-process-launcher.ts';
import { createPanelHost } from '../../../../src/backend/local-backend.ts';
import { program } from '../../../integration/cluster/harness.ts';

function directory() {
  const path = mkdtempSync(join(tmpdir(), 'quorumlab-demo-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

async function open(dataDir: string) {
  const launcher = createChildProcessLauncher({ entryPath: await program('engine-node.js') });
  const host = await createPanelHost({
    launcher,
    dataDir,
    nodes: 1,
    ports: 'any',
    lessonsDir: 'lessons',
    host: 'browser',
    version: '0',
    runtime: 'test',
  });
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
  const dataDir = directory();
  const first = await open(dataDir);
  expect(await first.status()).toMatchObject({ running: false });
  await first.show();
  expect(await first.status()).toMatchObject({ running: true, isDemo: true, ratePerSecond: 100 });
  await expect.poll(first.hasKeys).toBe(true);
  await first.show(false);
  expect(await first.status()).toMatchObject({ running: false, isDemo: true });
  await first.host.close();

  const second = await open(dataDir);
  await second.show();
  expect(await second.status()).toMatchObject({ running: true, isDemo: true });
  await second.host.call('console:execute', { line: 'load stop' });
  await expect.poll(second.hasKeys).toBe(false);
  expect(await second.status()).not.toHaveProperty('isDemo');
});

it('is replaced by the load command', async () => {
  const { host, show, status, hasKeys } = await open(directory());
  await show();
  await expect.poll(hasKeys).toBe(true);
  await host.call('console:execute', { line: 'load 7' });
  await expect.poll(hasKeys).toBe(false);
  expect(await status()).toMatchObject({ running: true, ratePerSecond: 7 });
  expect(await status()).not.toHaveProperty('isDemo');
});

it('does not start by itself on a cluster of an earlier release, which has no demo-load file', async () => {
  const dataDir = directory();
  await (await open(dataDir)).host.close();
  rmSync(join(dataDir, 'demo-load'));
  const { show, status } = await open(dataDir);
  await show();
  expect(await status()).toMatchObject({ running: false });
});
