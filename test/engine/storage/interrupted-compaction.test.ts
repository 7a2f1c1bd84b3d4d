// A crash after a snapshot is published leaves files that the next start must delete.
import { expect, test } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { type OpenedStorage, openStorage } from '../../../engine/storage/open-storage.ts';
import { appended, batchOf, entry } from './log-store-contract.ts';

function open(fs: MemoryFileSystem): Promise<OpenedStorage> {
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

test('[S1] a start deletes a third snapshot and the log before the older of the other two', async () => {
  const fs = createMemoryFileSystem();
  const { log, snapshots } = await open(fs);
  const configuration = { voters: [1], votersOutgoing: [], learners: [] };
  for (let index = 1; index <= 3; index++) {
    // Each entry fills a segment.
    await appended(log, batchOf([entry(index, 1, 600)]));
    await (await snapshots.begin({ lastIncludedIndex: index, lastIncludedTerm: 1, configuration })).finish();
    for (const snapshot of snapshots.snapshots) snapshots.hold(snapshot);
  }
  expect([snapshots.snapshots.length, log.status().segments]).toEqual([3, 3]);
  const again = await open(fs.afterKill());
  expect([again.snapshots.snapshots.length, again.log.status().segments]).toEqual([2, 1]);
  await Promise.all([log.close(), again.log.close()]);
});
