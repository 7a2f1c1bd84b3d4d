// What recovery says of a damaged log: cut at every byte, flipped at every byte, with segments lost.

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { createFaultyFileSystem } from '../../../engine/storage/files/faulty-file-system.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { repairLog } from '../../../engine/storage/log/log-repair.ts';
import { recoverLog } from '../../../engine/storage/log/recovery.ts';
import {
  BATCH_HEAD_BYTES,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  segmentName,
  TRAILER_BYTES,
} from '../../../engine/storage/log/segment-format.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';
import type { LogStore, Recovered } from '../../../engine/storage/types.ts';
import { appended, batchOf, described, entries, entry, newestNoted } from './log-store-contract.ts';

const FOLDER = '/log';
const EMPTY_BYTES = BATCH_HEAD_BYTES + TRAILER_BYTES;
let fs: MemoryFileSystem;

beforeEach(() => {
  fs = createMemoryFileSystem();
});

/** Without idle marks and without the mark of `close`: what a process leaves that was killed. */
async function open(
  disk: MemoryFileSystem,
  options: { segmentBytes?: number; snapshot?: { index: number; term: number } } = {},
): Promise<{ store: LogStore; recovered: Recovered }> {
  return openFileLog({
    fs: disk,
    folder: FOLDER,
    clock: PROCESS_CLOCK,
    segmentBytes: options.segmentBytes ?? 8192,
    idleMarkMs: 0,
    snapshot: options.snapshot === undefined ? undefined : { ...options.snapshot, configuration: null },
    onFatal: (error) => {
      throw error;
    },
  });
}

function pathOf(sequence: number): string {
  return `${FOLDER}/${segmentName(sequence)}`;
}

function content(disk: MemoryFileSystem, sequence: number): Uint8Array {
  const bytes = disk.contentOf(pathOf(sequence));
  if (bytes === null) throw new Error(`no segment ${sequence}`);
  return bytes;
}

function endOf(bytes: Uint8Array): number {
  return bytes.findLastIndex((byte) => byte !== 0) + 1;
}

/** The log of three batches, 1–3, 4–6 and 7–9, killed; and where the last batch begins and ends. */
async function threeBatches(): Promise<{ start: number; end: number }> {
  const { store } = await open(fs);
  await appended(
    store,
    batchOf(entries({ from: 1, to: 3 }, 1), { currentTerm: 1, votedFor: 1, commitIndex: 0 }),
  );
  await appended(
    store,
    batchOf(entries({ from: 4, to: 6 }, 2), { currentTerm: 2, votedFor: 3, commitIndex: 3 }),
  );
  const start = endOf(content(fs, 1));
  await appended(
    store,
    batchOf(entries({ from: 7, to: 9 }, 4), { currentTerm: 4, votedFor: 2, commitIndex: 6 }),
  );
  const end = endOf(content(fs, 1));
  fs = fs.afterKill();
  return { start, end };
}

/** A copy of the disk in which one file is changed. */
function changed(sequence: number, change: (bytes: Uint8Array) => void): MemoryFileSystem {
  const copy = fs.afterKill();
  const bytes = content(copy, sequence);
  change(bytes);
  copy.plant(pathOf(sequence), bytes);
  return copy;
}

