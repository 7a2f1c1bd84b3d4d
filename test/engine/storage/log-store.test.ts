// The contract suite on every log store: in memory, on files in memory, on files of this machine.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import type { Recovered } from '../../../engine/storage/types.ts';
import { appended, batchOf, entries, type LogPlace, logStoreContract } from './log-store-contract.ts';
import { type MemoryLogStore, openMemoryLog } from './memory-log-store.ts';

const folders: string[] = [];

afterEach(async () => {
  for (const folder of folders.splice(0)) await rm(folder, { recursive: true, force: true });
});

function placeOn(fs: FileSystem, folder: string, segmentBytes: number, syncsEachEntry = false): LogPlace {
  return {
    open: (snapshot) =>
      openFileLog({
        fs,
        folder,
        clock: PROCESS_CLOCK,
        segmentBytes,
        syncsEachEntry,
        onFatal: (error) => {
          throw error;
        },
        ...(snapshot === undefined ? {} : { snapshot: { ...snapshot, configuration: null } }),
      }),
  };
}

logStoreContract('in memory', async () => {
  let last: MemoryLogStore | null = null;
  return {
    open: async (snapshot) => {
      let recovered: Recovered | undefined = last?.durable();
      if (recovered !== undefined && snapshot !== undefined) {
        // The memory store forgets what is compacted; a snapshot given here is the one it was told of.
        recovered = { ...recovered, lastIncludedIndex: snapshot.index, lastIncludedTerm: snapshot.term };
      }
      const opened = openMemoryLog({ recovered });
      last = opened.store;
      return opened;
    },
  };
});

for (const segmentBytes of [1024, 1024 * 1024]) {
  logStoreContract(`files in memory, segments of ${segmentBytes} bytes`, async () =>
    placeOn(createMemoryFileSystem(), '/log', segmentBytes),
  );
}

for (const durableWrite of ['dsync', 'fdatasync'] as const) {
  logStoreContract(`files on disk, ${durableWrite}`, async () => {
    const folder = await mkdtemp(join(tmpdir(), 'quorumlab-log-'));
    folders.push(folder);
    return placeOn(createNodeFileSystem({ durableWrite }), join(folder, 'log'), 4096);
  });
}

test.each([
  { syncsEachEntry: false, expected: ['2 carried, 3 waiting', '3 carried, 0 waiting'] },
  { syncsEachEntry: true, expected: [4, 3, 2, 1, 0].map((waiting) => `1 carried, ${waiting} waiting`) },
])(
  'the status lists the entries of each fsync (syncsEachEntry: $syncsEachEntry)',
  async ({ syncsEachEntry, expected }) => {
    const place = placeOn(createMemoryFileSystem(), '/log', 65_536, syncsEachEntry);
    const { store } = await place.open();
    const hardState = { currentTerm: 1, votedFor: 0, commitIndex: 5 };
    await Promise.all([
      appended(store, batchOf(entries({ from: 1, to: 2 }))),
      appended(store, batchOf(entries({ from: 3, to: 3 }))),
      appended(store, batchOf(entries({ from: 4, to: 5 }), hardState)),
    ]);
    const { syncedIndex, recent } = store.status();
    expect(syncedIndex).toBe(5);
    const carrying = recent.listed.filter(([, , carried]) => carried > 0);
    expect(carrying.map(([, , carried, waiting]) => `${carried} carried, ${waiting} waiting`)).toEqual(
      expected,
    );
    await store.close();
    const reopened = await place.open();
    expect(reopened.recovered).toMatchObject({ hardState, entries: { length: 5 } });
    await reopened.store.close();
  },
);
