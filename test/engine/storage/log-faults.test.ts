// The log on a disk that fails, hangs, fills up or lies; and the layer that makes it so.

import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import type { DiskFault } from '../../../engine/protocol/control/faults.ts';
import {
  createFaultyFileSystem,
  type FaultyFileSystem,
} from '../../../engine/storage/files/faulty-file-system.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { segmentName } from '../../../engine/storage/log/segment-format.ts';
import type { LogStore, LogStoreError, Recovered } from '../../../engine/storage/types.ts';
import { appended, batchOf, described, entries, entry, newestNoted } from './log-store-contract.ts';

const FOLDER = '/log';
let memory: MemoryFileSystem;
let fs: FaultyFileSystem;
let fatal: LogStoreError[];
let nowMs: number;

beforeEach(() => {
  memory = createMemoryFileSystem();
  fs = createFaultyFileSystem(memory, { clock: { ...PROCESS_CLOCK, random: seededRandom(1) } });
  fatal = [];
  nowMs = 0;
});

function open(segmentBytes = 4096): Promise<{ store: LogStore; recovered: Recovered }> {
  return openFileLog({
    fs,
    folder: FOLDER,
    segmentBytes,
    idleMarkMs: 0,
    retryMs: 1,
    clock: { ...PROCESS_CLOCK, now: () => nowMs },
    onFatal: (error) => fatal.push(error),
  });
}

function fault(
  effect: DiskFault['effect'],
  operations: DiskFault['operations'],
  more: Partial<DiskFault> = {},
): DiskFault {
  return { id: 'fault', operations, effect, ...more };
}

it('[W5] old segments that somebody else has deleted are no trouble', async () => {
  const { store } = await open(512);
  for (let first = 1; first < 100; first += 10)
    await appended(store, batchOf(entries({ from: first, to: first + 9 })));
  const segments = memory.paths().filter((path) => path.endsWith('.log'));
  expect(segments.length).toBeGreaterThan(3);
  await memory.unlink(segments[0] as string);
  await store.compact(90);
  expect(fatal).toEqual([]);
  await appended(store, batchOf(entries({ from: 101, to: 102 })));
  await store.close();
});

describe('sparse segments', () => {
  const SEGMENT_BYTES = 1024 * 1024;
  const LARGE_BYTES = 300_000;

  it.each([
    [LARGE_BYTES, true],
    [30_000, false],
  ])(
    'after batches of %d bytes, the next segment is prepared without writes: %s',
    async (bytes, isSparse) => {
      const { store } = await open(SEGMENT_BYTES);
      fs.setFaults([fault({ kind: 'error', code: 'ENOSPC' }, ['write'], { pathContains: segmentName(3) })]);
      for (let index = 1; store.status().segments < 2; index++)
        await appended(store, batchOf([entry(index, 1, bytes)]));
      const sizeOfNext = async () => (await memory.stat(`${FOLDER}/${segmentName(3)}`))?.sizeBytes;
      if (isSparse) await expect.poll(sizeOfNext).toBe(SEGMENT_BYTES);
      await expect.poll(() => store.status().noSpace).toBe(!isSparse);
      await store.close();
    },
  );

  it('[W12] a write that finds the disk full waits for space, and nothing is lost', async () => {
    const { store } = await open(SEGMENT_BYTES);
    for (let index = 1; index <= 7; index++) await appended(store, batchOf([entry(index, 1, LARGE_BYTES)]));
    fs.setFaults([fault({ kind: 'error', code: 'ENOSPC' }, ['write'], { pathContains: segmentName(3) })]);
    const pending = appended(store, batchOf([entry(8, 1, LARGE_BYTES)]));
    await expect.poll(() => store.status().noSpace).toBe(true);
    expect(store.status().syncedIndex).toBe(7);
    fs.setFaults([]);
    await pending;
    await store.close();
    const again = await open(SEGMENT_BYTES);
    expect([again.recovered.entries.length, again.recovered.verdicts, fatal]).toEqual([8, [], []]);
    await again.store.close();
  });
});