describe('a torn tail', () => {
  it('[W7] a last batch cut at any byte before its trailer is dropped as a whole, and reported once', async () => {
    const { start, end } = await threeBatches();
    for (let cut = start + 1; cut <= end - TRAILER_BYTES - 1; cut++) {
      const disk = changed(1, (bytes) => bytes.fill(0, cut));
      const lostBytes = endOf(content(disk, 1)) - start;
      const { store, recovered } = await open(disk);
      expect(described(recovered), `cut at ${cut}`).toBe('1:1 2:1 3:1 4:2 5:2 6:2');
      expect(recovered).toMatchObject({
        hardState: { currentTerm: 2, votedFor: 3, commitIndex: 3 },
        lastDurableIndexKnown: 6,
        verdicts: [{ kind: 'tornTail', file: segmentName(1), offsetBytes: start, lostBytes }],
      });
      await appended(store, batchOf(entries({ from: 7, to: 8 }, 5)));
      const again = await open(disk.afterKill());
      expect(described(again.recovered)).toBe('1:1 2:1 3:1 4:2 5:2 6:2 7:5 8:5');
      expect(again.recovered.verdicts).toEqual([]);
    }
  });

  it('[W7] a lost sector of entries makes the last batch torn, not corrupt', async () => {
    const { store } = await open(fs, { segmentBytes: 64 * 1024 });
    await appended(store, batchOf(entries({ from: 1, to: 3 }, 1)));
    const start = endOf(content(fs, 1));
    await appended(store, batchOf(entries({ from: 4, to: 63 }, 1, 100)));
    const end = endOf(content(fs, 1));
    fs = fs.afterKill();
    for (
      let sector = Math.floor((start + BATCH_HEAD_BYTES) / 512) * 512;
      sector < end - TRAILER_BYTES;
      sector += 512
    ) {
      const disk = changed(1, (bytes) => bytes.fill(0, Math.max(start, sector), sector + 512));
      const { recovered } = await open(disk);
      expect(described(recovered), `sector ${sector}`).toBe('1:1 2:1 3:1');
      expect(recovered.verdicts).toMatchObject([{ kind: 'tornTail' }]);
    }
  });

  it('[W7] a log that was closed has no torn tail: its last batch is proved by the mark behind it', async () => {
    const { store } = await open(fs);
    await appended(store, batchOf(entries({ from: 1, to: 3 }, 1)));
    const start = endOf(content(fs, 1));
    await appended(store, batchOf(entries({ from: 4, to: 6 }, 1)));
    const end = endOf(content(fs, 1));
    await store.close();
    const disk = changed(1, (bytes) => {
      bytes.fill(0, end - TRAILER_BYTES - 5, end);
    });
    expect(start).toBeLessThan(end);
    const { recovered } = await open(disk);
    expect(described(recovered)).toBe('1:1 2:1 3:1 4:1 5:1');
    expect(recovered.verdicts).toMatchObject([{ kind: 'corruption' }]);
    expect(recovered.lastDurableIndexKnown).toBe(6);
  });

  it('[W8] a vote rests, and is proved like any other batch: no flipped bit makes a node forget it', async () => {
    const vote = { currentTerm: 5, votedFor: 3, commitIndex: 3 };
    for (const restarted of [false, true]) {
      fs = createMemoryFileSystem();
      let { store } = await open(fs);
      await appended(store, batchOf(entries({ from: 1, to: 3 }, 1)));
      const start = endOf(content(fs, 1));
      await appended(store, batchOf([], vote));
      const end = endOf(content(fs, 1));
      if (restarted) {
        fs = fs.afterKill();
        ({ store } = await open(fs));
      }
      await store.close();
      for (let at = start; at < end; at++) {
        const disk = changed(1, (bytes) => {
          bytes[at] = (bytes[at] as number) ^ 1;
        });
        const { recovered } = await open(disk);
        expect(recovered.hardState, `byte ${at}, restarted: ${restarted}`).toEqual(vote);
        expect(recovered.verdicts).toMatchObject([{ kind: 'corruption' }]);
      }
    }
  });

  it('[W8] a damaged vote is told by the batch behind it, though a crash has torn that one', async () => {
    const vote = { currentTerm: 5, votedFor: 3, commitIndex: 0 };
    const { store } = await open(fs);
    await appended(store, batchOf([], vote));
    await appended(store, batchOf(entries({ from: 1, to: 1 }, 5)));
    const voteAt = SEGMENT_HEADER_BYTES + EMPTY_BYTES;
    let disk = changed(1, (bytes) => {
      bytes.fill(1, voteAt + 40, voteAt + EMPTY_BYTES - 30);
      // Of what comes next, no more than the head had reached the disk.
      bytes.fill(0, voteAt + EMPTY_BYTES + BATCH_HEAD_BYTES);
    });
    // The torn batch is not kept, so the vote must have a place of its own by the second start.
    for (const start of ['first', 'second']) {
      const { recovered } = await open(disk);
      disk = disk.afterKill();
      expect(recovered.hardState, start).toEqual(vote);
      expect(recovered.entries, start).toEqual([]);
    }
    await store.close();
  });

  it('[W8] so is one at the end of its segment, though of the next one only the head is whole', async () => {
    const vote = { currentTerm: 5, votedFor: 3, commitIndex: 0 };
    const { store } = await open(fs, { segmentBytes: 1024 });
    await appended(store, batchOf([], vote));
    await appended(store, batchOf(entries({ from: 1, to: 1 }, 5, 2000)));
    const voteAt = SEGMENT_HEADER_BYTES + EMPTY_BYTES;
    let disk = changed(1, (bytes) => {
      bytes.fill(1, voteAt + 40, voteAt + EMPTY_BYTES - 30);
    });
    const second = content(disk, 2);
    expect(endOf(second)).toBeGreaterThan(2000);
    disk.plant(pathOf(2), second.fill(0, SEGMENT_HEADER_BYTES + BATCH_HEAD_BYTES));
    for (const start of ['first', 'second']) {
      const { recovered } = await open(disk, { segmentBytes: 1024 });
      disk = disk.afterKill();
      expect(recovered.hardState, start).toEqual(vote);
    }
    await store.close();
  });

  it('[W7] so has an idle log, after a while', async () => {
    const waits: (() => void)[] = [];
    let nowMs = 0;
    const after = (_ms: number, run: () => void): (() => void) => {
      waits.push(run);
      return () => {};
    };
    const clock = { ...PROCESS_CLOCK, now: () => nowMs, after };
    const options = { fs, folder: FOLDER, segmentBytes: 8192, idleMarkMs: 500, clock };
    const { store } = await openFileLog({ ...options, onFatal: () => {} });
    await appended(store, batchOf(entries({ from: 1, to: 3 }, 1)));
    const before = store.status().syncsTotal;
    nowMs = 499;
    for (const resolve of waits.splice(0)) resolve();
    await expect.poll(() => waits.length).toBe(1);
    expect(store.status().syncsTotal).toBe(before);
    nowMs = 600;
    for (const resolve of waits.splice(0)) resolve();
    await expect.poll(() => store.status().syncsTotal).toBe(before + 1);
    // Once is enough: nothing is due until the next write.
    expect(waits).toEqual([]);
    await store.close();
    expect(store.status().syncsTotal).toBe(before + 1);
  });

  it('[C7] an idle log writes what was committed after its last batch, also after its last mark', async () => {
    const options = { fs, folder: FOLDER, segmentBytes: 8192, idleMarkMs: 1, clock: PROCESS_CLOCK };
    const { store } = await openFileLog({ ...options, onFatal: () => {} });
    await appended(
      store,
      batchOf(entries({ from: 1, to: 3 }, 1), { currentTerm: 1, votedFor: 1, commitIndex: 0 }),
    );
    for (const index of [2, 3]) {
      store.noteCommitted(index);
      await expect.poll(async () => (await open(fs.afterKill())).recovered.hardState.commitIndex).toBe(index);
    }
    await store.close();
  });
});

