// Writes and reads the app's data directory through the app's backend, for both the generator and the tests.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ByteString } from '../../engine/protocol/bytes/byte-string.ts';
import { clusterDirIn } from '../../src/backend/app-paths.ts';
import { createPanelHost, type PanelHost } from '../../src/backend/local-backend.ts';
import { createChildProcessLauncher } from '../../src/cluster/local/child-process-launcher.ts';
import { importRelease } from './release-sandbox.ts';

export const APP_ARCHIVE = 'app-directory.tbr';

const CURRENT = { clusterDirIn, createPanelHost, createChildProcessLauncher };
const KEYS = ['early', 'count', 'deleted', 'expiring', 'binary', 'filler', 'late'];
const DEADLINE_MS = 60_000;

export function appOf(checkout: string): Promise<typeof CURRENT> {
  return importRelease(
    checkout,
    'src/backend/app-paths.ts',
    'src/backend/local-backend.ts',
    'src/cluster/local/child-process-launcher.ts',
  );
}

/** Starts the cluster in `directory`, calls `use` once every node has caught up, and then stops the cluster. */
export async function withApp<Result>(
  entryPath: string,
  directory: string,
  use: (backend: PanelHost) => Promise<Result>,
  app = CURRENT,
): Promise<Result> {
  const backend = await app.createPanelHost({
    launcher: app.createChildProcessLauncher({ entryPath }),
    dataDir: app.clusterDirIn(directory),
    ports: 'any',
    lessonsDir: 'lessons',
    host: 'browser',
    version: '0.0.0',
    runtime: 'test',
  });
  try {
    await backend.started;
    await converge(backend);
    return await use(backend);
  } finally {
    await backend.close();
  }
}

async function converge(backend: PanelHost): Promise<void> {
  const deadline = performance.now() + DEADLINE_MS;
  for (;;) {
    const states = (await backend.call('cluster:view', undefined)).nodes.map(({ status }) => status?.raft);
    const leader = states.find((raft) => raft?.role === 'leader');
    if (leader && states.every((raft) => raft?.lastApplied === leader.lastIndex)) return;
    assert.ok(performance.now() < deadline, `The nodes did not catch up: ${JSON.stringify(states)}`);
    await sleep(50);
  }
}

/** Writes enough for every node to take snapshots and compact its log, followed by entries that are only in the log. */
export async function fillApp(backend: PanelHost): Promise<void> {
  const lines = [
    'set early "é <b>"',
    'incr count',
    'set deleted 1',
    'set expiring 1',
    'expire expiring 2000000000',
    String.raw`set binary "\xff\x00"`,
    ...Array(140).fill(`set filler ${'x'.repeat(50_000)}`),
    'set filler done',
    'incr count',
    'del deleted',
    'set late 1',
  ];
  for (const line of lines) {
    const reply = await backend.call('console:execute', { line });
    assert.ok(reply.ok, `"${line.slice(0, 40)}": ${JSON.stringify(reply.lines)}`);
  }
}

/** Returns each node's own copy of the keys. */
export async function readApp(backend: PanelHost): Promise<Record<string, unknown>> {
  const records: Record<string, unknown> = {};
  for (const {
    process: { nodeId },
  } of (await backend.call('cluster:view', undefined)).nodes) {
    for (const key of KEYS)
      records[`n${nodeId} ${key}`] = await backend.call('keys:read', { key: key as ByteString, nodeId });
  }
  return records;
}