describe('the reserved term and vote', () => {
  const VOTE = { currentTerm: 7, votedFor: 3, commitIndex: 0 };

  /** Saves VOTE while an entry waits for space, kills the process, and returns the restarted node's file system. */
  async function killedAfterVote(): Promise<MemoryFileSystem> {
    const { store } = await open();
    await appended(store, batchOf([entry(1)]));
    fs.setFaults([fault({ kind: 'error', code: 'ENOSPC' }, ['write'])]);
    store.append({ hardState: VOTE, entries: [entry(2)] }, () => {});
    await expect.poll(() => store.status().noSpace).toBe(true);
    await new Promise<void>((resolve) => store.saveVote?.(VOTE, resolve));
    const files = memory.afterKill();
    fs.setFaults([]);
    await store.close();
    fs = createFaultyFileSystem(files, { clock: PROCESS_CLOCK });
    return files;
  }

  it.each([null, 0, 4096])('[W12] survive a crash on a full disk; damaged copy: %s', async (offset) => {
    const files = await killedAfterVote();
    if (offset !== null) {
      const handle = await files.open(`${FOLDER}/term-and-vote`, 'write');
      await handle.write(new Uint8Array([0xff]), offset + 14);
      await handle.close();
    }
    const { store, recovered } = await open();
    expect([recovered.hardState, described(recovered)]).toMatchObject([
      { currentTerm: 7, votedFor: 3 },
      '1:1',
    ]);
    await store.close();
  });

  it('[W12] yield to a later term in the log', async () => {
    await killedAfterVote();
    const { store } = await open();
    await appended(store, { hardState: { currentTerm: 8, votedFor: 0, commitIndex: 0 }, entries: [] });
    await store.close();
    const again = await open();
    expect(again.recovered.hardState).toMatchObject({ currentTerm: 8, votedFor: 0 });
    await again.store.close();
  });
});

it('[L8] a log does not open unless it can fsync its intact tail', async () => {
  const { store } = await open();
  await appended(store, batchOf([entry(1)]));
  await store.close();
  fs.setFaults([fault({ kind: 'error', code: 'EIO' }, ['sync'], { pathContains: segmentName(1) })]);
  await expect(open()).rejects.toMatchObject({ operation: 'sync', code: 'EIO' });
});

it('the size of the log includes the prepared segment', async () => {
  const { store } = await open(4096);
  await expect.poll(() => store.status().bytes).toBe(2 * 4096);
  await store.close();
});

describe('a disk that fails', () => {
  for (const operation of ['write', 'sync'] as const) {
    it(`[W10] a failed ${operation} kills the log at once, once, and for good`, async () => {
      const { store } = await open();
      await appended(store, batchOf([entry(1)]));
      let durable = 0;
      fs.setFaults([fault({ kind: 'error', code: 'EIO' }, [operation], { countMax: 1 })]);
      store.append(batchOf([entry(2)]), () => durable++);
      store.append(batchOf([entry(3)]), () => durable++);
      await expect.poll(() => fatal.length).toBe(1);
      expect(fatal[0]).toMatchObject({ operation, code: 'EIO' });
      // The disk works again, and it does not matter.
      expect(fs.faults()).toEqual([]);
      store.append(batchOf([entry(4)]), () => durable++);
      await store.close();
      expect(durable).toBe(0);
      expect(fatal).toHaveLength(1);
      fs = createFaultyFileSystem(memory.afterKill(), {
        clock: { ...PROCESS_CLOCK, random: seededRandom(1) },
      });
      const { recovered } = await open();
      expect(['1:1', '1:1 2:1']).toContain(described(recovered));
    });
  }

  it('[W10] a short write is a failed write', async () => {
    const { store } = await open();
    await appended(store, batchOf([entry(1)]));
    fs.setFaults([fault({ kind: 'shortWrite' }, ['write'])]);
    store.append(batchOf(entries({ from: 2, to: 9 })), () => expect.unreachable());
    await expect.poll(() => fatal.length).toBe(1);
    fs = createFaultyFileSystem(memory.afterKill(), { clock: { ...PROCESS_CLOCK, random: seededRandom(1) } });
    const { recovered } = await open();
    expect(described(recovered)).toBe('1:1');
    expect(recovered.verdicts).toMatchObject([{ kind: 'tornTail' }]);
  });

  it('[W10] a segment that cannot be prepared for another reason than space is fatal', async () => {
    const { store } = await open();
    fs.setFaults([fault({ kind: 'error', code: 'EIO' }, ['open'])]);
    for (let index = 1; index <= 60 && fatal.length === 0; index++) {
      store.append(batchOf([entry(index, 1, 200)]), () => {});
    }
    await expect.poll(() => fatal.length).toBe(1);
    expect(fatal[0]).toMatchObject({ operation: 'open', code: 'EIO' });
  });

  it('[W10] a failure while opening rejects with the operation and the code', async () => {
    fs.setFaults([fault({ kind: 'error', code: 'EIO' }, ['readdir'])]);
    await expect(open()).rejects.toMatchObject({ name: 'LogStoreError', operation: 'readdir', code: 'EIO' });
    // And it lets go of the folder.
    fs.setFaults([]);
    const { store } = await open();
    await store.close();
  });
});