describe('corruption in the middle', () => {
  it('[W8] a bit flipped at any byte before the last batch is never served and always told', async () => {
    const { start } = await threeBatches();
    const whole = ['1:1', '2:1', '3:1', '4:2', '5:2', '6:2', '7:4', '8:4', '9:4'];
    for (let at = 0; at < start; at++) {
      const disk = changed(1, (bytes) => {
        bytes[at] = (bytes[at] as number) ^ (1 << (at % 8));
      });
      const { store, recovered } = await open(disk);
      const found = described(recovered);
      const kept = recovered.entries.length;
      expect(found, `byte ${at}`).toBe(whole.slice(0, kept).join(' '));
      expect(kept < 7 || (kept === 9 && recovered.verdicts[0]?.isCovered), `byte ${at}`).toBe(true);
      expect(recovered.verdicts.map((verdict) => verdict.kind)).toEqual(['corruption']);
      // The vote of before the crash is not forgotten, nor how far the log had come.
      expect(recovered.hardState).toEqual({ currentTerm: 4, votedFor: 2, commitIndex: 6 });
      expect(recovered.lastDurableIndexKnown).toBe(9);
      await store.close();
      if (kept === 9) continue;
      // A restart still knows what is missing, and has nothing new to complain about.
      const again = await open(disk.afterKill());
      expect(described(again.recovered)).toBe(found);
      expect(again.recovered.lastDurableIndexKnown).toBe(9);
      expect(again.recovered.hardState).toEqual({ currentTerm: 4, votedFor: 2, commitIndex: 6 });
      expect(again.recovered.verdicts).toEqual([]);
      await again.store.close();
    }
  });

  it('[W8] once everything is refetched the log is whole again', async () => {
    const { start } = await threeBatches();
    const disk = changed(1, (bytes) => {
      bytes[start - TRAILER_BYTES - 3] ^= 1;
    });
    const { store, recovered } = await open(disk);
    expect(described(recovered)).toBe('1:1 2:1 3:1 4:2 5:2');
    await appended(store, batchOf(entries({ from: 6, to: 8 }, 4)));
    const during = await open(disk.afterKill());
    expect(during.recovered.lastDurableIndexKnown).toBe(9);
    await appended(store, batchOf([entry(9, 4), entry(10, 4)]));
    await store.close();
    const later = disk.afterKill();
    const after = await open(later);
    expect(described(after.recovered)).toBe('1:1 2:1 3:1 4:2 5:2 6:4 7:4 8:4 9:4 10:4');
    expect(after.recovered.lastDurableIndexKnown).toBe(10);
    // And it may be cut shorter by a leader without looking as if something were lost.
    await appended(after.store, batchOf([entry(8, 6)]));
    await after.store.close();
    expect((await open(later.afterKill())).recovered.lastDurableIndexKnown).toBe(8);
  });

  it('[W15] a surviving log reports the damage that a start has found, until it is repaired', async () => {
    const { start } = await threeBatches();
    const disk = changed(1, (bytes) => {
      bytes[start - TRAILER_BYTES - 3] ^= 1;
    });
    const { store } = await open(disk);
    expect((await readSurvivingLog(disk, FOLDER)).damage).toMatchObject([
      { kind: 'corruption', message: expect.stringContaining('entries after 5 have not been repaired') },
    ]);
    await appended(store, batchOf(entries({ from: 6, to: 9 }, 4)));
    expect((await readSurvivingLog(disk, FOLDER)).damage).toEqual([]);
  });

  it('[W8] a shorter log of the leader counts as whole when the node says so', async () => {
    const { start } = await threeBatches();
    const disk = changed(1, (bytes) => {
      bytes[start - TRAILER_BYTES - 3] ^= 1;
    });
    const { store } = await open(disk);
    await appended(store, batchOf(entries({ from: 6, to: 7 }, 5)));
    store.markRefetched();
    await store.close();
    expect((await open(disk.afterKill())).recovered.lastDurableIndexKnown).toBe(7);
  });

  it('[W8] a hole that the snapshot covers loses nothing', async () => {
    const { start } = await threeBatches();
    for (let at = 0; at < start; at += 7) {
      const disk = changed(1, (bytes) => {
        bytes[at] = (bytes[at] as number) ^ 0x10;
      });
      const { store, recovered } = await open(disk, { snapshot: { index: 6, term: 2 } });
      // Without its header a sole segment cannot be followed; everywhere else the log goes on.
      if (at > 200) expect(described(recovered), `byte ${at}`).toBe('7:4 8:4 9:4');
      expect(recovered.verdicts.map((verdict) => verdict.kind)).toEqual(['corruption']);
      expect(recovered.lastDurableIndexKnown).toBe(9);
      await store.close();
    }
  });

  it('[W8] a missing or headless segment ends the log before it', async () => {
    const { store } = await open(fs, { segmentBytes: 1024 });
    for (let index = 1; index <= 40; index++) await appended(store, batchOf([entry(index, 1, 100)]));
    const segments = store.status().segments;
    expect(segments).toBeGreaterThan(5);
    fs = fs.afterKill();
    for (let sequence = 1; sequence < segments; sequence++) {
      for (const damage of ['missing', 'headless'] as const) {
        let disk = fs.afterKill();
        if (damage === 'missing') {
          await disk.unlink(pathOf(sequence));
          disk = disk.afterKill();
        } else {
          disk = changed(sequence, (bytes) => bytes.fill(0, 0, 100));
        }
        const { store: damaged, recovered } = await open(disk, { segmentBytes: 1024 });
        const kept = recovered.entries.length;
        expect(described(recovered)).toBe(Array.from({ length: kept }, (_, at) => `${at + 1}:1`).join(' '));
        expect(kept).toBeLessThan(40);
        if (sequence === 1) expect(kept).toBe(0);
        else expect(kept).toBeGreaterThan(0);
        expect(recovered.verdicts.map((verdict) => verdict.kind)).toContain('corruption');
        expect(recovered.lastDurableIndexKnown, `${damage} ${sequence}`).toBe(40);
        await appended(damaged, batchOf(entries({ from: kept + 1, to: 41 }, 2)));
        await damaged.close();
        const again = await open(disk.afterKill(), { segmentBytes: 1024 });
        expect(again.recovered.entries).toHaveLength(41);
        expect(again.recovered.lastDurableIndexKnown).toBe(41);
      }
    }
  });

  it('[W8] a value that looks like a batch of this log is not taken for one', async () => {
    const { store } = await open(fs);
    await appended(store, batchOf(entries({ from: 1, to: 3 }, 1)));
    const bytes = content(fs, 1);
    // A client cannot know the log's id; here it copies a head and guesses all but the id.
    const head = bytes.slice(88, 160);
    head.fill(0x55, 24, 32);
    head[38] = 99;
    const forged = entry(4, 1, 300);
    forged.data.set(head, 100);
    await appended(store, batchOf([forged]));
    const end = endOf(content(fs, 1));
    fs = fs.afterKill();
    const { recovered } = await open(
      changed(1, (damaged) => {
        damaged.fill(0, end - TRAILER_BYTES - 8);
      }),
    );
    expect(recovered.verdicts).toMatchObject([{ kind: 'tornTail' }]);
    expect(described(recovered)).toBe('1:1 2:1 3:1');
  });
});

