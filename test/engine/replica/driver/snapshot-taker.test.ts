// What stays of the log in memory when a snapshot has been taken?
import { expect, test, vi } from 'vitest';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { snapshotIntervalOf } from '../../../../engine/protocol/control/snapshot-settings.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import {
  SnapshotTaker,
  type SnapshotTakerOptions,
} from '../../../../engine/replica/driver/snapshot-taker.ts';

const TRAILING_BYTES = 100;

/** The index up to which the log was compacted. Entries have 10 bytes, and 1,000 of them are applied. */
async function compactedWhen(matchedByAll: number): Promise<number> {
  let compacted = 0;
  const options = {
    clock: PROCESS_CLOCK,
    raft: {
      ...{ matchedByAll, logBytes: 10_000 },
      log: { bytesAfter: () => 50 },
      appliedPoint: () => ({ index: 1000, term: 1, configuration: { voters: [1], learners: [] } }),
      indexBeforeNewest: (bytes: number) => 1000 - bytes / 10,
      compact: (index: number) => {
        compacted = index;
      },
    },
    store: { compact: async () => {} },
    snapshots: {
      ...{ snapshots: [{ lastIncludedIndex: 995 }], compactableIndex: 0 },
      begin: async () => ({ write: async () => {}, finish: async () => {}, abort: async () => {} }),
    },
    keyspace: new Keyspace(),
    ...{ logBytes: 0, trailingBytes: TRAILING_BYTES, onTaken: () => {} },
    onFailed: (error: unknown) => expect.fail(String(error)),
  };
  await new SnapshotTaker(options as unknown as SnapshotTakerOptions).take();
  return compacted;
}

test('[S10] what a follower still needs stays in the log, up to eight times as much as usual', async () => {
  // Nobody follows.
  expect(await compactedWhen(Number.POSITIVE_INFINITY)).toBe(990);
  expect(await compactedWhen(993)).toBe(990);
  expect(await compactedWhen(950)).toBe(950);
  expect(await compactedWhen(3)).toBe(1000 - (8 * TRAILING_BYTES) / 10);
});

test('[S10] a snapshot is due when short entries have copied a long value again and again', () => {
  const keyspace = new Keyspace();
  const appliedPoint = vi.fn(() => ({ index: 0 }));
  const options = { clock: PROCESS_CLOCK, raft: { logBytes: 0, appliedPoint }, keyspace, logBytes: 1024 };
  const taker = new SnapshotTaker(options as unknown as SnapshotTakerOptions);
  const append = (index: number, value: string) =>
    keyspace.apply(
      index,
      1,
      encodeProposal({ command: { type: 'append', key: 'k', value }, session: null }).data,
    );
  append(1, 'x'.repeat(1000));
  append(2, 'y');
  expect(keyspace.workBytes).toBeGreaterThan(3000);
  taker.watch();
  expect(appliedPoint).not.toHaveBeenCalled();
  vi.spyOn(keyspace, 'workBytes', 'get').mockReturnValue(1024 ** 3);
  taker.watch();
  expect(appliedPoint).toHaveBeenCalledOnce();
});

test.each([
  [1024, false],
  [32 * 1024 * 1024, true],
])(
  '[S10] the log grows by %d bytes while a snapshot is written; it hurries: %s',
  async (grownBytes, hurries) => {
    const point = { index: 1, term: 1, configuration: { voters: [1], learners: [] } };
    const raft = {
      logBytes: 0,
      log: { bytesAfter: () => 0 },
      appliedPoint: () => point,
      indexBeforeNewest: () => 0,
      compact: () => {},
    };
    const write = async () => {
      raft.logBytes = grownBytes;
    };
    const writer = { write, hurry: vi.fn(), finish: async () => {} };
    const keyspace = new Keyspace();
    const command = { type: 'append', key: 'k', value: 'v' } as const;
    keyspace.apply(1, 1, encodeProposal({ command, session: null }).data);
    const options = {
      ...{ clock: PROCESS_CLOCK, raft, keyspace, logBytes: 0, trailingBytes: 0, onTaken: () => {} },
      snapshots: { snapshots: [], compactableIndex: 0, begin: async () => writer },
    };
    expect(await new SnapshotTaker(options as unknown as SnapshotTakerOptions).take()).toBeNull();
    expect(writer.hurry.mock.calls.length > 0).toBe(hurries);
  },
);

test.each([
  [{}, 10, 64],
  [{}, 100, 100],
  [{}, 1000, 256],
  [{ snapshotLogBytes: 64 }, 1000, 64],
  [{ snapshotLogBytes: 8 }, 1000, 8],
  [{ snapshotLogBytes: 64, snapshotLogBytesMax: 0 }, 1000, 64],
  [{ snapshotLogBytes: 8, snapshotLogBytesMax: 500 }, 1000, 500],
])('[S10] with %o and a snapshot of %d MiB, the next is due after %d MiB of log', (settings, size, due) => {
  const MIB = 1024 * 1024;
  const config = Object.fromEntries(Object.entries(settings).map(([name, mib]) => [name, Number(mib) * MIB]));
  const raft = {
    logBytes: due * MIB - 1,
    log: { lastIndex: 1, lastApplied: 1 },
    appliedPoint: vi.fn(() => ({ index: 0 })),
  };
  const taker = new SnapshotTaker({
    clock: PROCESS_CLOCK,
    raft,
    keyspace: new Keyspace(),
    snapshots: { snapshots: [{ sizeBytes: size * MIB }] },
    ...snapshotIntervalOf(config),
  } as unknown as SnapshotTakerOptions);
  taker.watch();
  expect(raft.appliedPoint).not.toHaveBeenCalled();
  raft.logBytes++;
  taker.watch();
  expect(raft.appliedPoint).toHaveBeenCalledOnce();
});
