// A follower's disk fails once while a snapshot comes in: what the leader sends again is taken all the same.
import { expect, test } from 'vitest';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import type { DiskOperation } from '../../../../engine/protocol/control/faults.ts';
import { ValueKind } from '../../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import type { Raft } from '../../../../engine/raft/raft.ts';
import type { InstallSnapshotResponse } from '../../../../engine/raft/types.ts';
import {
  SnapshotReceiver,
  type SnapshotReceiverOptions,
} from '../../../../engine/replica/driver/snapshot-receiver.ts';
import {
  createFaultyFileSystem,
  type FaultyFileSystem,
} from '../../../../engine/storage/files/faulty-file-system.ts';
import { createMemoryFileSystem } from '../../../../engine/storage/files/memory-file-system.ts';
import { SnapshotStore } from '../../../../engine/storage/snapshots/snapshot-store.ts';
import type { LogStore } from '../../../../engine/storage/types.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { bytesOf } from '../../kv/machine.ts';

const FOLDER = '/data';
const CHUNK_BYTES = 1024 * 1024;
const IDENTITY = {
  lastIncludedIndex: 50,
  lastIncludedTerm: 1,
  configuration: { voters: [1, 2], votersOutgoing: [], learners: [] },
};

/** With a probability of a half, a fault hits the call for which `random` gives 0. */
async function emptyStore(random = () => 0): Promise<{ fs: FaultyFileSystem; store: SnapshotStore }> {
  const fs = createFaultyFileSystem(createMemoryFileSystem(), { clock: { ...PROCESS_CLOCK, random } });
  await fs.mkdir(FOLDER);
  return { fs, store: await SnapshotStore.open({ fs, folder: FOLDER }) };
}

/** A leader's file of four chunks. */
async function leaderStore(): Promise<SnapshotStore> {
  const keyspace = new Keyspace();
  const value = 'x'.repeat(3 * CHUNK_BYTES + 1000);
  const command = { type: 'set', key: 'large', value, kind: ValueKind.bytes } as const;
  keyspace.apply(50, 1, encodeProposal({ command, session: null }).data);
  const { store } = await emptyStore();
  const writer = await store.begin(IDENTITY);
  await writer.write(bytesOf(keyspace));
  await writer.finish();
  return store;
}

const FAILING: [DiskOperation, number][] = [
  ['open', 1],
  ['write', 2],
  ['sync', 1],
  ['sync', 2],
  ['read', 1],
  ['rename', 1],
  ['syncFolder', 1],
];

test.each(FAILING)('[S5] %s fails, time %i: what is sent again is taken in', async (operation, time) => {
  const leader = await leaderStore();
  const [snapshot] = leader.snapshots;
  if (snapshot === undefined) throw new Error('no snapshot');
  let calls = 0;
  const { fs, store: snapshots } = await emptyStore(() => (++calls === time ? 0 : 1));
  const answers: InstallSnapshotResponse[] = [];
  const failures: unknown[] = [];
  let keys = 0;
  const options: Partial<SnapshotReceiverOptions> = {
    nodeId: 2,
    raft: { commitIndex: 0, currentTerm: 1, installSnapshot: () => true } as unknown as Raft,
    store: { restartAt: () => Promise.resolve() } as unknown as LogStore,
    snapshots,
    restore: ({ records }) => {
      keys = records.size;
    },
    send: (messages) => void answers.push(...(messages as InstallSnapshotResponse[])),
    onInstalled: () => {},
    onFailed: (error) => void failures.push(error),
  };
  const receiver = new SnapshotReceiver(options as SnapshotReceiverOptions);

  const effect = { kind: 'error', code: 'ENOSPC' } as const;
  fs.setFaults([{ id: 'once', operations: [operation], effect, countMax: 1, probability: 0.5 }]);
  let offset = 0;
  for (let sent = 1; keys === 0; sent++) {
    if (sent > 20) throw new Error(`not taken in: ${failures}`);
    const data = await leader.readChunk(snapshot, { offset, bytesMax: CHUNK_BYTES });
    const told = answers.length + failures.length;
    receiver.take({
      ...{ type: 'InstallSnapshot', from: 1, to: 2, term: 1, ...IDENTITY, offset, data },
      ...{ done: offset + data.length === snapshot.sizeBytes, totalBytes: snapshot.sizeBytes },
    });
    await waitUntil('it answers or fails', () => answers.length + failures.length > told);
    offset = answers.at(-1)?.offset ?? 0;
  }
  expect(failures).toHaveLength(1);
  await receiver.close();
});
