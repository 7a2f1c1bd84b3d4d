// Damage to the last batch of a killed node: only what an interrupted write can leave counts as a torn write.
import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { Random } from '../../../engine/platform/random.ts';
import { createFaultyFileSystem } from '../../../engine/storage/files/faulty-file-system.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { repairLog } from '../../../engine/storage/log/log-repair.ts';
import { readNote } from '../../../engine/storage/log/newest-segments.ts';
import { PIECE_BYTES, piecesOf } from '../../../engine/storage/log/pieces.ts';
import { segmentName } from '../../../engine/storage/log/segment-format.ts';
import { LOG_OF_0_11 } from '../../../src/sandbox/log-emulation.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import {
  damageShown,
  EARLIER,
  FOLDER,
  fill,
  flip,
  kindsOf,
  logEndingIn,
  open,
  VOTE,
  zeroEntry,
} from './killed-log.ts';
import { appended, batchOf, described, entries, entry, newestNoted } from './log-store-contract.ts';
import { commandEntry } from './written-commands.ts';

/** The offset of the batch after the entries 1 to 3. */
const START = 88 + 144 + 144 + 3 * 44;
const three = entries({ from: 4, to: 6 }, 5, 20);
const THREE_END = START + 144 + 3 * 44;

/** A batch of generated commands at any offset in a sector, or at the start of a segment. */
async function generateBatch(random: Random) {
  const salt = random.below(2 ** 30);
  const last = Array.from({ length: random.below(4) }, (_, at) => commandEntry(4 + at, 5, salt));
  const length = last.reduce((sum, { data }) => sum + 24 + data.length, 144);
  const isFirst = random.chance(0.25);
  const earlierBytes = 20 + random.below(512);
  const earlierEnd = START + earlierBytes - 20;
  const options = isFirst ? { segmentBytes: earlierEnd + 100, sequence: 2 } : { segmentBytes: 8192 };
  const damaged = await logEndingIn(last, { ...options, earlierBytes });
  const [start, end] = isFirst ? [0, 88 + length] : [earlierEnd, earlierEnd + length];
  let written: Uint8Array;
  damaged((bytes) => {
    written = bytes;
  });
  const sectors: [number, number][] = [];
  for (let at = start - (start % 512); at < end; at += 512)
    sectors.push([Math.max(at, start), Math.min(at + 512, end)]);
  return { damaged, written, start, end, sectors, lastIndex: 3 + last.length };
}

function countChangedBits(bytes: Uint8Array, written: Uint8Array): number {
  let count = 0;
  for (let at = 0; at < bytes.length; at++)
    for (let bits = bytes[at] ^ written[at]; bits !== 0; bits &= bits - 1) count++;
  return count;
}

describe('generated batches', () => {
  const seeds = seedsFrom(SEED, 60 * VOLUME);

  it('[W7] a tear raises no alarm, unless it lacks exactly one bit', async () => {
    for (const seed of seeds) {
      const random = new Random(seed);
      const { damaged, written, start, end, sectors, lastIndex } = await generateBatch(random);
      for (let round = 0; round < 20; round++) {
        let lacksOneBit = false;
        const fs = damaged((bytes) => {
          if (random.chance(0.5)) bytes.fill(0, random.within([start, end]));
          if (random.chance(0.5))
            for (const sector of sectors) if (random.chance(0.3)) bytes.fill(0, ...sector);
          lacksOneBit = countChangedBits(bytes, written) === 1;
        });
        if (lacksOneBit) continue;
        const found = await verifyLog(fs, FOLDER);
        const label = `seed ${seed}, round ${round}: ${JSON.stringify(found)}`;
        assert.ok(
          kindsOf(found).every((kind) => kind === 'tornTail'),
          label,
        );
        const isKept = found.hardState.currentTerm === VOTE.currentTerm;
        assert.deepEqual(found.hardState, isKept ? VOTE : EARLIER, label);
        assert.deepEqual(
          [found.lastIndex, found.lastDurableIndexKnown],
          Array(2).fill(isKept ? lastIndex : 3),
          label,
        );
      }
    }
  });

  it('[W8] [W13] other damage loses nothing silently, unless it zeroes a sector or the trailer', async () => {
    for (const seed of seeds) {
      const random = new Random(seed);
      const { damaged, written, start, end, sectors, lastIndex } = await generateBatch(random);
      for (let round = 0; round < 20; round++) {
        let isUndetectable = false;
        const fs = damaged((bytes) => {
          for (let count = random.pick([1, 1, 2]); count > 0; count--) {
            const at = random.within([start, end]);
            const to = Math.min(end, at + 1 + random.below(random.pick([8, 600])));
            const setAt = bytes.findIndex((byte, offset) => offset >= at && byte !== 0);
            random.pick([
              flip(at, random.below(8)),
              fill(bytes[setAt] & (bytes[setAt] - 1), setAt, setAt + 1),
              fill(0, at, to),
              fill(random.below(256), at, to),
            ])(bytes);
          }
          const isZeroed = (range) =>
            [bytes, written].map((each) => each.subarray(...range).some(Boolean)).join() === 'false,true';
          isUndetectable =
            [...sectors, [end - 72, end]].some(isZeroed) && countChangedBits(bytes, written) > 1;
        });
        if (isUndetectable) continue;
        const found = await verifyLog(fs, FOLDER);
        if (kindsOf(found).includes('memoryLost')) continue;
        const label = `seed ${seed}, round ${round}: ${JSON.stringify(found)}`;
        assert.deepEqual(found.hardState, VOTE, label);
        assert.ok(found.lastDurableIndexKnown >= lastIndex, label);
      }
    }
  });
});

