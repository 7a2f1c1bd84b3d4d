// Damage to the last batch of a killed node: only what an interrupted write can leave counts as a torn write.
import { describe, expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { LogPager } from '../../../engine/storage/log/log-pager.ts';
import { PIECE_BYTES } from '../../../engine/storage/log/pieces.ts';
import { segmentName } from '../../../engine/storage/log/segment-format.ts';
import { appended, batchOf, entries, entry } from './log-store-contract.ts';

const FOLDER = '/log';
const EARLIER = { currentTerm: 1, votedFor: 1, commitIndex: 0 };
const VOTE = { currentTerm: 5, votedFor: 3, commitIndex: 3 };
/** The offset of the batch after the entries 1 to 3. */
const START = 88 + 72 + 72 + 3 * 44;

function open(fs, segmentBytes = 4096) {
  return openFileLog({
    fs,
    folder: FOLDER,
    clock: PROCESS_CLOCK,
    segmentBytes,
    idleMarkMs: 0,
    onFatal: expect.fail,
  });
}

/** Writes the entries 1 to 3 and then `last`. Returns a function that copies the killed node's disk with damage. */
async function logEndingIn(last, { hardState = VOTE, segmentBytes = 4096, sequence = 1, disk = {} } = {}) {
  const fs = createMemoryFileSystem(disk);
  const { store } = await open(fs, segmentBytes);
  await appended(store, batchOf(entries({ from: 1, to: 3 }, 1, 20), EARLIER));
  await appended(store, batchOf(last, hardState));
  const killed = fs.afterKill();
  // The node can be killed before it notes a new segment.
  await killed.unlink(`${FOLDER}/newest-segments`);
  const path = `${FOLDER}/${segmentName(sequence)}`;
  return (damage) => {
    const copy = killed.afterKill();
    const bytes = copy.contentOf(path);
    damage(bytes);
    copy.plant(path, bytes);
    return copy;
  };
}

const flip =
  (at, bit = at % 8) =>
  (bytes) =>
    bytes.fill(bytes[at] ^ (1 << bit), at, at + 1);
const fill =
  (value, from, to = undefined) =>
  (bytes) =>
    bytes.fill(value, from, to);
const zeroEntry = (index, bytes) => ({ ...entry(index, 5), data: new Uint8Array(bytes).fill(7, 0, 4) });
const kindsOf = ({ verdicts }) => verdicts.map(({ kind }) => kind);

async function damageShown(fs) {
  const page = await new LogPager(fs, FOLDER).page({ anchor: { kind: 'newest' }, limit: 50, isLive: false });
  return [...new Set(page.batches.flatMap(({ damage }) => damage ?? []))];
}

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

describe('[W7] a tear needs no repair', () => {
  async function expectTorn(fs, label = '') {
    const found = await verifyLog(fs, FOLDER);
    expect(kindsOf(found), label).toEqual(['tornTail']);
    expect(found, label).toMatchObject({ lastIndex: 3, lastDurableIndexKnown: 3 });
  }

  it.each([
    ['without entries', []],
    ['with entries', [entry(4, 5)]],
  ])('if it cuts a head %s, also where only one bit is missing', async (_, last) => {
    for (const hardState of [
      { ...VOTE, votedFor: 2, commitIndex: 0 },
      { ...EARLIER, commitIndex: 2 },
    ]) {
      const damaged = await logEndingIn(last, { hardState });
      const used = hardState.commitIndex === 0 ? 49 : 55;
      for (let cut = 1; cut < used; cut++) await expectTorn(damaged(fill(0, START + cut)), `cut at ${cut}`);
    }
  });

  it('if a bit has also flipped in the unused space after it', async () => {
    const damaged = await logEndingIn(entries({ from: 4, to: 6 }, 5));
    await expectTorn(damaged((bytes) => flip(3000)(bytes.fill(0, START + 100))));
  });

  it('if its erasure was interrupted, and the Disk tab agrees', async () => {
    const fs = (await logEndingIn(entries({ from: 4, to: 6 }, 5)))(fill(0, START, START + 90));
    await expectTorn(fs);
    expect(await damageShown(fs)).toEqual(['torn']);
  });

  it('if a later piece of a long write lacks only its first, partial sector', async () => {
    const long = { ...entry(4, 5), data: new Uint8Array(PIECE_BYTES + 2000).fill(7) };
    const damaged = await logEndingIn([long], { segmentBytes: 2 * PIECE_BYTES });
    await expectTorn(damaged(fill(0, START + PIECE_BYTES, PIECE_BYTES + 512)));
  });

  it('on the disk of a legacy sandbox, whatever the damage', async () => {
    const damaged = await logEndingIn([entry(4, 5)], { disk: { tearsAnyBytes: true } });
    await expectTorn(damaged(flip(START + 100)));
  });
});