describe('files', () => {
  let opened: LogStore | null = null;

  afterEach(async () => {
    await opened?.close();
    opened = null;
  });

  it('[W9] prepared segments that were never used leave no trace and no complaint', async () => {
    const { store } = await open(fs, { segmentBytes: 1024 });
    await appended(store, batchOf([entry(1)]));
    await expect.poll(() => newestNoted(fs, FOLDER)).toContain(segmentName(2));
    fs = fs.afterKill();
    const again = await open(fs, { segmentBytes: 1024 });
    opened = again.store;
    expect(again.recovered.verdicts).toEqual([]);
    expect(described(again.recovered)).toBe('1:1');
  });

  it('[W9] compaction removes segments, and what corruption put aside', async () => {
    const { store } = await open(fs, { segmentBytes: 1024 });
    for (let index = 1; index <= 40; index++) await appended(store, batchOf([entry(index, 1, 100)]));
    fs = changed(3, (bytes) => bytes.fill(1, 200, 210));
    const again = await open(fs, { segmentBytes: 1024 });
    expect(fs.paths().filter((path) => path.endsWith('.bad')).length).toBeGreaterThan(3);
    const from = again.recovered.entries.length + 1;
    await appended(again.store, batchOf(entries({ from, to: 60 }, 2)));
    await again.store.compact(60);
    expect(fs.paths().filter((path) => path.endsWith('.bad'))).toEqual([]);
    expect(again.store.status().segments).toBeLessThanOrEqual(2);
    opened = again.store;
  });
});

