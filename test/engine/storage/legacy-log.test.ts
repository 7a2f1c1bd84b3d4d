// The migration of a log that only release d06619e has opened. [K12]
import { expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { decodeProposal, encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { EntryKind } from '../../../engine/raft/types.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { LOG_OF_0_11 } from '../../../src/sandbox/log-emulation.ts';
import { appended, batchOf } from './log-store-contract.ts';

function open(fs: MemoryFileSystem) {
  const onFatal = (error: Error) => expect.fail(error.message);
  return openFileLog({
    fs,
    folder: '/log',
    clock: PROCESS_CLOCK,
    segmentBytes: 1024,
    idleMarkMs: 0,
    onFatal,
  });
}

function append(
  index: number,
  term: number,
  session: Parameters<typeof encodeProposal>[0]['session'] = null,
) {
  const { data } = encodeProposal({ command: { type: 'append', key: 'k', value: 'v' }, session });
  return { index, term, kind: EntryKind.command, data };
}

/** Release d06619e wrote segments in format 1, but no `newest-segments` file. */
async function logOf(entries: ReturnType<typeof append>[], { isLegacy = true, format = 1 } = {}) {
  const written = createMemoryFileSystem({ emulation: format === 1 ? LOG_OF_0_11 : undefined });
  const { store } = await open(written);
  await appended(store, batchOf(entries, { currentTerm: 2, votedFor: 1, commitIndex: 1 }));
  await store.close();
  if (isLegacy) await written.unlink('/log/newest-segments');
  const fs = createMemoryFileSystem();
  await fs.mkdir('/log');
  for (const path of written.paths()) fs.plant(path, written.contentOf(path));
  return fs;
}

async function legacyIndexes(fs: MemoryFileSystem) {
  const { store, recovered } = await open(fs);
  await store.close();
  return recovered.entries.filter(({ data }) => decodeProposal(data).isLegacy).map(({ index }) => index);
}

it('marks the entries of the old release at every open, and not those that replace or follow them', async () => {
  const fs = await logOf([append(1, 1), append(2, 2), append(3, 2)]);
  expect(await legacyIndexes(fs)).toEqual([1, 2, 3]);
  const { store } = await open(fs);
  await appended(
    store,
    batchOf([append(3, 3), append(4, 3)], { currentTerm: 3, votedFor: 2, commitIndex: 2 }),
  );
  await store.close();
  expect(await legacyIndexes(fs)).toEqual([1, 2]);
});

it('leaves a log of a later release alone', async () => {
  expect(await legacyIndexes(await logOf([append(1, 1)], { isLegacy: false }))).toEqual([]);
});

it('leaves a log in format 2 alone, even if its other files were deleted', async () => {
  expect(await legacyIndexes(await logOf([append(1, 1)], { format: 2 }))).toEqual([]);
});

it('leaves a log alone whose sessions show that its other files were deleted', async () => {
  const session = { session: { index: 1, openedAt: 1 }, sequence: 1, pendingFrom: 1 };
  expect(await legacyIndexes(await logOf([append(1, 1), append(2, 1, session)]))).toEqual([]);
});

it('survives a kill or a power cut after every file system call of the first open', async () => {
  const fs = await logOf([append(1, 1), append(2, 2)]);
  const random = seededRandom(1);
  const crashed: MemoryFileSystem[] = [];
  fs.onStep(() => {
    crashed.push(fs.afterKill(), ...Array.from({ length: 8 }, () => fs.afterPowerCut(random)));
  });
  await legacyIndexes(fs);
  expect(crashed.length).toBeGreaterThan(40);
  for (const disk of crashed) expect(await legacyIndexes(disk)).toEqual([1, 2]);
});