describe('[W13] a flipped bit is reported, and the vote and the exact last index are known', () => {
  it.each([
    ['a batch', {}, START, THREE_END],
    ['a batch that fills its segment', { segmentBytes: THREE_END }, START, THREE_END],
    ["a segment's header and first batch", { segmentBytes: 600, sequence: 2 }, 0, 88 + THREE_END - START],
  ])('at any byte of %s, and a head or trailer costs no entry', async (_, options, start, end) => {
    const damaged = await logEndingIn(three, options);
    const entriesAt = end - 72 - 3 * 44;
    for (let at = start; at < end; at++) {
      const found = await verifyLog(damaged(flip(at)), FOLDER);
      expect(kindsOf(found), `byte ${at}`).toEqual(['corruption']);
      expect(found, `byte ${at}`).toMatchObject({ hardState: VOTE, lastDurableIndexKnown: 6 });
      const isInCopy = at >= end - 72 || (at >= entriesAt - 72 && at < entriesAt);
      expect(found.lastIndex === 6, `byte ${at}`).toBe(isInCopy);
    }
  });

  it('also if it was the only set bit of a sector, unless a second sector is missing', async () => {
    const bitmap = zeroEntry(4, 3000);
    const dataAt = START + 72 + 24;
    for (const at of [1100, 2100]) bitmap.data[at - dataAt] = 16;
    const damaged = await logEndingIn([bitmap]);
    expect(await verifyLog(damaged(flip(1100, 4)), FOLDER)).toMatchObject({
      verdicts: [{ kind: 'corruption' }],
      lastDurableIndexKnown: 4,
    });
    expect(kindsOf(await verifyLog(damaged(fill(0, 1024, 2560)), FOLDER))).toEqual(['tornTail']);
  });

  it('also after another restart, and the Disk tab agrees', async () => {
    const fs = (await logEndingIn(three))(flip(START + 100));
    for (const start of ['first', 'second']) {
      expect(await damageShown(fs.afterKill()), start).toEqual(['corrupt']);
      const { store, recovered } = await open(fs);
      expect(recovered, start).toMatchObject({
        hardState: VOTE,
        lastDurableIndexKnown: 6,
        hasLostMemory: false,
      });
      await store.close();
    }
  });

  it('also in a batch that a start has kept without its trailer', async () => {
    const fs = (await logEndingIn(three))(fill(0, THREE_END - 72));
    expect(await damageShown(fs)).toEqual([]);
    expect((await open(fs)).recovered).toMatchObject({
      hardState: VOTE,
      entries: { length: 6 },
      verdicts: [],
    });
    const killed = fs.afterKill();
    const path = `${FOLDER}/${segmentName(1)}`;
    killed.plant(path, flip(START + 100)(killed.contentOf(path)));
    expect(await verifyLog(killed, FOLDER)).toMatchObject({ lastIndex: 3, lastDurableIndexKnown: 6 });
  });
});

it.each([
  ['its head', START + 60, { hasLostMemory: true }],
  ['an entry', START + 100, { hardState: VOTE, lastDurableIndexKnown: 4 }],
  ['its trailer', START + 150, { hardState: VOTE, verdicts: [{ kind: 'corruption' }] }],
])('[W8] the last batch is corrupt if the file ends inside %s', async (_, sizeBytes, expected) => {
  const fs = (await logEndingIn([entry(4, 5)]))(() => {});
  const path = `${FOLDER}/${segmentName(1)}`;
  fs.plant(path, fs.contentOf(path).slice(0, sizeBytes));
  expect((await open(fs)).recovered).toMatchObject(expected);
});

it('[W8] zeros that extend from the preceding trailer are not a tear', async () => {
  const fs = (await logEndingIn(entries({ from: 4, to: 12 }, 5, 200)))(fill(0, START - 10, 1024));
  expect(await verifyLog(fs, FOLDER)).toMatchObject({
    hardState: VOTE,
    lastIndex: 3,
    lastDurableIndexKnown: 12,
  });
});

