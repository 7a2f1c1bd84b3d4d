// A lying fsync on a node that takes snapshots and deletes old files.
import { expect, test } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { createFaultyFileSystem } from '../../../engine/storage/files/faulty-file-system.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { openStorage } from '../../../engine/storage/open-storage.ts';
import { appended, batchOf, entry } from './log-store-contract.ts';

const configuration = { voters: [1], votersOutgoing: [], learners: [] };
const undoFiles = (memory) => memory.paths().filter((path) => path.endsWith('.undo'));

function open(fs) {
  return openStorage({
    fs,
    folder: '/data',
    clock: PROCESS_CLOCK,
    segmentBytes: 1024,
    idleMarkMs: 0,
    onFatal: (error) => expect.fail(error.message),
    load: async (_snapshot, reader) => {
      while ((await reader.read()) !== null);
    },
    reset: () => {},
  });
}

/** Writes 10 entries, then makes fsync lie. Every fourth entry is followed by a snapshot and a compaction. */
async function lyingNode(operations = ['sync']) {
  const memory = createMemoryFileSystem();
  const fs = createFaultyFileSystem(memory, { clock: PROCESS_CLOCK });
  const { log, snapshots } = await open(fs);
  let index = 0;
  const writeUpTo = async (lastIndex) => {
    while (index < lastIndex) {
      await appended(log, batchOf([entry(++index, 1, 200)]));
      if (index % 4 !== 0) continue;
      await (
        await snapshots.begin({ lastIncludedIndex: index, lastIncludedTerm: 1, configuration })
      ).finish();
      await log.compact(snapshots.compactableIndex);
    }
  };
  const restart = async () => {
    const files = memory.afterKill();
    const { log, recovered } = await open(files);
    await log.close();
    expect(undoFiles(files)).toEqual([]);
    return { ...recovered, lastIndex: recovered.lastIncludedIndex + recovered.entries.length };
  };
  await writeUpTo(10);
  fs.setFaults([{ id: 'lie', operations, effect: { kind: 'lyingSync' } }]);
  return { memory, fs, writeUpTo, restart };
}

test.each(['sync', 'sync syncFolder'])(
  'a power cut keeps all entries from before a lying %s',
  async (calls) => {
    for (const lastIndex of [12, 13, 16, 21, 40]) {
      for (const seed of [null, 1, 2]) {
        const { fs, writeUpTo, restart } = await lyingNode(calls.split(' '));
        await writeUpTo(lastIndex);
        await fs.powerCut(seed);
        expect(await restart()).toMatchObject({ lastIndex: 10, verdicts: [] });
      }
    }
  },
);

test('the retained files do not grow in number, and a kill loses nothing', async () => {
  const { memory, writeUpTo, restart } = await lyingNode();
  await writeUpTo(40);
  const retained = undoFiles(memory);
  expect(retained).not.toEqual([]);
  await writeUpTo(100);
  expect(undoFiles(memory)).toEqual(retained);
  expect(await restart()).toMatchObject({ lastIndex: 100 });
});

test('a working fsync makes the new files durable and releases the old ones', async () => {
  const { memory, fs, writeUpTo, restart } = await lyingNode();
  await writeUpTo(40);
  fs.setFaults([]);
  await writeUpTo(41);
  expect(fs.injectedDamage()).toBeUndefined();
  await fs.powerCut(null);
  expect(undoFiles(memory)).toEqual([]);
  expect(await restart()).toMatchObject({ lastIndex: 41, verdicts: [] });
});
