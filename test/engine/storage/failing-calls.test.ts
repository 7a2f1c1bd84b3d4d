// Every call to the file system fails once, in turn, while a folder is opened and while it is used: the failure is
// told, the folder is let go, and what was acknowledged is there at the next start. [W1] [W10] [S2]

import { expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import {
  type FileHandle,
  type FileSystem,
  FileSystemError,
} from '../../../engine/storage/files/file-system.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { type OpenedStorage, openStorage } from '../../../engine/storage/open-storage.ts';
import type { LogStoreError } from '../../../engine/storage/types.ts';
import { appended, batchOf, described, entries } from './log-store-contract.ts';

const FOLDER = '/data';
const HARD_STATE = { currentTerm: 3, votedFor: 2, commitIndex: 20 };

interface Failing {
  fs: FileSystem;
  /** Counting begins. */
  arm: () => void;
  /** The call that failed; null when none did. */
  failed: () => string | null;
}

/** `fs` whose `failing`th call after `arm` fails with `code`, without having done anything. */
function failingOnce(fs: FileSystem, failing: number, code: string): Failing {
  let left = Number.POSITIVE_INFINITY;
  let failed: string | null = null;
  const fails = (operation: string, path: string): FileSystemError | null => {
    left--;
    if (left !== 0) return null;
    failed = `${operation} ${path}`;
    return new FileSystemError({ operation: 'write', code, path, detail: operation });
  };
  const wrapHandle = (handle: FileHandle): FileHandle =>
    new Proxy(handle, {
      get: (target, name: keyof FileHandle) => {
        const value = target[name];
        if (typeof value !== 'function') return value;
        return (...given: unknown[]) => {
          const error = name === 'close' ? null : fails(name, target.path);
          const call = value as (...all: unknown[]) => unknown;
          if (error === null) return call.apply(target, given);
          if (name !== 'writeDurable') return Promise.reject(error);
          const done = given[2] as (error: FileSystemError) => void;
          return queueMicrotask(() => done(error));
        };
      },
    });
  const wrapped = new Proxy(fs, {
    get:
      (target, name: keyof FileSystem) =>
      (...given: unknown[]) => {
        const error = fails(name, String(given[0]));
        if (error !== null) return Promise.reject(error);
        const result = (target[name] as (...all: unknown[]) => Promise<unknown>).apply(target, given);
        return name === 'open' ? result.then((handle) => wrapHandle(handle as FileHandle)) : result;
      },
  });
  const arm = (): void => {
    left = failing;
  };
  return { fs: wrapped, failed: () => failed, arm };
}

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
    // The same folder, not a copy: nobody may hold it any more.
    else await (opened as OpenedStorage).log.close();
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
  }
  expect(calls).toBeGreaterThan(40);
});