describe('the only copy of a vote or of the refetch index', () => {
  const vote = { currentTerm: 5, votedFor: 3, commitIndex: 3 };

  /** Opens a log that has lost entries 4 to 9, and continues in an empty segment of 1024 bytes. */
  async function refetching(): Promise<LogStore> {
    const { start } = await threeBatches();
    fs.plant(pathOf(1), content(fs, 1).fill(0, start - TRAILER_BYTES - 3 * 44, start));
    return (await open(fs, { segmentBytes: 1024 })).store;
  }

  it('[E11] is read from a torn first batch if the earlier segments are gone', async () => {
    const store = await refetching();
    await appended(store, batchOf([], vote));
    await appended(store, batchOf([entry(4, 2, 800)], { ...vote, commitIndex: 4 }));
    await store.compact(3);
    const path = `${FOLDER}/${store.status().oldestSegment}`;
    fs = fs.afterKill();
    fs.plant(path, fs.contentOf(path).fill(0, 512));
    for (const start of ['first start', 'second start']) {
      const { recovered } = await open(fs, { snapshot: { index: 3, term: 1 } });
      expect(recovered, start).toMatchObject({ hardState: vote, entries: [], lastDurableIndexKnown: 9 });
      fs = fs.afterKill();
    }
  });

  it.each([143, 144, 287, 288])(
    '[E11] is cleared by a repair in a segment with %i bytes left',
    async (leftBytes) => {
      const dataBytes = 1024 - SEGMENT_HEADER_BYTES - 2 * EMPTY_BYTES - 24 - leftBytes;
      await appended(await refetching(), batchOf([entry(4, 2, dataBytes)]));
      fs = fs.afterKill();
      const options = {
        fs,
        folder: FOLDER,
        clock: PROCESS_CLOCK,
        segmentBytes: 1024,
        loseAcknowledged: true,
      };
      expect(await repairLog(options)).toMatchObject({ outcome: 'repaired', lost: { from: 5, to: 10 } });
      expect((await open(fs)).recovered).toMatchObject({
        lastDurableIndexKnown: 4,
        hardState: { commitIndex: 0 },
      });
    },
  );

  it.each([
    ['this log', 5],
    ['another log', 4],
  ])('[W12] without a segment header, the term-and-vote of %s results in term %i', async (owner, term) => {
    await threeBatches();
    const source = owner === 'this log' ? fs.afterKill() : createMemoryFileSystem();
    const { store } = await open(source);
    await new Promise((resolve) => store.saveVote(vote, resolve));
    fs.plant(`${FOLDER}/term-and-vote`, source.contentOf(`${FOLDER}/term-and-vote`));
    fs.plant(pathOf(1), content(fs, 1).fill(0, 0, SEGMENT_HEADER_BYTES));
    expect((await open(fs)).recovered).toMatchObject({
      hasLostMemory: false,
      hardState: { currentTerm: term },
    });
  });
});

