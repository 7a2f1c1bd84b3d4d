// When a node takes snapshots and what it keeps, with a real log and snapshot store: after failures, restarts and transfers.
import { expect, test } from 'vitest';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import { RaftLog } from '../../../../engine/raft/log.ts';
import type { Raft } from '../../../../engine/raft/raft.ts';
import { EntryKind, type InstallSnapshot } from '../../../../engine/raft/types.ts';
import { NodeSnapshots } from '../../../../engine/replica/driver/node-snapshots.ts';
import { createFaultyFileSystem } from '../../../../engine/storage/files/faulty-file-system.ts';
import { createMemoryFileSystem } from '../../../../engine/storage/files/memory-file-system.ts';
import { SnapshotStore } from '../../../../engine/storage/snapshots/snapshot-store.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { openMemoryLog } from '../../storage/memory-log-store.ts';

const ENTRY_BYTES = 100;
/** A snapshot is due after this many entries. */
const INTERVAL = 100;
const configuration = { voters: [1, 2], votersOutgoing: [], learners: [] };

async function startNode() {
  const clock = new FakeClock();
  const fs = createFaultyFileSystem(createMemoryFileSystem(), { clock });
  await fs.mkdir('/data');
  const store = await SnapshotStore.open({ fs, folder: '/data' });
  const log = new RaftLog({ lastIncludedIndex: 0, lastIncludedTerm: 0, entries: [], commitIndex: 0 });
  const raft = {
    log,
    currentTerm: 1,
    matchedByAll: Number.POSITIVE_INFINITY,
    get logBytes() {
      return log.bytes;
    },
    get commitIndex() {
      return log.commitIndex;
    },
    appliedPoint: () => ({ index: log.lastApplied, term: 1, configuration }),
    indexBeforeNewest: (bytes: number) => log.indexBeforeNewest(bytes),
    compact: (index: number) => log.compact(index),
    installSnapshot: (point: { index: number; term: number }) => {
      log.restore(point);
      return true;
    },
  };
  const snapshots = new NodeSnapshots({
    clock,
    config: parseNodeConfig({
      clusterId: 'test',
      nodeId: 1,
      dataDir: '/data',
      client: { port: 0 },
      peer: { port: 0 },
      peers: [{ id: 1, peer: 'n1:1', client: 'n1:2' }],
      snapshotLogBytes: INTERVAL * ENTRY_BYTES,
      snapshotTrailingBytes: 10 * ENTRY_BYTES,
    }),
    raft: raft as unknown as Raft,
    store: openMemoryLog().store,
    snapshots: store,
    keyspace: new Keyspace(),
    send: () => {},
    wake: () => {},
    record: () => {},
  });
  const append = (count: number, applied = count): void => {
    for (let added = 0; added < count; added++)
      log.append({
        index: log.lastIndex + 1,
        term: 1,
        kind: EntryKind.noop,
        data: new Uint8Array(ENTRY_BYTES - 24),
      });
    log.commitTo(log.lastIndex);
    log.lastApplied += applied;
  };
  /** Advances the clock, lets the node do what is due, and returns the indexes of its snapshots. */
  const run = async (ms = 0): Promise<number[]> => {
    clock.pass(ms);
    snapshots.watch(clock.ms);
    while (snapshots.writtenBytes !== null || snapshots.isTransferBusy) await new Promise(setImmediate);
    return snapshots.onDisk.map(({ index }) => index);
  };
  return { fs, store, log, raft, snapshots, append, run };
}

/** Returns a snapshot at `index` in two chunks. */
async function chunksAt(index: number): Promise<[InstallSnapshot, InstallSnapshot]> {
  const leader = await startNode();
  leader.append(index);
  await leader.snapshots.take();
  const [snapshot] = leader.store.snapshots;
  if (snapshot === undefined) throw new Error('the leader took no snapshot');
  const { sizeBytes: totalBytes } = snapshot;
  const chunk = async (offset: number, bytesMax: number): Promise<InstallSnapshot> => ({
    type: 'InstallSnapshot',
    from: 2,
    to: 1,
    term: 1,
    lastIncludedIndex: index,
    lastIncludedTerm: 1,
    configuration,
    offset,
    data: await leader.store.readChunk(snapshot, { offset, bytesMax }),
    done: offset > 0,
    totalBytes,
  });
  return [await chunk(0, 10), await chunk(10, totalBytes)];
}

test('[S2] a failed snapshot is counted, and retried with backoff without further writes', async () => {
  const { fs, snapshots, append, run } = await startNode();
  fs.setFaults([{ id: 'full', operations: ['write'], effect: { kind: 'error', code: 'ENOSPC' } }]);
  append(INTERVAL);
  const failures: number[] = [];
  for (const ms of [0, 999, 1, 1999, 1]) {
    await run(ms);
    failures.push(snapshots.status.failedTotal);
  }
  expect(failures).toEqual([1, 1, 2, 2, 3]);
  fs.setFaults([]);
  expect(await run(4000)).toEqual([INTERVAL]);
});

test('[S10] after a restart, a snapshot waits for the replay, and later entries count toward the next one', async () => {
  const { append, run } = await startNode();
  append(150, 5);
  expect(await run()).toEqual([]);
  append(60, 145);
  expect(await run()).toEqual([150]);
  append(39, 99);
  expect(await run()).toEqual([150]);
  append(1);
  expect(await run()).toEqual([250, 150]);
});

test('[S10] a leader keeps the entries after the snapshot that it is sending when it takes the next one', async () => {
  const { raft, log, append, run } = await startNode();
  append(INTERVAL);
  await run();
  raft.matchedByAll = INTERVAL;
  append(INTERVAL + 20);
  expect(await run()).toEqual([220, 100]);
  expect(log.lastIncludedIndex).toBe(INTERVAL);
  // The limit is one interval and eight times the trailing entries.
  append(INTERVAL);
  await run();
  expect(log.lastIndex - log.lastIncludedIndex).toBe(INTERVAL + 80);
});

test('[S10] a follower takes no snapshot while it receives one, and the next interval starts at that one', async () => {
  const { snapshots, append, run } = await startNode();
  const [first, last] = await chunksAt(1000);
  append(INTERVAL);
  await run();
  append(INTERVAL);
  snapshots.carryOut([], [first]);
  expect(await run()).toEqual([100]);
  expect(snapshots.status).toMatchObject({ isReceiving: true, receivedTotal: 0 });
  snapshots.carryOut([], [last]);
  expect(await run()).toEqual([1000, 100]);
  expect(snapshots.status).toMatchObject({ isReceiving: false, receivedTotal: 1 });
  append(INTERVAL);
  expect(await run()).toEqual([1100, 1000]);
});

test('[S5] a partial snapshot is found after a restart, and deleted when the log overtakes it', async () => {
  const { fs, snapshots, append, run } = await startNode();
  snapshots.carryOut([], [(await chunksAt(50))[0]]);
  append(49);
  await run();
  expect((await SnapshotStore.open({ fs, folder: '/data' })).partialIndex).toBe(50);
  append(1);
  await run();
  expect([await fs.readdir('/data'), snapshots.status.isReceiving]).toEqual([[], false]);
});
