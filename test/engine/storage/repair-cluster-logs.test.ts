import { expect, test } from 'vitest';
import { Keyspace } from '../../../engine/kv/keyspace.ts';
import { type Entry, EntryKind } from '../../../engine/raft/types.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { corruptRecord } from '../../../engine/storage/log/log-repair.ts';
import { mergeLogs } from '../../../engine/storage/repair/merge-logs.ts';
import { writeSnapshot } from '../../../engine/storage/repair/rebuild-state.ts';
import { repairClusterLogs } from '../../../engine/storage/repair-cluster-logs.ts';
import { snapshotName } from '../../../engine/storage/snapshots/snapshot-format.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';

const FOLDERS = ['/n1', '/n2', '/n3'];
const configuration = { voters: [1, 2, 3], votersOutgoing: [], learners: [] };
const run = (from: number, to: number, term: number): Entry[] =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    index: from + at,
    term,
    kind: EntryKind.noop,
    data: Uint8Array.of(from + at, term),
  }));
const read = (fs: MemoryFileSystem) =>
  Promise.all(
    FOLDERS.map(async (folder, at) => ({
      ...(await readSurvivingLog(fs, folder)),
      fs,
      owner: { nodeId: at + 1, founders: configuration.voters },
    })),
  );

function disks(seed: number) {
  const fs = createMemoryFileSystem();
  const random = seededRandom(seed);
  const clock = { random, now: () => 0, after: () => () => {} };
  const write = async (folder: string, ...batches: [entries: Entry[], commitIndex: number][]) => {
    const { store } = await openFileLog({
      fs,
      folder,
      clock,
      segmentBytes: 4096,
      onFatal: (error) => expect.fail(error.message),
    });
    for (const [entries, commitIndex] of batches) {
      const hardState = { currentTerm: entries[0]?.term ?? 0, votedFor: 0, commitIndex };
      await new Promise<void>((resolve) => store.append({ hardState, entries }, resolve));
    }
    await store.close();
  };
  const repair = (on: MemoryFileSystem) =>
    repairClusterLogs(
      FOLDERS.map((folder) => ({ fs: on, folder })),
      clock,
      null,
    );
  return { fs, random, write, repair };
}

test('an interrupted repair keeps every provable entry and no replaced entry', async () => {
  const truth = [...run(1, 3, 1), ...run(4, 8, 2)];
  for (let seed = 1; seed <= 40; seed++) {
    const { fs, random, write, repair } = disks(seed);
    const held = new Set<number>();
    for (const folder of FOLDERS) {
      // Entry 4 of term 2 truncates three entries, except on a stale node.
      const lastIndex = folder === '/n1' && random() < 0.5 ? 3 : 8;
      await write(folder, [run(1, 6, 1), 3]);
      if (lastIndex === 8) await write(folder, [run(4, 5, 2), 3], [run(6, 8, 2), 8]);
      for (let index = lastIndex; index > 0; index--) {
        if (random() < 0.3) expect(await corruptRecord(fs, folder, { index, random })).not.toBeNull();
        else held.add(index);
      }
      // A start ends the log at the damage.
      if (random() < 0.5) await write(folder);
      if (random() < 0.6) continue;
      const index = 1 + Math.floor(random() * lastIndex);
      const snapshot = { lastIncludedIndex: index, lastIncludedTerm: index > 3 ? 2 : 1, configuration };
      await writeSnapshot(fs, folder, snapshot, { keyspace: new Keyspace(), origin: 0 });
      if (random() < 0.5) fs.plant(`${folder}/${snapshotName(snapshot)}`, new Uint8Array(99));
      else for (let covered = 1; covered <= index; covered++) held.add(covered);
    }
    const from = truth.find(({ index }) => !held.has(index))?.index;
    const { merged } = await mergeLogs(await read(fs));
    expect(merged.entries, `seed ${seed}`).toEqual(
      truth.slice(merged.snapshot?.lastIncludedIndex, (from ?? 9) - 1),
    );
    const cuts = [fs];
    fs.onStep((_, path) => {
      if (random() < 0.04 && !path.includes('repair-lost') && !FOLDERS.includes(path))
        cuts.push(fs.afterPowerCut(random));
    });
    for (const disk of cuts) {
      expect((await repair(disk)).lost, `seed ${seed}`).toEqual(from === undefined ? null : { from, to: 8 });
      for (const { damage, entries, snapshot } of await read(disk)) {
        expect([damage, entries], `seed ${seed}`).toEqual([[], truth.slice(snapshot?.lastIncludedIndex)]);
        expect((snapshot?.lastIncludedIndex ?? 0) > 8).toBe(from !== undefined);
      }
    }
  }
}, 60_000);

test.each([1, 3])('a longer diverged log of term %i loses to the majority', async (term) => {
  const { fs, write } = disks(1);
  await write('/n1', [run(1, 2, 1), 2], [run(3, 9, term), 9]);
  for (const folder of ['/n2', '/n3']) await write(folder, [run(1, 2, 1), 2], [run(3, 4, 2), 4]);
  expect(await mergeLogs(await read(fs))).toMatchObject({
    merged: { lastIndex: 4, lastTerm: 2 },
    lost: { from: 3, to: 9 },
  });
});

test('the records after damage count as a vote, and as a history to outvote', async () => {
  const { fs, random, write } = disks(1);
  await write('/n1', [run(1, 2, 1), 2], [run(3, 9, 3), 9], [run(10, 10, 3), 9]);
  for (const folder of ['/n2', '/n3'])
    await write(folder, [run(1, 2, 1), 2], [run(3, 4, 2), 4], [run(5, 5, 2), 4]);
  for (const folder of ['/n1', '/n2']) await corruptRecord(fs, folder, { index: 2, random });
  expect(await mergeLogs(await read(fs))).toMatchObject({
    merged: { lastIndex: 5, lastTerm: 2 },
    discarded: [{ folder: '/n1', to: 10 }],
  });
});

test('a repair without a majority writes nothing', async () => {
  const { fs, write, repair } = disks(1);
  await write('/n1', [run(1, 2, 1), 2], [run(3, 9, 3), 9]);
  await write('/n2', [run(1, 2, 1), 2], [run(3, 4, 2), 4]);
  await write('/n3', [run(1, 2, 1), 2]);
  const files = () => fs.paths().map((path) => [path, fs.contentOf(path).slice()]);
  const before = files();
  expect((await repair(fs)).choices).toMatchObject([
    { folders: ['/n1', '/n3'], discarded: [{ folder: '/n2', from: 3, to: 4 }] },
    { folders: ['/n2', '/n3'], discarded: [{ folder: '/n1', from: 3, to: 9 }] },
  ]);
  expect(files()).toEqual(before);
});
