// Another cluster takes a node's port between the choice and the start: the panel's moves, and the console goes with it.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { createPanelHost, type PanelHost } from '../../../src/backend/local-backend.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { freeFirstPort } from '../../support/free-ports.ts';
import { program } from './harness.ts';

let root: string;
let host: PanelHost;
let intruder = 0;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'quorumlab-moved-'));
  const launcher = createChildProcessLauncher({ entryPath: await program('engine-node.js') });
  host = await createPanelHost({
    lessonsDir: 'lessons',
    launcher: {
      ...launcher,
      launch(options) {
        const { settings, listener } = options;
        if (intruder !== 0) return launcher.launch(options);
        intruder = -1;
        const ended = { code: 1, signal: null, errorTail: 'listen EADDRINUSE: address already in use' };
        return launcher.launch({
          ...options,
          settings: {
            ...{ ...settings, clusterId: 'another', dataDir: join(root, 'another') },
            peers: settings.peers.filter(({ id }) => id === settings.nodeId),
          },
          listener: {
            onSpawned(pid) {
              intruder = pid;
              listener.onSpawned(pid);
            },
            // Once it serves, there is no port left for the one that was wanted.
            onMessage: ({ type }) => type === 'status' && listener.onExit(ended),
            onLine: () => {},
            onExit: () => {},
          },
        });
      },
    },
    ...{ dataDir: root, host: 'browser', version: '0.0.0', runtime: 'test', ports: await freeFirstPort() },
  });
  await host.started;
});

afterAll(async () => {
  await host.close();
  process.kill(intruder, 'SIGKILL');
  rmSync(root, { recursive: true, force: true });
});

it('the console finds the nodes on their new ports', async () => {
  const { lines, ok } = await host.call('console:execute', { line: 'set colour blue' });
  expect(lines.map(({ text }) => text)).toEqual(['OK']);
  expect(ok).toBe(true);
  const { nodes } = await host.call('cluster:view', undefined);
  const client = createClient({ addresses: nodes.map(({ process }) => process.clientAddress) });
  expect(await client.get('colour')).toMatchObject({ value: 'blue' });
  client.close();
});