describe('a snapshot whose last entry is damaged in the log', () => {
  it.each([
    [3, 20, []],
    [3, 21, [21, 22]],
    [4, 20, [21, 22]],
    [5, 20, [21, 22]],
  ])(
    '[W6] of term 4, followed by entries of term %i with commit index %i, keeps %j',
    async (term, commitIndex, kept) => {
      const { store } = await open(fs);
      const hardState = { currentTerm: 5, votedFor: 2, commitIndex };
      await appended(store, batchOf(entries({ from: 1, to: 20 }, Math.min(term, 4)), hardState));
      const end = endOf(content(fs, 1));
      await appended(store, batchOf(entries({ from: 21, to: 22 }, term)));
      fs = changed(1, (bytes) => bytes.fill(0, end - TRAILER_BYTES - 4, end));
      for (const start of ['first start', 'second start']) {
        const { recovered } = await open(fs, { snapshot: { index: 20, term: 4 } });
        expect(
          recovered.entries.map(({ index }) => index),
          start,
        ).toEqual(kept);
        expect(recovered, start).toMatchObject({ hardState, lastDurableIndexKnown: 20 + kept.length });
        fs = fs.afterKill();
      }
    },
  );
});

describe('a segment whose base term differs from the term of the snapshot at that index', () => {
  const snapshot = { index: 5, term: 8 };
  const options = { segmentBytes: 1024, snapshot };
  const hardState = { currentTerm: 9, votedFor: 2, commitIndex: 4 };

  /** Fills segment 1 with the entries 1 to 5 of term 7, and begins segment 2 with a batch of `next`. */
  async function writeStaleLog(next) {
    const { store } = await open(fs, { segmentBytes: 1024 });
    const dataBytes = 1024 - SEGMENT_HEADER_BYTES - 2 * EMPTY_BYTES - 5 * 24;
    await appended(store, batchOf([...entries({ from: 1, to: 4 }, 7, 0), entry(5, 7, dataBytes)], hardState));
    await appended(store, batchOf(next, hardState));
    fs = fs.afterKill();
    expect(readSegmentHeader(content(fs, 2))).toMatchObject({ header: { baseIndex: 5, baseTerm: 7 } });
  }

  function damageEndOf(sequence) {
    fs = changed(sequence, (bytes) => bytes.fill(0, endOf(bytes) - TRAILER_BYTES - 4));
  }

  function destroyHeaderOf(sequence) {
    fs = changed(sequence, (bytes) => bytes.fill(0, 0, SEGMENT_HEADER_BYTES));
  }

  describe.each([
    ['a torn batch', true],
    ['only a vote', false],
  ])('holds %s, and damage hid the conflict from a start that acknowledged further entries', (_, isTorn) => {
    beforeEach(async () => {
      await writeStaleLog(isTorn ? [entry(6, 7)] : []);
      if (isTorn) damageEndOf(2);
      damageEndOf(1);
      const { store } = await open(fs, options);
      await appended(store, batchOf(entries({ from: 6, to: 7 }, 9)));
      fs = fs.afterKill();
    });

    it.each([
      ['loses its header', () => destroyHeaderOf(1)],
      ['is compacted', () => fs.unlink(pathOf(1))],
    ])('[W6] keeps those entries if the damaged segment %s', async (_, remove) => {
      await remove();
      for (const start of ['first start', 'second start']) {
        const { recovered } = await open(fs, options);
        expect(described(recovered), start).toBe('6:9 7:9');
        expect(recovered, start).toMatchObject({ hardState, lastDurableIndexKnown: 7 });
        fs = fs.afterKill();
      }
    });

    it('[W8] keeps them after a fallback to that snapshot from a newer one', async () => {
      destroyHeaderOf(1);
      const found = await recoverLog(fs, FOLDER, snapshot, { index: 7, term: 9 });
      expect(found.replay.entries.map(({ index }) => index)).toEqual([6, 7]);
    });

    it('[W8] fetches them again after a fallback to an older snapshot', async () => {
      destroyHeaderOf(1);
      const found = await recoverLog(fs, FOLDER, { index: 3, term: 7 }, snapshot);
      expect(found.replay.entries).toEqual([]);
      expect(found.lastDurableIndexKnown).toBe(7);
      expect(found.verdicts.map(({ kind }) => kind)).toContain('corruption');
    });
  });

  it('[W6] does not pass that term on to a later segment', async () => {
    await writeStaleLog([entry(6, 7)]);
    damageEndOf(2);
    damageEndOf(1);
    await open(fs, options);
    destroyHeaderOf(1);
    const { store } = await open(fs, options);
    // The entry does not fit, so the writer begins a segment at the snapshot's index.
    await appended(store, batchOf([entry(6, 9, 800)]));
    await store.compact(5);
    expect(described((await open(fs.afterKill(), options)).recovered)).toBe('6:9');
  });

  it.each([7, 9])(
    '[W6] is dropped with entries of term %i if no start continued from the snapshot',
    async (term) => {
      await writeStaleLog([entry(6, term, 800)]);
      const { store } = await open(fs, { segmentBytes: 1024 });
      await appended(store, batchOf([entry(7, term, 200)]));
      destroyHeaderOf(1);
      const { recovered } = await open(fs, options);
      expect(recovered).toMatchObject({ entries: [], hardState, lastDurableIndexKnown: 5 });
    },
  );
});

