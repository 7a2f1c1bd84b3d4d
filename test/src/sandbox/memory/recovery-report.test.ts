import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { predictRecovery } from '../../../../engine/replica/runtime/predict-recovery.ts';
import { createMemoryFileSystem } from '../../../../engine/storage/files/memory-file-system.ts';
import { createMemoryHost } from '../../../../src/sandbox/memory/memory-host.ts';
import { dataDirOf, MemoryCluster } from './memory-cluster.ts';

const requestOf = (nodeId: number) => ({
  folder: dataDirOf(nodeId),
  clusterId: 'memory',
  nodeId,
  wasMember: true,
});

/** Starts a cluster. `id` is a follower. */
async function setUp(seed = 1, snapshotTrailingBytes = 0) {
  const host = createMemoryHost({
    seed,
    configure: (config) => ({ ...config, logSegmentBytes: 1024, snapshotTrailingBytes }),
  });
  const cluster = await new MemoryCluster(host).start();
  await host.advance(1000);
  const { leader } = cluster;
  const id = cluster.ids.find((each) => each !== leader);
  const write = async (count: number) => {
    for (let done = 0; done < count; done++) await cluster.command(leader, `SET k${done} ${'v'.repeat(100)}`);
    await host.advance(100);
  };
  const kill = (nodeId = id) => {
    cluster.node(nodeId).process.kill();
    return host.idle();
  };
  const restart = async (nodeId = id) => {
    await cluster.start(nodeId);
    await host.advance(1000);
    return cluster.node(nodeId).status.recovery;
  };
  const act = (action: object, nodeId = id) => cluster.ask(nodeId, { type: 'act', action });
  const inject = (operation: string, kind: string) =>
    cluster.ask(id, {
      type: 'setFaults',
      faults: { disk: [{ id: 'disk', operations: [operation], effect: { kind } }], links: [] },
    });
  return { host, cluster, leader, id, write, kill, restart, act, inject };
}

test('after random disk faults, the prediction equals the recovery and changes no file', async () => {
  const kinds = new Set<string>();
  for (let seed = 1; seed <= 30; seed++) {
    const { host, id, write, kill, restart, act, inject } = await setUp(seed);
    const { next } = new Random(seed);
    const below = (limit: number) => Math.floor(next() * limit);
    for (let snapshots = below(3); snapshots > 0; snapshots--) {
      await write(2 + below(5));
      await act({ kind: 'snapshot' });
    }
    await write(below(5));
    const fault = [
      ['write', 'shortWrite'],
      ['write', 'bitFlip'],
      ['sync', 'lyingSync'],
    ][below(4)];
    if (fault !== undefined) await inject(fault[0], fault[1]);
    await write(2);
    await act({ kind: 'powerCut', seed });
    await kill();
    const fs = host.fileSystemOf(dataDirOf(id));
    for (let damaged = below(3); damaged > 0; damaged--) {
      const paths = fs.paths().filter((path) => /\.(log|snap)$/.test(path));
      const path = paths[below(paths.length)];
      const bytes = fs.contentOf(path);
      bytes[below(bytes.length)] ^= 1 << below(8);
      if (below(4) === 0) await fs.unlink(path);
      else fs.plant(path, bytes);
    }
    const contents = () =>
      fs.paths().map((path) => `${path} ${Buffer.from(fs.contentOf(path)).toString('hex')}`);
    const before = contents();
    const prediction = await predictRecovery(fs, requestOf(id), null);
    expect(contents(), `seed ${seed}`).toEqual(before);
    const { steps, catchUp } = await restart();
    expect(prediction, `seed ${seed}`).toEqual({ outcome: 'recovered', steps });
    expect(catchUp.state, `seed ${seed}`).toBe('complete');
    for (const { kind } of steps) kinds.add(kind);
    await host.close();
  }
  expect([...kinds]).toEqual(
    expect.arrayContaining([
      'skipSnapshot',
      'skipCorrupt',
      'discardTorn',
      'discardCorrupt',
      'discardLog',
      'suspendVoting',
    ]),
  );
});

test('a node reports the entries that it lost and fetched, but no later write', async () => {
  const { host, cluster, leader, id, write, kill, restart } = await setUp();
  await write(4);
  expect(cluster.node(id).status.recovery).toBeUndefined();
  await kill();
  await host.launcher.runTask([
    '--corrupt-record',
    JSON.stringify({ folder: dataDirOf(id), index: 3, seed: 1 }),
  ]);
  await write(1);
  await restart();
  await write(1);
  await host.advance(500);
  expect(cluster.node(id).status.recovery).toMatchObject({
    steps: [
      { kind: 'readLog', entries: { from: 1, to: 2 } },
      { kind: 'discardCorrupt' },
      { kind: 'restoreVote', term: 1 },
      { kind: 'suspendVoting', entries: { from: 3, to: 5 } },
    ],
    catchUp: { state: 'complete', sources: [leader], entries: { from: 3, to: 6 }, truncated: null },
  });
  await kill();
  expect((await restart()).catchUp).toMatchObject({ state: 'complete', sources: [], entries: null });
});

