// Segments of log format 1: the rule for their last batch, and the upgrade.
import { describe, expect, it } from 'vitest';
import { verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { readSegmentHeader, segmentName } from '../../../engine/storage/log/segment-format.ts';
import { LOG_OF_0_10, LOG_OF_0_11 } from '../../../src/sandbox/log-emulation.ts';
import {
  logEndingIn as anyLogEndingIn,
  damageShown,
  FOLDER,
  fill,
  flip,
  kindsOf,
  open,
  VOTE,
  zeroEntry,
} from './killed-log.ts';
import { appended, batchOf, described, entries, entry } from './log-store-contract.ts';

/** The offset of the batch after the entries 1 to 3. */
const START = 88 + 72 + 72 + 3 * 44;

const logEndingIn = (last, options = {}) => anyLogEndingIn(last, { ...options, format: 1 });

it('the log continues in a new segment of format 3, and the old one stays unchanged', async () => {
  const fs = (await logEndingIn([entry(4, 5)]))(() => {});
  const before = fs.contentOf(`${FOLDER}/${segmentName(1)}`);
  const { store, recovered } = await open(fs);
  expect(recovered).toMatchObject({ hardState: VOTE, verdicts: [] });
  await appended(store, batchOf([entry(5, 5)]));
  const written = fs.paths().flatMap((path) => readSegmentHeader(fs.contentOf(path)).header?.format ?? []);
  expect(written).toEqual([1, 3]);
  expect(fs.contentOf(`${FOLDER}/${segmentName(1)}`)).toEqual(before);
  expect(described((await open(fs.afterKill())).recovered)).toBe('1:1 2:1 3:1 4:5 5:5');
});

describe('[W8] a flipped bit is corruption, and the vote and the exact last index are known', () => {
  const three = entries({ from: 4, to: 6 }, 5, 20);
  const bytes = 72 + 3 * 44;
  it.each([
    ['a batch', three, {}, START, START + bytes],
    ['a batch that fills its segment', three, { segmentBytes: START + bytes }, START, START + bytes],
    ["a segment's header and first batch", three, { segmentBytes: 400, sequence: 2 }, 0, 88 + bytes],
    [
      'values with sectors of zeros',
      [4, 5, 6].map((index) => zeroEntry(index, 1100)),
      {},
      START,
      START + 3444,
    ],
  ])('at any byte of %s', async (_, last, options, from, to) => {
    const damaged = await logEndingIn(last, options);
    for (let at = from; at < to; at += to - from > 1000 ? 13 : 1) {
      const found = await verifyLog(damaged(flip(at)), FOLDER);
      expect(kindsOf(found), `byte ${at}`).toEqual(['corruption']);
      expect(found, `byte ${at}`).toMatchObject({ hardState: VOTE, lastDurableIndexKnown: 6 });
      expect(found.lastIndex).toBeLessThan(6);
    }
  });

  it('also after another restart, and the Disk tab agrees', async () => {
    const fs = (await logEndingIn(three))(flip(START + 40));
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

  it('also if an earlier batch is corrupt too', async () => {
    const fs = (await logEndingIn(three))((bytes) => flip(START + 80)(flip(START - 5)(bytes)));
    expect(await verifyLog(fs, FOLDER)).toMatchObject({ lastIndex: 2, lastDurableIndexKnown: 6 });
  });

  it('and costs nothing in a batch without entries', async () => {
    const damaged = await logEndingIn([]);
    for (let at = START; at < START + 72; at++) {
      let fs = damaged(flip(at));
      for (const start of ['first', 'second']) {
        const { recovered } = await open(fs);
        expect(recovered, `byte ${at}, ${start} start`).toMatchObject({
          hardState: VOTE,
          lastDurableIndexKnown: 3,
          hasLostMemory: false,
        });
        fs = fs.afterKill();
      }
    }
  });
});

describe('[W8] overwritten bytes are corruption', () => {
  const nine = entries({ from: 4, to: 12 }, 5, 200);
  it.each([
    ['eight bytes of a value', nine, fill(0x5a, START + 400, START + 408)],
    ['a sector', nine, fill(0xa5, 1024, 1536)],
    [
      'a value that ends in zeros',
      [...nine.slice(0, 8), zeroEntry(12, 7)],
      fill(0x5a, START + 1888, START + 1890),
    ],
  ])('%s', async (_, last, damage) => {
    const found = await verifyLog((await logEndingIn(last))(damage), FOLDER);
    expect(found).toMatchObject({
      verdicts: [{ kind: 'corruption' }],
      hardState: VOTE,
      lastDurableIndexKnown: 12,
    });
  });

  it.each([
    ['the term of an empty batch', [], fill(0x5a, START + 14, START + 16), 4],
    ['the head of a batch', nine, fill(0x5a, START + 8, START + 56), 12],
    ['zeros that extend from an earlier batch over the head', nine, fill(0, START - 9, START + 72), 12],
    ['zeros in the place of an earlier batch and the start of the head', nine, fill(0, 160, START + 8), 12],
  ])('[E14] and the vote counts as lost after %s', async (_, last, damage, lastDurableIndexKnown) => {
    const { recovered } = await open((await logEndingIn(last))(damage));
    expect(recovered).toMatchObject({ hasLostMemory: true, lastDurableIndexKnown });
  });
});

it.each([
  ['a later batch', {}, START],
  ["a segment's first batch", { segmentBytes: START + 10, sequence: 2 }, 88],
])(
  '[E14] an overwritten head of %s is not torn, although it ends in many zeros',
  async (_, options, start) => {
    const hardState = { currentTerm: 2, votedFor: 2, commitIndex: 0 };
    const damaged = await logEndingIn([], { ...options, hardState });
    for (let at = start; at < start + 72; at++) {
      const { recovered } = await open(damaged(fill(0xa5, at, at + 8)));
      expect(recovered.hasLostMemory, `byte ${at - start}`).toBe(true);
    }
  },
);

it.each([
  ['its head', START + 60, { hasLostMemory: true }],
  ['an entry', START + 100, { hardState: VOTE, lastDurableIndexKnown: 4 }],
])('[W8] the last batch is corrupt if the file ends inside %s', async (_, sizeBytes, expected) => {
  const fs = (await logEndingIn([entry(4, 5)]))(() => {});
  const path = `${FOLDER}/${segmentName(1)}`;
  fs.plant(path, fs.contentOf(path).slice(0, sizeBytes));
  expect((await open(fs)).recovered).toMatchObject(expected);
});

it.each([
  ['a byte of a record that ends in a few zeros', 20, fill(0x5a, START + 97, START + 98)],
  ['the same, if those zeros begin a sector', 56, fill(0x5a, START + 97, START + 98)],
  ['a first byte of zero', 20, fill(0, START, START + 1)],
])('[W8] zeros do not explain %s', async (_, dataBytes, damage) => {
  const found = await verifyLog((await logEndingIn([zeroEntry(4, dataBytes)]))(damage), FOLDER);
  expect(kindsOf(found)).toContain('corruption');
  expect(found.lastDurableIndexKnown).toBe(4);
});

describe('[W7] a tear needs no repair', () => {
  const nine = entries({ from: 4, to: 12 }, 5, 200);
  it.each([
    ['its first sector', {}, fill(0, START, 512)],
    ['a sector in its middle', {}, fill(0, 1024, 1536)],
    ['its last sectors', {}, fill(0, 2048)],
    ['its last records', {}, fill(0, START + 72 + 8 * 224)],
    ['any end, in a sandbox of 0.11', { emulation: LOG_OF_0_11 }, fill(0, START + 72 + 9 * 224 - 3)],
    ['nothing but a bit, in a sandbox of 0.10', { emulation: LOG_OF_0_10 }, flip(START + 100)],
  ])('if it lacks %s', async (_, disk, damage) => {
    const found = await verifyLog((await logEndingIn(nine, { disk }))(damage), FOLDER);
    expect(found).toMatchObject({ verdicts: [{ kind: 'tornTail' }], lastIndex: 3, lastDurableIndexKnown: 3 });
  });
});