describe.each([1, 5])('a vote of term %i that only closing-mark holds', (currentTerm) => {
  const vote = { currentTerm, votedFor: 3, commitIndex: 0 };
  const options = { segmentBytes: 1024 };

  beforeEach(async () => {
    const { store } = await open(fs, options);
    const dataBytes = 1024 - SEGMENT_HEADER_BYTES - 2 * EMPTY_BYTES - 24;
    await appended(store, batchOf([entry(1, 1, dataBytes)], { currentTerm: 1, votedFor: 0, commitIndex: 0 }));
    await new Promise((resolve) => store.saveVote(vote, resolve));
    fs = fs.afterKill();
    await (await open(fs, options)).store.close();
    fs.plant(`${FOLDER}/term-and-vote`, new Uint8Array(8192));
  });

  it('[W12] is recovered on a disk without room for a segment', async () => {
    const full = createFaultyFileSystem(fs, { clock: PROCESS_CLOCK });
    full.setFaults([
      {
        id: 'full',
        pathContains: 'segment-',
        operations: ['write'],
        effect: { kind: 'error', code: 'ENOSPC' },
      },
    ]);
    const { store, recovered } = await open(full, options);
    await store.close();
    expect(recovered).toMatchObject({ hardState: vote, lastDurableIndexKnown: 1, verdicts: [] });
  });

  it('[W12] survives a later stop that is killed while it replaces closing-mark', async () => {
    await open(fs, options);
    fs = fs.afterKill();
    await fs.unlink(`${FOLDER}/closing-mark`);
    expect((await open(fs, options)).recovered.hardState).toEqual(vote);
  });
});