test('a node without a data directory reports the snapshot and the entries after it', async () => {
  const { host, leader, id, write, kill, restart, act } = await setUp();
  await write(4);
  await act({ kind: 'snapshot' }, leader);
  await write(2);
  await kill();
  host.removeDirectory(dataDirOf(id));
  const { steps, catchUp } = await restart();
  expect(steps).toContainEqual({ kind: 'suspendVoting', entries: null });
  expect(await predictRecovery(createMemoryFileSystem(), requestOf(id), null)).toMatchObject({ steps });
  expect(catchUp).toMatchObject({ state: 'complete', snapshotIndex: 5, entries: { from: 6, to: 7 } });
});

test('a start replays only the entries after its snapshot', async () => {
  const { host, write, kill, restart, act } = await setUp();
  const replayed = async () => {
    await host.advance(1000);
    await kill();
    return (await restart()).times.replayedEntries;
  };
  await write(6);
  expect(await replayed()).toBe(7);
  await act({ kind: 'snapshot' });
  expect(await replayed()).toBe(0);
  await write(2);
  expect(await replayed()).toBe(2);
});

test('[S4] compaction empties the log in memory, but the files still reach back to the older snapshot', async () => {
  const { host, cluster, id, write, kill, restart, act } = await setUp(1, 100_000);
  const status = () => cluster.node(id).status;
  await write(20);
  await act({ kind: 'snapshot' });
  expect(status().raft.firstIndex).toBe(1);
  expect(status().compaction.coveredBytes).toBe(status().raft.logBytes);
  await act({ kind: 'snapshot', compact: true });
  expect(status().raft.firstIndex).toBe(22);
  await write(20);
  await act({ kind: 'snapshot', compact: true });
  expect(status()).toMatchObject({ raft: { firstIndex: 42, logBytes: 0 }, compaction: { coveredBytes: 0 } });
  const { firstStoredIndex } = status().compaction;
  expect(firstStoredIndex).toBeGreaterThan(1);
  expect(firstStoredIndex).toBeLessThanOrEqual(22);
  await kill();
  const fs = host.fileSystemOf(dataDirOf(id));
  fs.plant(
    fs
      .paths()
      .filter((path) => path.endsWith('.snap'))
      .sort()[1],
    new Uint8Array(100),
  );
  expect(await restart()).toMatchObject({
    steps: [
      { kind: 'skipSnapshot' },
      { kind: 'loadSnapshot', index: 21 },
      { kind: 'readLog', entries: { from: 22, to: 41 } },
      { kind: 'restoreVote' },
    ],
    catchUp: { state: 'complete', sources: [] },
  });
  expect(status().compaction.firstStoredIndex).toBe(firstStoredIndex);
});

test('a former leader reports the uncommitted entries that its successor replaced', async () => {
  const { cluster, leader, write, kill, restart } = await setUp();
  const others = cluster.ids.filter((id) => id !== leader);
  for (const id of others) await cluster.node(id).process.pause();
  await write(1);
  for (const id of cluster.ids) await kill(id);
  expect((await restart(others[0])).catchUp.state).toBe('waiting');
  await restart(others[1]);
  expect(cluster.node(cluster.leader).status.recovery.catchUp.state).toBe('elected');
  expect((await restart(leader)).catchUp).toMatchObject({
    truncated: { from: 2, to: 2 },
    entries: { from: 2, to: 2 },
  });
});

test.each([
  [{ nodeId: 9 }, 'belongs to n9'],
  [{ origin: 5 }, 'is a snapshot of another cluster'],
])('a start is predicted to fail if node.json has %o, without taking the lock', async (change, message) => {
  const { host, leader, write, act } = await setUp();
  await write(1);
  await act({ kind: 'snapshot' }, leader);
  const owner = { clusterId: 'memory', nodeId: leader, founders: [], promiseMs: 0, ...change };
  const report = await predictRecovery(host.fileSystemOf(dataDirOf(leader)), requestOf(leader), owner);
  expect(report).toEqual({ outcome: 'failed', message: expect.stringContaining(message) });
});