describe('a disk that hangs', () => {
  it('[W11] a hung sync shows in the status, and everything goes on when it ends', async () => {
    const { store } = await open();
    await appended(store, batchOf([entry(1)]));
    fs.setFaults([fault({ kind: 'hang' }, ['sync'])]);
    let durable = 0;
    for (let index = 2; index <= 5; index++) store.append(batchOf([entry(index)]), () => durable++);
    nowMs = 700;
    expect(store.status()).toMatchObject({
      syncInFlightMs: 700,
      syncedIndex: 1,
      lastIndex: 5,
      batchesQueued: 3,
    });
    expect(durable).toBe(0);
    fs.setFaults([]);
    await expect.poll(() => durable).toBe(4);
    expect(store.status()).toMatchObject({ syncInFlightMs: 0, syncedIndex: 5, batchesQueued: 0 });
    expect(fatal).toEqual([]);
    await store.close();
  });

  it('[W11] a slow disk delays the callbacks by as much', async () => {
    const waited: number[] = [];
    fs = createFaultyFileSystem(memory, {
      clock: {
        random: seededRandom(1),
        after(ms, run) {
          waited.push(ms);
          queueMicrotask(run);
          return () => {};
        },
      },
    });
    const { store } = await open();
    fs.setFaults([fault({ kind: 'delay', delayMs: 40 }, ['sync'], { pathContains: 'segment-000000000001' })]);
    await appended(store, batchOf([entry(1)]));
    await appended(store, batchOf([entry(2)]));
    expect(waited).toEqual([40, 40]);
    await store.close();
  });
});

describe('a long write', () => {
  const MIB = 1024 * 1024;
  const long = (index: number) => batchOf([entry(index, 1, 2.5 * MIB)]);

  it('[W11] goes in pieces, each a sign of life, and is durable with the last', async () => {
    const late: (() => void)[] = [];
    fs = createFaultyFileSystem(memory, {
      clock: {
        random: seededRandom(1),
        after(_ms, run) {
          late.push(run);
          return () => {};
        },
      },
    });
    const { store } = await open(4 * MIB);
    fs.setFaults([fault({ kind: 'delay', delayMs: 600 }, ['sync'], { pathContains: segmentName(1) })]);
    let durable = 0;
    store.append(long(1), () => durable++);
    for (let piece = 1; piece <= 3; piece++) {
      await expect.poll(() => late.length).toBe(piece);
      expect(store.status().syncInFlightMs).toBe(0);
      expect(durable).toBe(0);
      nowMs += 600;
      expect(store.status().syncInFlightMs).toBe(600);
      late[piece - 1]?.();
    }
    await expect.poll(() => durable).toBe(1);
    expect(late).toHaveLength(3);
    fs.setFaults([]);
    await store.close();
  });

  it('[W12] that a full disk has cut short is whole when there is room again', async () => {
    const { store } = await open(4 * MIB);
    const faults = { probability: 0.5, pathContains: segmentName(1) };
    fs.setFaults([fault({ kind: 'error', code: 'ENOSPC' }, ['write'], faults)]);
    let durable = 0;
    for (let index = 1; index <= 2; index++) store.append(long(index), () => durable++);
    await expect.poll(() => durable).toBe(2);
    fs.setFaults([]);
    await store.close();
    const { recovered } = await open(4 * MIB);
    expect(described(recovered)).toBe('1:1 2:1');
    expect(recovered.verdicts).toEqual([]);
  });
});

