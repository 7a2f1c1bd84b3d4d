// The pause that Windows uses in place of SIGSTOP. It works on every system, so it is tested on this one.
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import type { LocalCluster } from '../../../src/cluster/local/local-cluster.ts';
import { settingsOf } from '../../../src/cluster/local/node-settings.ts';
import { controlProcess } from '../../../src/cluster/local/process-control.ts';
import { startLocalCluster } from '../../../src/cluster/local/start-local-cluster.ts';
import { JsonClient } from '../../engine/node/json-client.ts';
import { program } from './harness.ts';

const DEADLINE_MS = 30_000;
let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await startLocalCluster({
    nodes: 3,
    launcher: createChildProcessLauncher({
      entryPath: await program('engine-node.js'),
      pauseMethod: 'request',
    }),
    settings: () => ({ statusIntervalMs: 20 }),
  });
});

afterAll(() => cluster.close());

const markers = () =>
  readdirSync(dirname(cluster.folder.logPath(1))).filter((name) => name.startsWith('pause-'));

test('a paused leader is replaced, and replies on its open connection only after it is resumed', async () => {
  const { nodeId } = await cluster.untilLeader();
  const node = cluster.node(nodeId);
  const client = new JsonClient(node.view.clientAddress);
  await client.ask({ command: 'ping' });
  // The node reads both requests together. The first must not block it, and the second must.
  node.pause();
  node.resume();
  node.pause();
  await node.untilPaused();
  const { status } = node;
  let hasReplied = false;
  const reply = client.ask({ command: 'ping' }).finally(() => {
    hasReplied = true;
  });
  await cluster.until('a new leader', () => ![0, nodeId].includes(cluster.leaderId), DEADLINE_MS);
  expect([node.view.state, hasReplied, markers().length]).toEqual(['paused', false, 1]);
  expect(node.status).toBe(status);
  node.resume();
  expect(await reply).toMatchObject({ status: 'ok' });
  client.close();
  await cluster.untilWhole(DEADLINE_MS);
  expect(markers()).toEqual([]);
});

test('a paused node can be stopped gracefully or killed', async () => {
  const [stopped, killed] = [cluster.node(1), cluster.node(2)];
  for (const node of [stopped, killed]) {
    node.pause();
    await node.untilPaused();
  }
  killed.kill();
  await Promise.all([stopped.stop(), killed.gone()]);
  expect(stopped.view).toMatchObject({ state: 'stopped', exit: { code: 0 } });
  expect(killed.view).toMatchObject({ state: 'crashed', exit: { signal: 'SIGKILL' } });
  expect(markers()).toEqual([]);
});

test('an etcd node cannot be paused without signals', () => {
  const launch = {
    engine: 'etcd',
    settings: settingsOf(cluster.folder, 1),
    logPath: cluster.folder.logPath(1),
  };
  const request = vi.fn();
  expect(() => controlProcess(launch, 'request').methods.pause(request)).toThrow(
    /^n1 cannot be paused: etcd needs SIGSTOP.*Cut the node's links instead/,
  );
  expect([request.mock.calls, markers()]).toEqual([[], []]);
});
