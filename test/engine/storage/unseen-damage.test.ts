// Can damage go unseen? A log is looked at whenever files have come or gone, also half-way through a
// rotation, a compaction or a restart behind a snapshot; a bit is turned in each record that counts. [W13]

import { expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { inspectLog } from '../../../engine/storage/log/log-inspect.ts';
import { type OpenedStorage, openStorage } from '../../../engine/storage/open-storage.ts';
import { appended, batchOf, entries } from './log-store-contract.ts';

const FOLDER = '/data';
/** What changes which files there are. */
const MOMENTS: ReadonlySet<string> = new Set(['rename', 'unlink']);

function open(fs: MemoryFileSystem): Promise<OpenedStorage> {
  return openStorage({
    fs,
    folder: FOLDER,
    clock: PROCESS_CLOCK,
    segmentBytes: 1024,
    idleMarkMs: 0,
    onFatal: (error) => {
      throw error;
    },
    load: async (_snapshot, reader) => {
      while ((await reader.read()) !== null);
    },
    reset: () => {},
  });
}

async function snapshotAt({ snapshots }: OpenedStorage, lastIncludedIndex: number): Promise<void> {
  const configuration = { voters: [1, 2, 3], votersOutgoing: [], learners: [] };
  const writer = await snapshots.begin({ lastIncludedIndex, lastIncludedTerm: 1, configuration });
  await writer.write(new Uint8Array(50));
  await writer.finish();
}

/** Everything that rewrites which files count: rotation, compaction, a snapshot in the log's place, a restart. */
async function live(fs: MemoryFileSystem): Promise<void> {
  const storage = await open(fs);
  const append = (from: number, to: number, { log } = storage): Promise<void> =>
    appended(log, batchOf(entries({ from, to }, 1, 60), { currentTerm: 1, votedFor: 1, commitIndex: to }));
  for (let from = 1; from <= 33; from += 8) await append(from, from + 7);
  await snapshotAt(storage, 30);
  await storage.log.compact(20);
  for (let from = 41; from <= 65; from += 8) await append(from, from + 7);
  await snapshotAt(storage, 90);
  await storage.log.restartAt({ index: 90, term: 1 });
  await append(91, 98);
  await storage.log.close();
  const again = await open(fs);
  await append(99, 106, again);
  await again.log.close();
}

/** What a start says of segments; a snapshot that was never finished is another matter. */
async function toldOfLog(fs: MemoryFileSystem): Promise<string[]> {
  const { verdicts } = (await open(fs)).recovered;
  return verdicts.filter(({ file }) => file.endsWith('.log')).map(({ message }) => message);
}

it('[W13] a bit turned in whatever counts is told, at whichever moment the node was killed', async () => {
  const random = seededRandom(1);
  const fs = createMemoryFileSystem();
  const disks: MemoryFileSystem[] = [];
  fs.onStep((operation) => {
    if (MOMENTS.has(operation)) disks.push(fs.afterKill());
  });
  await live(fs);
  let told = 0;
  for (const [step, disk] of disks.entries()) {
    expect(await toldOfLog(disk.afterKill()), `step ${step}`).toEqual([]);
    for await (const record of inspectLog(disk, FOLDER)) {
      if (record.kind === 'blank' || record.givenUp) continue;
      const { file, offsetBytes, lengthBytes } = record;
      const damaged = disk.afterKill();
      const bytes = damaged.contentOf(`${FOLDER}/${file}`) as Uint8Array;
      const at = offsetBytes + Math.floor(random() * lengthBytes);
      bytes[at] = (bytes[at] as number) ^ (1 << Math.floor(random() * 8));
      damaged.plant(`${FOLDER}/${file}`, bytes);
      expect(await toldOfLog(damaged), `step ${step}: byte ${at} of ${file}, a ${record.kind}`).not.toEqual(
        [],
      );
      told++;
    }
  }
  expect(told).toBeGreaterThan(500);
});
