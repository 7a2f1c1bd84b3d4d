// A first start that was cut at any point has lost nothing, so the node still forms or joins its cluster. [E14]
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Keyspace } from '../../../engine/kv/keyspace.ts';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { writeRecoveredNode } from '../../../engine/node/disk/recovered-node.ts';
import { startNode } from '../../../engine/node/node.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { parseNodeConfig } from '../../../engine/protocol/control/node-config.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { openStorage } from '../../../engine/storage/open-storage.ts';
import { freePort } from '../../support/free-ports.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';
import { NODE_SETTINGS, startCluster, stopWithoutTransfer } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

/** Returns a directory for each distinct state that a kill or a power cut during a start on `source` can leave. */
async function cutDirectories(source = temporaryDirectory()): Promise<string[]> {
  const fs = createMemoryFileSystem();
  for (const name of readdirSync(source)) fs.plant(`/data/${name}`, readFileSync(join(source, name)));
  const random = seededRandom(1);
  const states = new Map();
  fs.onStep(() => {
    for (const disk of [fs.afterKill(), fs.afterPowerCut(random), fs.afterPowerCut(random)]) {
      const files = disk.paths().map((path) => [basename(path), disk.contentOf(path)]);
      states.set(String(files.map(([name, bytes]) => [name, bytes.length > 0, bytes.some(Boolean)])), files);
    }
  });
  const { log } = await openStorage({
    fs,
    folder: '/data',
    clock: PROCESS_CLOCK,
    segmentBytes: NODE_SETTINGS.logSegmentBytes,
    onFatal: (error) => expect.fail(error.message),
    load: async (_snapshot, reader) => {
      while ((await reader.read()) !== null);
    },
    reset: () => {},
  });
  await new Promise(setImmediate);
  fs.onStep(null);
  await log.close();
  expect(states.size).toBeGreaterThan(5);
  const parent = temporaryDirectory();
  return [...states.values()].map((files, at) => {
    const directory = join(parent, String(at));
    mkdirSync(directory);
    for (const [name, bytes] of files) writeFileSync(join(directory, name), bytes);
    return directory;
  });
}

async function start(settings, otherPeers = []) {
  const [client, peer] = [await freePort(), await freePort()];
  const config = parseNodeConfig({
    ...NODE_SETTINGS,
    ...settings,
    client: { port: client },
    peer: { port: peer },
    peers: [...otherPeers, { id: settings.nodeId, client: `127.0.0.1:${client}`, peer: `127.0.0.1:${peer}` }],
  });
  const log = { info: () => {}, warn: () => {} };
  const node = await startNode(config, { events: () => {}, fatal: () => {}, log });
  expect(node.status().raft.refetching, String(readdirSync(config.dataDir))).toBeNull();
  return node;
}

async function expectEachToCommit(directories: string[], clusterId: string): Promise<void> {
  for (const dataDir of directories) {
    const node = await start({ clusterId, nodeId: 1, dataDir });
    const client = new JsonClient(node.clientAddress);
    await expect
      .poll(() => client.ask({ command: 'set', key: 'a', value: 1 }))
      .toMatchObject({ status: 'ok' });
    client.close();
    await stopWithoutTransfer(node);
  }
}

test('[E14] an initial member forms its cluster', async () => {
  await expectEachToCommit(await cutDirectories(), 'test');
});

test('[E14] [W15] a recovered node forms its cluster', async () => {
  const source = temporaryDirectory();
  const recovered = { nodeId: 1, keyspace: new Keyspace(), index: 5, term: 1, clockAheadMs: 0 };
  const clusterId = await writeRecoveredNode(createNodeFileSystem(), source, recovered);
  await expectEachToCommit(await cutDirectories(source), clusterId);
});

test('[E14] a new member joins its cluster', async () => {
  const cluster = await startCluster(1);
  const { node: leader } = await cluster.elected();
  const client = new JsonClient(leader.clientAddress);
  onTestFinished(() => {
    client.close();
    return cluster.close();
  });
  for (const [at, dataDir] of (await cutDirectories()).entries()) {
    const nodeId = at + 2;
    const node = await start({ clusterId: 'test', nodeId, dataDir, join: true }, leader.config.peers);
    const add = {
      command: 'member_add',
      node_id: nodeId,
      client_address: node.clientAddress,
      peer_address: node.peerAddress,
    };
    await expect.poll(() => client.ask(add)).toMatchObject({ status: 'ok' });
    await expect.poll(() => node.status().raft.lastApplied).toBe(leader.status().raft.lastIndex);
    await expect
      .poll(() => client.ask({ command: 'member_remove', node_id: nodeId }))
      .toMatchObject({ status: 'ok' });
    await stopWithoutTransfer(node);
  }
});
