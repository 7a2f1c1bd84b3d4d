// The contract suite on every log store: in memory, on files in memory, on files of this machine.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import type { Recovered } from '../../../engine/storage/types.ts';
import { type LogPlace, logStoreContract } from './log-store-contract.ts';
import { type MemoryLogStore, openMemoryLog } from './memory-log-store.ts';

const folders: string[] = [];

afterEach(async () => {
  for (const folder of folders.splice(0)) await rm(folder, { recursive: true, force: true });
});

function placeOn(fs: FileSystem, folder: string, segmentBytes: number): LogPlace {
  return {
    open: (snapshot) =>
      openFileLog({
        fs,
        folder,
        clock: PROCESS_CLOCK,
        segmentBytes,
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