describe('the last acknowledged index', () => {
  const options = { segmentBytes: 1024 };
  const hardState = { currentTerm: 2, votedFor: 1, commitIndex: 0 };

  it('[W8] is known if a full segment is shortened between two records of its last batch', async () => {
    const { store } = await open(fs, options);
    const cutBytes = SEGMENT_HEADER_BYTES + EMPTY_BYTES + BATCH_HEAD_BYTES + 24 + 100;
    await appended(
      store,
      batchOf([entry(1, 1, 100), entry(2, 1, 1024 - cutBytes - 24 - TRAILER_BYTES)], hardState),
    );
    await store.close();
    fs.plant(pathOf(1), content(fs, 1).slice(0, cutBytes));
    await fs.unlink(`${FOLDER}/newest-segments`);
    for (const verdicts of [[{ kind: 'corruption' }], []]) {
      const { recovered } = await open(fs, options);
      expect(recovered).toMatchObject({ entries: [{ index: 1 }], lastDurableIndexKnown: 2, verdicts });
      fs = fs.afterKill();
    }
  });

  it('[W8] is not taken from a torn batch that a later segment has replaced', async () => {
    const { store } = await open(fs, options);
    await appended(store, batchOf(entries({ from: 1, to: 9 }, 1), hardState));
    await appended(store, batchOf([entry(4, 2, 100), entry(5, 2, 600)]));
    fs = changed(2, (bytes) => bytes.fill(0, 512));
    expect((await open(fs, options)).recovered.entries).toHaveLength(9);
    fs = changed(1, (bytes) => bytes.fill(0, 352, 362));
    expect((await open(fs, options)).recovered.lastDurableIndexKnown).toBe(9);
  });
});