describe('a disk that is full', () => {
  it('[W12] nothing is acknowledged and nothing lost; when there is room again it goes on', async () => {
    const { store } = await open();
    await appended(store, batchOf([entry(1)]));
    fs.setFaults([fault({ kind: 'error', code: 'ENOSPC' }, ['write', 'open'])]);
    let durable = 0;
    for (let index = 2; index <= 60; index++) store.append(batchOf([entry(index, 1, 200)]), () => durable++);
    await expect.poll(() => store.status().noSpace).toBe(true);
    expect(durable).toBe(0);
    fs.setFaults([]);
    await expect.poll(() => durable).toBe(59);
    expect(store.status()).toMatchObject({ noSpace: false, syncedIndex: 60 });
    expect(fatal).toEqual([]);
    await store.close();
    const { recovered } = await open();
    expect(recovered.entries).toHaveLength(60);
    expect(recovered.verdicts).toEqual([]);
  });

  it('[W12] a full disk is told while the current segment still has room: that is the reserve', async () => {
    const { store } = await open(4096);
    // Room for what is there already, none for a new file.
    await expect.poll(() => newestNoted(memory, FOLDER)).toContain(segmentName(2));
    fs.setFaults([fault({ kind: 'error', code: 'ENOSPC' }, ['open'])]);
    let index = 0;
    while (!store.status().noSpace) {
      index++;
      await appended(store, batchOf([entry(index, 1, 200)]));
    }
    const before = index;
    for (let more = 0; more < 8; more++) {
      index++;
      await appended(store, batchOf([entry(index, 1, 200)]));
    }
    expect(store.status()).toMatchObject({ noSpace: true, syncedIndex: before + 8 });
    fs.setFaults([]);
    await expect.poll(() => store.status().noSpace).toBe(false);
    await store.close();
  });
});

describe('a disk that lies', () => {
  it.each([0, 0.5, 0.999])('[W13] a bit flipped at %s of a write damages an entry', async (share) => {
    fs = createFaultyFileSystem(memory, { clock: { ...PROCESS_CLOCK, random: () => share } });
    const { store } = await open();
    await appended(store, batchOf([entry(1)]));
    fs.setFaults([fault({ kind: 'bitFlip' }, ['write'], { countMax: 1 })]);
    await appended(store, batchOf(entries({ from: 2, to: 6 })));
    await appended(store, batchOf([entry(7)]));
    fs = createFaultyFileSystem(memory.afterKill(), { clock: { ...PROCESS_CLOCK, random: seededRandom(1) } });
    const { recovered } = await open();
    expect(recovered.entries.length).toBeLessThan(6);
    described(recovered);
    expect(recovered.verdicts).toMatchObject([{ kind: 'corruption' }]);
    expect(recovered.lastDurableIndexKnown).toBe(7);
  });

  it('[W13] a sync that lies loses what a power cut takes, and honest syncs lose nothing', async () => {
    let lost = 0;
    for (let seed = 1; seed <= 40; seed++) {
      memory = createMemoryFileSystem();
      fs = createFaultyFileSystem(memory, { clock: { ...PROCESS_CLOCK, random: seededRandom(seed) } });
      const { store } = await open();
      await appended(store, batchOf(entries({ from: 1, to: 3 })));
      fs.setFaults([fault({ kind: 'lyingSync' }, ['sync'])]);
      await appended(store, batchOf(entries({ from: 4, to: 6 })));
      await fs.powerCut(seed);
      fs = createFaultyFileSystem(memory.afterKill(), {
        clock: { ...PROCESS_CLOCK, random: seededRandom(seed) },
      });
      const { recovered } = await open();
      const found = described(recovered);
      expect(['1:1 2:1 3:1', '1:1 2:1 3:1 4:1 5:1 6:1']).toContain(found);
      if (recovered.entries.length === 3) lost++;
    }
    expect(lost).toBeGreaterThan(10);
    expect(lost).toBeLessThan(40);
  });
});

