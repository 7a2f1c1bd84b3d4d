// Each file system call fails once, in turn. The failure is reported, the directory is released, and everything that was
// acknowledged survives a restart, more writes and a power cut. [W1] [W10] [W17] [S2]

import { expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { createFaultyFileSystem } from '../../../engine/storage/files/faulty-file-system.ts';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { type OpenedStorage, openStorage } from '../../../engine/storage/open-storage.ts';
import type { LogStoreError } from '../../../engine/storage/types.ts';
import { failingOnce } from './failing-once.ts';
import { appended, batchOf, described, entries } from './log-store-contract.ts';

const FOLDER = '/data';
const HARD_STATE = { currentTerm: 3, votedFor: 2, commitIndex: 20 };

function open(fs: FileSystem, onFatal: (error: LogStoreError) => void): Promise<OpenedStorage> {
  return openStorage({
    fs,
    folder: FOLDER,
    clock: PROCESS_CLOCK,
    segmentBytes: 1024,
    idleMarkMs: 0,
    retryMs: 1,
    onFatal,
    load: async (_snapshot, reader) => {
      while ((await reader.read()) !== null);
    },
    reset: () => {},
  });
}

function neverFails(error: LogStoreError): void {
  throw error;
}

async function snapshotAt({ snapshots, log }: OpenedStorage, lastIncludedIndex: number): Promise<void> {
  const configuration = { voters: [1, 2, 3], votersOutgoing: [], learners: [] };
  const writer = await snapshots.begin({ lastIncludedIndex, lastIncludedTerm: 3, configuration });
  try {
    await writer.write(new Uint8Array(50));
    await writer.finish();
  } catch (error) {
    await writer.abort();
    throw error;
  }
  await log.compact(snapshots.compactableIndex);
}

/** A folder with a snapshot, several segments, a prepared one, and a torn write at its end. */
async function usedFolder(): Promise<MemoryFileSystem> {
  const fs = createMemoryFileSystem();
  const storage = await open(fs, neverFails);
  for (let from = 1; from <= 17; from += 4) {
    await appended(storage.log, batchOf(entries({ from, to: from + 3 }, 3, 80), HARD_STATE));
  }
  await snapshotAt(storage, 6);
  const killed = fs.afterKill();
  const newest = killed
    .paths()
    .filter((path) => path.endsWith('.log'))
    .at(-2) as string;
  const bytes = killed.contentOf(newest) as Uint8Array;
  bytes[bytes.findLastIndex((byte) => byte !== 0) + 30] = 7;
  killed.plant(newest, bytes);
  return killed;
}

/** Discards everything that is not durable. */
const cutPower = (disk: MemoryFileSystem) => disk.afterPowerCut(() => 0);

/** Restarts without a reboot. The recovered state must survive a power cut, both immediately and after more writes. */
async function expectDurableRestart(failedDisk: MemoryFileSystem, call: string | null): Promise<void> {
  const disk = failedDisk.afterKill();
  const { log, recovered } = await open(disk, neverFails);
  const { hardState, lastIncludedIndex } = recovered;
  const expected = [...recovered.entries];
  for (let cut = 0; cut < 3; cut++) {
    const after = (await open(cutPower(disk), neverFails)).recovered;
    expect(after, String(call)).toMatchObject({ hardState, lastIncludedIndex, verdicts: [] });
    expect(described(after), String(call)).toBe(described({ ...recovered, entries: expected }));
    const index = lastIncludedIndex + expected.length + 1;
    const added = entries({ from: index, to: index }, 3, 8);
    await appended(log, batchOf(added, hardState));
    expected.push(...added);
  }
}

it.each(['EIO', 'ENOSPC'])('%s on any call of a start: told, let go, and nothing is lost', async (code) => {
  const folder = await usedFolder();
  let calls = 0;
  for (let failing = 1; ; failing++) {
    const disk = folder.afterKill();
    const { fs, failed, arm } = failingOnce(disk, failing, code);
    arm();
    const opened = await open(fs, () => {}).catch((error: unknown) => error);
    if (failed() === null) break;
    calls++;
    if (opened instanceof Error)
      expect(opened, String(failed())).toMatchObject({ name: 'LogStoreError', code });
    else await (opened as OpenedStorage).log.close();
    await expectDurableRestart(disk, failed());
    // This start uses the same disk, so it fails if the directory is still locked.
    const { recovered, log } = await open(disk, neverFails);
    expect(recovered.hardState, String(failed())).toEqual(HARD_STATE);
    expect(recovered.hasLostMemory, String(failed())).toBe(false);
    expect(described(recovered).split(' ').at(-1), String(failed())).toBe('20:3');
    await log.close();
  }
  expect(calls).toBeGreaterThan(40);
});

/** Everything that a running node does with its folder. Resolves to the last index that was acknowledged. */
async function use(storage: OpenedStorage, acknowledged: (lastIndex: number) => void): Promise<void> {
  const append = async (from: number, to: number): Promise<void> => {
    await appended(storage.log, batchOf(entries({ from, to }, 3, 80), HARD_STATE));
    acknowledged(to);
  };
  for (let from = 21; from <= 37; from += 4) await append(from, from + 3);
  for (const index of [25, 33]) await snapshotAt(storage, index);
  await append(41, 44);
  await snapshotAt(storage, 60);
  await storage.log.restartAt({ index: 60, term: 3 });
  acknowledged(60);
  await append(61, 64);
  await storage.log.close();
}

it.each(['EIO', 'ENOSPC'])('%s on any call of a running log: nothing acknowledged is lost', async (code) => {
  const folder = await usedFolder();
  let calls = 0;
  for (let failing = 1; ; failing++) {
    const disk = folder.afterKill();
    const { fs, failed, arm } = failingOnce(disk, failing, code);
    let reached = 20;
    const fatal = new Promise<unknown>((resolve) => {
      void open(fs, resolve).then((storage) => {
        arm();
        return use(storage, (lastIndex) => {
          reached = lastIndex;
        }).then(resolve, resolve);
      });
    });
    await fatal;
    if (failed() === null) break;
    calls++;
    // The snapshots go on when the log is dead: what counts is what was said until now.
    const acknowledged = reached;
    const { recovered } = await open(disk.afterKill(), neverFails);
    const lastIndex = recovered.lastIncludedIndex + recovered.entries.length;
    expect(lastIndex, String(failed())).toBeGreaterThanOrEqual(acknowledged);
    expect(recovered.hardState, String(failed())).toEqual(HARD_STATE);
    expect(recovered.hasLostMemory, String(failed())).toBe(false);
    expect(recovered.lastDurableIndexKnown, String(failed())).toBe(lastIndex);
    await expectDurableRestart(disk, failed());
  }
  expect(calls).toBeGreaterThan(40);
});

/** Runs `action` once for each of its calls, which fails, and yields the disk as the next process finds it. */
async function* afterEachFailure(action: (storage: OpenedStorage) => Promise<unknown>) {
  const folder = await usedFolder();
  for (let failing = 1; ; failing++) {
    const disk = folder.afterKill();
    const { fs, failed, arm, exited } = failingOnce(disk, failing, 'EIO');
    const storage = await open(fs, () => {});
    // The memory disk uses no timers, so the next segment is ready after one event-loop iteration.
    await new Promise(setImmediate);
    arm();
    await Promise.race([exited, action(storage)]);
    if (failed() === null) return;
    yield { disk: await exited, call: failed() };
  }
}

const append = (bytes: number) => (storage: OpenedStorage) =>
  appended(storage.log, batchOf(entries({ from: 21, to: 21 }, 3, bytes), HARD_STATE));
const vote = ({ log }: OpenedStorage) =>
  new Promise<void>((resolve) => log.saveVote({ ...HARD_STATE, currentTerm: 4, votedFor: 1 }, resolve));

it('[W17] a start rewrites the header of a segment whose first batch is torn', async () => {
  const calls = [];
  for await (const { disk, call } of afterEachFailure(append(1024 * 1024))) {
    if (!call?.startsWith('writeDurable')) continue;
    calls.push(call);
    await expectDurableRestart(disk, call);
  }
  expect(calls).toHaveLength(2);
});

it.each([
  ['batch', append(8)],
  ['vote', vote],
])('[W17] a start rewrites a failed %s, and fails if it cannot', async (_name, action) => {
  let failedRewrites = 0;
  for await (const first of afterEachFailure(action)) {
    await expectDurableRestart(first.disk, first.call);
    for (let failing = 1; ; failing++) {
      const disk = first.disk.afterKill();
      const { fs, failed, arm } = failingOnce(disk, failing, 'EIO');
      arm();
      const opened = await open(fs, () => {}).catch((error: unknown) => error);
      const [operation, path] = failed()?.split(' ') ?? [];
      if (operation === undefined) break;
      if (operation !== 'rewrite' && operation !== 'sync') continue;
      expect(String(opened)).toContain(`cannot open the log: write ${path}: EIO`);
      if (operation === 'rewrite') failedRewrites++;
      await expectDurableRestart(disk, `${first.call}, then ${failed()}`);
    }
  }
  expect(failedRewrites).toBeGreaterThan(0);
});

it('[W17] a start rewrites the header that it validated, even if the kernel evicts it meanwhile', async () => {
  let evictions = 0;
  for await (const { disk, call } of afterEachFailure(append(800))) {
    const [operation, path = ''] = String(call).split(' ');
    if (operation !== 'writeDurable') continue;
    const openFile = disk.open.bind(disk);
    let opens = 0;
    disk.open = (opened, mode) => {
      if (opened === path && ++opens === 2) {
        evictions++;
        disk.plant(path, cutPower(disk).contentOf(path) as Uint8Array);
      }
      return openFile(opened, mode);
    };
    await append(8)(await open(disk, neverFails));
    const { recovered } = await open(cutPower(disk), neverFails);
    expect(recovered.verdicts).toEqual([]);
    expect(recovered.entries.at(-1)?.index).toBe(21);
  }
  expect(evictions).toBe(1);
});

it('[W17] a resumed snapshot transfer rewrites the blocks that it keeps', async () => {
  const leader = createMemoryFileSystem();
  await snapshotAt(await open(leader, neverFails), 60);
  const path = leader.paths().find((each) => each.endsWith('.snap')) as string;
  const file = leader.contentOf(path) as Uint8Array;
  const point = { lastIncludedIndex: 60, lastIncludedTerm: 3, totalBytes: file.length };
  const receive = async ({ snapshots }: OpenedStorage) => {
    const intake = await snapshots.beginIntake(point);
    const resumedAt = intake.offset;
    while (!intake.isComplete)
      await intake.take(intake.offset, file.subarray(intake.offset, intake.offset + 70));
    await intake.finish();
    return resumedAt;
  };
  const offsets = new Set();
  for await (const { disk, call } of afterEachFailure(receive)) {
    offsets.add(await receive(await open(disk, neverFails)));
    expect(cutPower(disk).contentOf(path), String(call)).toEqual(file);
  }
  expect(offsets.size).toBeGreaterThan(2);
});

it('[W17] an injected power cut between a rewrite and its fsync loses nothing', async () => {
  const folder = await usedFolder();
  await vote(await open(folder, neverFails));
  for (const pathContains of ['term-and-vote', '.log']) {
    for (const seed of [null, 1, 2, 3]) {
      const disk = folder.afterKill();
      const fs = createFaultyFileSystem(disk, { clock: { ...PROCESS_CLOCK, random: seededRandom(1) } });
      fs.setFaults([{ id: 'hang', operations: ['sync'], pathContains, effect: { kind: 'hang' } }]);
      void open(fs, neverFails);
      await new Promise(setImmediate);
      await fs.powerCut(seed);
      const { recovered } = await open(disk, neverFails);
      expect(recovered).toMatchObject({ hardState: { currentTerm: 4, votedFor: 1 }, verdicts: [] });
      expect(recovered.entries.at(-1)?.index).toBe(20);
    }
  }
});