it.each([
  ['after a tear', (bytes) => flip(3000)(bytes.fill(0, START + 100)), 3],
  ['where the next head belongs', flip(THREE_END + 71), 6],
])('[W7] a flipped bit in unused space raises no alarm %s', async (_, damage, lastIndex) => {
  const found = await verifyLog((await logEndingIn(three))(damage), FOLDER);
  expect(found).toMatchObject({
    verdicts: [{ kind: 'tornTail' }],
    lastIndex,
    lastDurableIndexKnown: lastIndex,
  });
});

it('[W7] the pieces of a long write end at sector boundaries', () => {
  const pieces = piecesOf([new Uint8Array(72), new Uint8Array(2 * PIECE_BYTES)], 700);
  const lengths = pieces.map((piece) => piece.reduce((sum, { length }) => sum + length, 0));
  expect(lengths).toEqual([PIECE_BYTES - 188, PIECE_BYTES, 260]);
});

describe.each([
  ['after a tear', undefined, (bytes) => bytes.fill(0, START + 100), '1:1 2:1 3:1'],
  ['after the upgrade', LOG_OF_0_11, (bytes) => bytes, '1:1 2:1 3:1 4:5 5:5 6:5'],
])('%s', (_, emulation, damage, kept) => {
  async function killedLog() {
    const written = createMemoryFileSystem({ emulation });
    const { store } = await open(written);
    await appended(store, batchOf(entries({ from: 1, to: 3 }, 1, 20), EARLIER));
    await appended(store, batchOf(three, VOTE));
    await expect.poll(() => newestNoted(written, FOLDER)).toContain(segmentName(2));
    const fs = createMemoryFileSystem();
    for (const path of written.paths()) fs.plant(path, written.contentOf(path));
    const path = `${FOLDER}/${segmentName(1)}`;
    fs.plant(path, damage(fs.contentOf(path)));
    return { fs, path };
  }

  function withFullDisk(fs) {
    const full = createFaultyFileSystem(fs, { clock: PROCESS_CLOCK });
    full.setFaults([{ id: 'full', operations: ['write'], effect: { kind: 'error', code: 'ENOSPC' } }]);
    return full;
  }

  it('[W7] the log continues in the preallocated segment', async () => {
    const { fs, path } = await killedLog();
    const before = fs.contentOf(path);
    await open(fs);
    expect(fs.contentOf(path)).toEqual(before);
    expect(fs.contentOf(`${FOLDER}/${segmentName(2)}`).some(Boolean)).toBe(true);
    expect(await verifyLog(fs, FOLDER)).toMatchObject({ sound: true, segments: 2 });
  });

  it.each([true, false])(
    '[W12] a full disk starts and votes; preallocated segment: %s',
    async (isPreallocated) => {
      const { fs } = await killedLog();
      if (!isPreallocated) await fs.unlink(`${FOLDER}/newest-segments`);
      const full = withFullDisk(fs);
      const { store, recovered } = await open(full);
      expect([described(recovered), store.health().noSpace]).toEqual([kept, true]);
      const vote = { currentTerm: 9, votedFor: 2, commitIndex: 0 };
      const written = appended(store, batchOf([entry(recovered.entries.length + 1, 9)], vote));
      await new Promise((resolve) => store.saveVote(vote, resolve));
      const restarted = (await open(fs.afterKill())).recovered;
      expect([described(restarted), restarted.hardState.votedFor, restarted.hasLostMemory]).toEqual([
        kept,
        2,
        false,
      ]);

      full.setFaults([]);
      await written;
      await store.close();
      expect(await verifyLog(fs, FOLDER)).toMatchObject({
        sound: true,
        lastIndex: recovered.entries.length + 1,
      });
    },
  );
});

it('[W12] a repair on a full disk fails instead of waiting', async () => {
  const full = createFaultyFileSystem((await logEndingIn(three))(fill(0, START + 100)), {
    clock: PROCESS_CLOCK,
  });
  full.setFaults([{ id: 'full', operations: ['write'], effect: { kind: 'error', code: 'ENOSPC' } }]);
  const options = { fs: full, folder: FOLDER, clock: PROCESS_CLOCK, loseAcknowledged: false };
  await expect(repairLog(options)).rejects.toMatchObject({ code: 'ENOSPC' });
});

it('[E14] a start that has no space to set a destroyed segment aside fails', async () => {
  const fs = createMemoryFileSystem();
  const { store } = await open(fs, 512);
  for (const index of [1, 2]) await appended(store, batchOf([entry(index, 1, 100)], EARLIER));
  await store.close();
  await (await open(fs, 512)).store.close();
  const { written } = await readNote(fs, FOLDER);
  const path = `${FOLDER}/${written.name}`;
  fs.plant(path, fs.contentOf(path).subarray(0, 60));
  await fs.unlink(`${FOLDER}/closing-mark`);
  const full = createFaultyFileSystem(fs, { clock: PROCESS_CLOCK });
  const effect = { kind: 'error', code: 'ENOSPC' };
  full.setFaults([{ id: 'full', operations: ['write'], effect, pathContains: 'newest-segments' }]);
  await expect(open(full, 512)).rejects.toMatchObject({ code: 'ENOSPC' });
});