describe('faults on request', () => {
  it('a fault with a count goes by itself and says so', async () => {
    const changes: number[] = [];
    fs = createFaultyFileSystem(memory, {
      clock: { ...PROCESS_CLOCK, random: seededRandom(1) },
      onFaultsChanged: (faults) => changes.push(faults.length),
    });
    await memory.mkdir(FOLDER);
    fs.setFaults([
      fault({ kind: 'error', code: 'EIO' }, ['readdir'], { id: 'a', countMax: 2 }),
      fault({ kind: 'error', code: 'EIO' }, ['rename'], { id: 'b' }),
    ]);
    await expect(fs.readdir(FOLDER)).rejects.toMatchObject({ code: 'EIO' });
    await expect(fs.readdir(FOLDER)).rejects.toMatchObject({ code: 'EIO' });
    expect(changes).toEqual([1]);
    await expect(fs.readdir(FOLDER)).resolves.toEqual([]);
  });

  it('a probability is drawn for each call', async () => {
    await memory.mkdir(FOLDER);
    fs.setFaults([fault({ kind: 'error', code: 'EIO' }, ['readdir'], { probability: 0.25 })]);
    let failed = 0;
    for (let call = 0; call < 400; call++) await fs.readdir(FOLDER).catch(() => failed++);
    expect(failed).toBeGreaterThan(60);
    expect(failed).toBeLessThan(140);
  });

  it('only the paths that are named suffer', async () => {
    await memory.mkdir(FOLDER);
    fs.setFaults([fault({ kind: 'error', code: 'ENOSPC' }, ['open'], { pathContains: 'snapshot' })]);
    await expect(fs.open(`${FOLDER}/snapshot-1`, 'create')).rejects.toMatchObject({ code: 'ENOSPC' });
    await (await fs.open(`${FOLDER}/segment-1`, 'create')).close();
  });
});

describe('on real files', () => {
  let folder = '';

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorumlab-faults-'));
  });

  afterEach(async () => {
    await rm(folder, { recursive: true, force: true });
  });

  function openReal(layer: FaultyFileSystem): Promise<{ store: LogStore; recovered: Recovered }> {
    return openFileLog({
      fs: layer,
      folder: join(folder, 'log'),
      clock: PROCESS_CLOCK,
      segmentBytes: 16 * 1024,
      idleMarkMs: 0,
      onFatal: (error) => fatal.push(error),
    });
  }

  it('[W14] files and folder belong to their owner alone', async () => {
    const layer = createFaultyFileSystem(createNodeFileSystem(), {
      clock: { ...PROCESS_CLOCK, random: seededRandom(1) },
    });
    const { store } = await openReal(layer);
    expect((await stat(join(folder, 'log'))).mode & 0o777).toBe(0o700);
    expect((await stat(join(folder, 'log/segment-000000000001.log'))).mode & 0o777).toBe(0o600);
    await store.close();
  });

  it('[W14] a power cut in the middle of writing keeps what was acknowledged, 20 seeds in a row', async () => {
    let acknowledged = 0;
    let torn = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const layer = createFaultyFileSystem(createNodeFileSystem(), {
        clock: { ...PROCESS_CLOCK, random: seededRandom(seed) },
      });
      const { store, recovered } = await openReal(layer);
      const place = `seed ${seed}`;
      expect(recovered.entries.length, place).toBeGreaterThanOrEqual(acknowledged);
      expect(
        recovered.verdicts.filter((verdict) => verdict.kind === 'corruption'),
        place,
      ).toEqual([]);
      torn += recovered.verdicts.filter((verdict) => verdict.kind === 'tornTail').length;
      described(recovered);
      let next = recovered.entries.length + 1;
      acknowledged = recovered.entries.length;
      await new Promise<void>((resolve) => {
        const writeOn = (): void => {
          const batch = entries({ from: next, to: next + 4 }, 1, 150);
          next += 5;
          const last = next - 1;
          store.append(batchOf(batch), () => {
            acknowledged = last;
            if (acknowledged > seed * 20) return resolve();
            writeOn();
          });
        };
        writeOn();
        writeOn();
      });
      await layer.powerCut(seed);
    }
    expect(torn).toBeGreaterThan(3);
    expect(fatal).toEqual([]);
  });
});
