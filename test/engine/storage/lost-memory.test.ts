// Parts of a folder deleted: what is left must not pass for a whole memory. [E14] [W8]

import { beforeEach, expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { readClosingMark, saveClosingMark } from '../../../engine/storage/log/closing-mark.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { repairLog } from '../../../engine/storage/log/log-repair.ts';
import { forgetLoss } from '../../../engine/storage/log/memory-mark.ts';
import { SEGMENT_HEADER_BYTES, segmentName } from '../../../engine/storage/log/segment-format.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';
import type { LogStore, Recovered } from '../../../engine/storage/types.ts';
import { appended, batchOf, entries } from './log-store-contract.ts';

const FOLDER = '/log';
const VOTE = { currentTerm: 7, votedFor: 3, commitIndex: 20 };
let fs: MemoryFileSystem;

beforeEach(() => {
  fs = createMemoryFileSystem();
});

function open(
  disk: MemoryFileSystem,
  options: { wasMember?: boolean; snapshotIndex?: number } = {},
): Promise<{ store: LogStore; recovered: Recovered }> {
  const { wasMember, snapshotIndex: index = 0 } = options;
  return openFileLog({
    fs: disk,
    folder: FOLDER,
    clock: PROCESS_CLOCK,
    wasMember,
    snapshot: index === 0 ? undefined : { index, term: 1, configuration: null },
    segmentBytes: 1024,
    idleMarkMs: 0,
    onFatal: (error) => {
      throw error;
    },
  });
}

/** Several segments, the vote in the newest, the next one prepared. */
async function killedAfterVote(): Promise<string[]> {
  const { store } = await open(fs);
  for (let from = 1; from < 40; from += 4)
    await appended(store, batchOf(entries({ from, to: from + 3 }, 1, 80)));
  await appended(store, batchOf([], VOTE));
  // Without the mark of `close`, but with the next segment.
  await expect.poll(() => fs.contentOf(`${FOLDER}/newest-segments`)).not.toBeNull();
  await store.close();
  return fs.paths().filter((path) => path.endsWith('.log'));
}

it('[E14] an emptied folder of a member has lost its memory until it is whole, a new one has not', async () => {
  expect((await open(fs.afterKill())).recovered).toMatchObject({ hasLostMemory: false });
  const { store, recovered } = await open(fs, { wasMember: true });
  expect(recovered.hasLostMemory).toBe(true);
  expect(recovered.verdicts).toMatchObject([{ kind: 'memoryLost' }]);
  // A beginning of a log beside the mark is still a loss, whoever asks.
  await appended(store, batchOf(entries({ from: 1, to: 3 })));
  expect((await open(fs.afterKill())).recovered.hasLostMemory).toBe(true);
  await forgetLoss(fs, FOLDER);
  expect((await open(fs.afterKill(), { wasMember: true })).recovered.hasLostMemory).toBe(false);
});

it('[E14] a new folder has lost nothing because somebody keeps output in it', async () => {
  await fs.mkdir(FOLDER);
  await (await fs.open(`${FOLDER}/out.log`, 'create')).close();
  expect((await open(fs)).recovered.hasLostMemory).toBe(false);
});

it('[E14] whichever segments are deleted or cut short, the vote is remembered or the loss is', async () => {
  const segments = await killedAfterVote();
  expect(segments.length).toBeGreaterThan(4);
  for (let first = 0; first < segments.length; first++) {
    for (let last = first; last < segments.length; last++) {
      for (const how of ['deleted', 'emptied'] as const) {
        const disk = fs.afterKill();
        for (const path of segments.slice(first, last + 1)) {
          if (how === 'deleted') await disk.unlink(path);
          else disk.plant(path, new Uint8Array(0));
        }
        const { recovered } = await open(disk);
        const where = `${how} ${first} to ${last} of ${segments.length}: ${recovered.verdicts[0]?.message}`;
        if (!recovered.hasLostMemory) {
          expect(recovered.hardState, where).toEqual(VOTE);
          const isWhole = recovered.entries.length === 40;
          if (!isWhole) expect(recovered.lastDurableIndexKnown, where).toBeGreaterThanOrEqual(40);
        }
        expect(recovered.verdicts.length, where).toBeGreaterThan(0);
        // A restart half-way has not forgotten that.
        const again = await open(disk.afterKill());
        expect(again.recovered.hasLostMemory, where).toBe(recovered.hasLostMemory);
      }
    }
  }
});

it('[E14] the segment that was written, all zeros again, does not pass for one that was only prepared', async () => {
  await killedAfterVote();
  await (await open(fs)).store.close();
  const [name, size] = new TextDecoder()
    .decode(fs.contentOf(`${FOLDER}/newest-segments`) ?? undefined)
    .split(/\s/);
  fs.plant(`${FOLDER}/${name}`, new Uint8Array(Number(size)));
  expect((await open(fs)).recovered.hasLostMemory).toBe(true);
});

it.each([
  ['all of it', 0, false],
  ['all but its header', SEGMENT_HEADER_BYTES, false],
  ['it and the prepared one', 0, true],
])('[E14] garbage over the written segment is no torn write after a crash: %s', async (_, from, both) => {
  const { store } = await open(fs);
  await appended(store, batchOf(entries({ from: 1, to: 3 }), VOTE));
  const note = () => new TextDecoder().decode(fs.contentOf(`${FOLDER}/newest-segments`) ?? undefined);
  await expect.poll(note).toContain(segmentName(2));
  const disk = fs.afterKill();
  await store.close();
  for (const sequence of both ? [1, 2] : [1]) {
    const path = `${FOLDER}/${segmentName(sequence)}`;
    disk.plant(path, (disk.contentOf(path) ?? new Uint8Array()).slice().fill(0xff, from));
  }
  expect((await open(disk)).recovered.hasLostMemory).toBe(true);
  expect(disk.paths()).toContain(`${FOLDER}/${segmentName(1)}.bad`);
  expect((await open(disk.afterKill())).recovered.hasLostMemory).toBe(true);
});

it.each([
  ['emptied', () => new Uint8Array(0)],
  ['zeroed', (bytes) => bytes.fill(0)],
  ['overwritten', (bytes) => bytes.fill(0xff)],
])(
  '[E14] a start, verify and recover report the loss if all segments and their note are %s',
  async (_, change) => {
    const segments = await killedAfterVote();
    await fs.unlink(`${FOLDER}/closing-mark`);
    for (const path of [...segments, `${FOLDER}/newest-segments`]) fs.plant(path, change(fs.contentOf(path)));
    const loss = expect.objectContaining({ kind: 'memoryLost' });
    expect((await verifyLog(fs, FOLDER)).verdicts).toContainEqual(loss);
    expect((await readSurvivingLog(fs, FOLDER)).damage).toContainEqual(loss);
    expect((await open(fs)).recovered.hasLostMemory).toBe(true);
  },
);

it('[W8] closing-mark supplies the last index and vote when an older segment is damaged too', async () => {
  const [oldest, ...rest] = await killedAfterVote();
  const newest = rest.findLast((path) => fs.contentOf(path).some(Boolean));
  fs.plant(oldest, fs.contentOf(oldest).fill(0, 300, 310));
  fs.plant(newest, fs.contentOf(newest).fill(0, 200));
  expect((await open(fs)).recovered).toMatchObject({ hardState: VOTE, lastDurableIndexKnown: 40 });
});

it.each([1, 99])(
  '[W8] an outdated closing-mark of segment %i does not shorten the missing range',
  async (segmentSequence) => {
    const [oldest] = await killedAfterVote();
    const { head, offsetBytes } = await readClosingMark(fs, FOLDER);
    const hardState = { currentTerm: 1, votedFor: 1, commitIndex: 0 };
    const outdated = { ...head, segmentSequence, batchSequence: 500, lastIndexBefore: 8, hardState };
    await saveClosingMark(fs, FOLDER, { head: outdated, offsetBytes });
    fs.plant(oldest, fs.contentOf(oldest).fill(0, 300, 310));
    expect((await open(fs)).recovered).toMatchObject({ hardState: VOTE, lastDurableIndexKnown: 40 });
  },
);

it.each([
  ['an earlier term', { lastIndexBefore: 90, hardState: { currentTerm: 1, votedFor: 1, commitIndex: 0 } }],
  ['an earlier entry of the same term', { lastIndexBefore: 40 }],
])('[W8] an outdated closing-mark with %s raises no alarm', async (_, fields) => {
  await killedAfterVote();
  const { head, offsetBytes } = await readClosingMark(fs, FOLDER);
  const { store } = await open(fs);
  await appended(store, batchOf(entries({ from: 41, to: 41 }, VOTE.currentTerm), VOTE));
  await store.close();
  const outdated = { ...head, segmentSequence: 99, batchSequence: 500, ...fields };
  await saveClosingMark(fs, FOLDER, { head: outdated, offsetBytes });
  expect((await open(fs)).recovered).toMatchObject({ verdicts: [], lastDurableIndexKnown: 41 });
});

it('[W8] closing-mark supplies the last index and vote when all segments are blank', async () => {
  for (const path of await killedAfterVote()) fs.plant(path, new Uint8Array(0));
  const expected = { hasLostMemory: true, hardState: VOTE, lastDurableIndexKnown: 40 };
  expect((await open(fs)).recovered).toMatchObject(expected);
  expect((await open(fs.afterKill())).recovered).toMatchObject(expected);
});

it('[E14] a single node can vote again after the steps of its alarm', async () => {
  const segments = await killedAfterVote();
  await fs.unlink(segments.findLast((path) => fs.contentOf(path).some(Boolean)));
  await (await open(fs)).store.close();
  await forgetLoss(fs, FOLDER);
  await repairLog({ fs, folder: FOLDER, clock: PROCESS_CLOCK, loseAcknowledged: true });
  const { recovered } = await open(fs);
  expect(recovered).toMatchObject({ hasLostMemory: false, lastDurableIndexKnown: recovered.entries.length });
});

it('[W8] a log that was closed in a full segment detects damage to its last batch', async () => {
  const { store } = await open(fs);
  await appended(store, batchOf(entries({ from: 1, to: 1 }, 1, 760), VOTE));
  await store.close();
  expect((await open(fs.afterKill())).recovered.verdicts).toEqual([]);
  const path = `${FOLDER}/${segmentName(1)}`;
  fs.plant(path, fs.contentOf(path).fill(0, 500, 510));
  expect((await open(fs)).recovered).toMatchObject({ hardState: VOTE, lastDurableIndexKnown: 1 });
});

it('[E14] a snapshot without a log beside it is a loss too', async () => {
  fs.plant(`${FOLDER}/snapshot-000000000020-000000000001.snap`, new Uint8Array(100));
  const { store, recovered } = await open(fs, { snapshotIndex: 20 });
  expect(recovered).toMatchObject({ hasLostMemory: true, verdicts: [{ kind: 'memoryLost' }] });
  // The term of the snapshot was heard of, whatever was forgotten.
  expect(recovered.hardState.currentTerm).toBe(1);
  await appended(store, batchOf(entries({ from: 21, to: 25 })));
  expect((await open(fs.afterKill(), { snapshotIndex: 20 })).recovered.entries).toHaveLength(5);
});

it('[E14] the note of a node without a log beside it is a loss too', async () => {
  fs.plant(`${FOLDER}/node.json`, new Uint8Array(10));
  expect((await open(fs)).recovered).toMatchObject({ hasLostMemory: true });
});

it('[W8] the snapshot deleted that the log stands on: nothing passes for the whole', async () => {
  const { store } = await open(fs);
  await appended(store, batchOf(entries({ from: 1, to: 40 }, 1, 40), VOTE));
  await store.restartAt({ index: 60, term: 1 });
  await store.close();
  expect((await open(fs.afterKill(), { snapshotIndex: 60 })).recovered.verdicts).toEqual([]);
  const { recovered } = await open(fs.afterKill());
  expect(recovered).toMatchObject({ hasLostMemory: false, hardState: VOTE, entries: [] });
  expect(recovered.lastDurableIndexKnown).toBeGreaterThanOrEqual(60);
});

it.each([0, 0xa5])(
  '[W8] the end of a closed log, overwritten with %i from any offset on, is missed',
  async (byte) => {
    const { store } = await open(fs);
    for (let index = 1; index <= 3; index++)
      await appended(store, batchOf(entries({ from: index, to: index })));
    await appended(store, batchOf([], VOTE));
    await store.close();
    const path = `${FOLDER}/segment-000000000001.log`;
    const whole = fs.contentOf(path) ?? new Uint8Array();
    const endBytes = whole.findLastIndex((each) => each !== 0) + 1;
    for (let offset = 0; offset < endBytes; offset += 7) {
      const disk = fs.afterKill();
      disk.plant(path, whole.slice().fill(byte, offset, endBytes + 40));
      for (const start of ['first', 'second']) {
        const { recovered } = await open(start === 'first' ? disk : disk.afterKill());
        if (recovered.hasLostMemory) continue;
        expect(recovered.hardState, `${start} start, ${offset}`).toMatchObject({
          currentTerm: VOTE.currentTerm,
          votedFor: VOTE.votedFor,
        });
        expect(
          Math.max(recovered.entries.length, recovered.lastDurableIndexKnown),
          `${offset}`,
        ).toBeGreaterThanOrEqual(3);
      }
    }
  },
);
