import { describe, expect, it, vi } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { byteStringFromText } from '../../../engine/protocol/bytes/byte-string.ts';
import type {
  DiskAnchor,
  DiskPage,
  DiskPlace,
  DiskRecord,
} from '../../../engine/protocol/control/disk-page.ts';
import { ValueKind } from '../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import type { Entry } from '../../../engine/raft/types.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { type InspectedRecord, inspectLog, verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { LogPager } from '../../../engine/storage/log/log-pager.ts';
import { segmentName, TRAILER_BYTES } from '../../../engine/storage/log/segment-format.ts';
import { appended, batchOf, entries, entry } from './log-store-contract.ts';

const FOLDER = '/log';
const NEWEST: DiskAnchor = { kind: 'newest' };
const FIRST_ENTRY: DiskAnchor = { kind: 'index', index: 1 };

async function write(batches: Entry[][], segmentBytes = 65_536, fs = createMemoryFileSystem()) {
  const onFatal = (error: Error) => expect.unreachable(error.message);
  const { store } = await openFileLog({
    fs,
    folder: FOLDER,
    clock: PROCESS_CLOCK,
    segmentBytes,
    idleMarkMs: 0,
    onFatal,
  });
  for (const batch of batches)
    await appended(store, batchOf(batch, { currentTerm: batch[0]?.term ?? 1, votedFor: 0, commitIndex: 0 }));
  return { fs, store, pager: new LogPager(fs, FOLDER) };
}

const singles = (length: number, bytes: number) =>
  entries({ from: 1, to: length }, 1, bytes).map((one) => [one]);
const recordsOf = (page: DiskPage) => page.batches.flatMap((batch) => batch.records);
const read = (pager: LogPager, anchor: DiskAnchor, isLive = false) =>
  pager.page({ anchor, limit: 23, isLive });
const shifted = ({ file, offsetBytes }: DiskPlace, by: number) => ({ file, offsetBytes: offsetBytes + by });

async function overwrite(fs: MemoryFileSystem, place: DiskPlace, bytes: Uint8Array): Promise<void> {
  const handle = await fs.open(`${FOLDER}/${place.file}`, 'write');
  await handle.write(bytes, place.offsetBytes);
  await handle.close();
}

function flip(fs: MemoryFileSystem, place: DiskPlace, bit: number): Promise<void> {
  const byte = fs.contentOf(`${FOLDER}/${place.file}`)?.[place.offsetBytes] ?? 0;
  return overwrite(fs, place, Uint8Array.of(byte ^ (1 << bit)));
}

async function dump(fs: MemoryFileSystem): Promise<InspectedRecord[]> {
  const records: InspectedRecord[] = [];
  for await (const record of inspectLog(fs, FOLDER))
    if (record.kind !== 'blank' && record.kind !== 'trailer') records.push(record);
  return records;
}

function line(record: DiskRecord | InspectedRecord): string {
  return [
    record.file,
    record.offsetBytes,
    record.lengthBytes,
    record.kind,
    'givenUp' in record ? record.givenUp : record.isDiscarded,
    record.kind === 'entry' && [record.index, record.term],
    record.kind === 'bad' && record.reason,
  ].join();
}

async function expectPagesEqualDump(fs: MemoryFileSystem): Promise<DiskRecord[]> {
  const pager = new LogPager(fs, FOLDER);
  let page = await read(pager, NEWEST);
  const backward = recordsOf(page);
  while (page.older !== null) {
    page = await read(pager, page.older);
    backward.unshift(...recordsOf(page));
  }
  const forward = recordsOf(page);
  while (page.newer !== null) {
    page = await read(pager, page.newer);
    forward.push(...recordsOf(page));
  }
  expect(backward.map(line)).toEqual((await dump(fs)).map(line));
  expect(forward).toEqual(backward);
  return forward;
}

it('a folded page has the last entry of each intact batch, and every record of a damaged one', async () => {
  const batches = [0, 1, 2].map((number) => entries({ from: number * 64 + 1, to: number * 64 + 64 }));
  const { fs, store, pager } = await write([...batches, entries({ from: 193, to: 196 }), [entry(197)]]);
  const folded = async () =>
    (await read(new LogPager(fs, FOLDER), { kind: 'newest', foldsBatches: true })).batches
      .filter((batch) => batch.entries > 0)
      .map((batch) => [
        batch.entries,
        ...batch.records.slice(1).map(({ kind, index }) => (kind === 'bad' ? kind : index)),
      ]);
  await store.close();
  expect(await folded()).toEqual([
    [64, 64],
    [64, 128],
    [64, 192],
    [4, 196],
    [1, 197],
  ]);
  await flip(fs, shifted((await read(pager, { kind: 'index', index: 195 })).target, 25), 0);
  expect(await folded()).toContainEqual([2, 193, 194, 'bad']);
});

describe('log pages', () => {
  it.each(Array.from({ length: 24 }, (_, seed) => seed))(
    'equal wal dump and wal verify after a random fault, seed %i',
    async (seed) => {
      const random = seededRandom(seed);
      const below = (bound: number) => Math.floor(random() * bound);
      const batches = Array.from({ length: 25 }, (_, at) =>
        entries({ from: 2 * at + 1, to: 2 * at + 2 }, 1, below(below(9) === 0 ? 20_000 : 2000)),
      );
      const fs = (await write(batches)).fs.afterKill();
      const all = await dump(fs);
      const candidates =
        [all, all.slice(-4), all.filter(({ offsetBytes }) => offsetBytes < 100)][seed % 3] ?? [];
      const victim = candidates[below(candidates.length)] as InspectedRecord;
      const place = shifted(victim, below(victim.lengthBytes));
      if (seed % 2 === 0) await flip(fs, place, below(8));
      else await overwrite(fs, place, new Uint8Array(below(3000)).fill(below(2) * 72));
      const bad = (await expectPagesEqualDump(fs)).find((record) => record.kind === 'bad');
      const [verdict] = (await verifyLog(fs, FOLDER)).verdicts;
      if (bad?.damage === 'torn') expect(verdict?.kind).toBe(bad.copy?.isBatchValid ? undefined : 'tornTail');
      else if (bad !== undefined) expect(verdict?.kind).toBe('corruption');
      await expectPagesEqualDump((await write([], 65_536, fs)).fs.afterKill());
    },
  );

  it('marks entries that a later segment replaced, and finds the newest record of an index', async () => {
    const { fs, pager } = await write([...singles(60, 2000), [entry(20, 2)]]);
    const kept = (await expectPagesEqualDump(fs))
      .filter((record) => record.kind === 'entry')
      .filter((record) => !record.isSuperseded);
    expect(kept.map(({ term }) => term)).toEqual([...Array(19).fill(1), 2]);
    for (const record of kept) {
      const page = await read(pager, { kind: 'index', index: record.index });
      expect(page.target).toEqual(shifted(record, 0));
      expect(recordsOf(page)).toContainEqual(record);
    }
    expect((await read(pager, { kind: 'index', index: 61 })).target).toBeNull();
  });

  it('follows the end across segments and values that consist of zeros', async () => {
    const { store, pager } = await write([], 250_000);
    for (let index = 1; index <= 6; index++) {
      const zeros = entry(index, 1, index === 4 ? 300_000 : 100_000);
      zeros.data.fill(0);
      await appended(store, batchOf([zeros]));
      const page = await read(pager, NEWEST, true);
      expect(recordsOf(page).at(-1)).toMatchObject({ kind: 'entry', index });
      expect(page.files.findLast((file) => file.kind === 'segment' && file.state === 'log')).toMatchObject({
        entries: { last: index },
      });
    }
  });

  it('does not reopen completed segments, and tolerates their removal during a read', async () => {
    const { fs, pager } = await write(singles(100, 100), 2048);
    await read(pager, NEWEST, true);
    const open = vi.spyOn(fs, 'open');
    await read(pager, NEWEST, true);
    expect(open.mock.calls.map(([path]) => path)).not.toContain(`${FOLDER}/${segmentName(2)}`);
    const names = await fs.readdir(FOLDER);
    vi.spyOn(fs, 'readdir').mockResolvedValueOnce(names);
    await fs.unlink(`${FOLDER}/${segmentName(1)}`);
    const page = await read(
      pager,
      { kind: 'before', place: { file: segmentName(1), offsetBytes: 900 } },
      true,
    );
    expect([page.batches[0]?.file, page.older]).toEqual([segmentName(2), null]);
    expect(await read(new LogPager(fs, '/missing'), NEWEST)).toMatchObject({ files: [], batches: [] });
  });

  it('reads a file that ends in one zero at an unaligned offset', async () => {
    const fs = (await write(singles(1, 21))).fs.afterKill();
    const last = (await dump(fs)).at(-1) as InspectedRecord;
    const handle = await fs.open(`${FOLDER}/${last.file}`, 'write');
    await handle.truncate(last.offsetBytes + last.lengthBytes + TRAILER_BYTES + 1);
    await expectPagesEqualDump(fs);
  });

  it('locates a flipped bit in every byte of a record', async () => {
    const { fs, pager } = await write(singles(3, 120));
    const start = (await read(pager, FIRST_ENTRY)).target as DiskPlace;
    for (let at = 0; at < 144; at++) {
      const place = shifted(start, at);
      await flip(fs, place, at % 8);
      const detail = await pager.record(place, true);
      expect(detail?.flippedBit).toEqual({ offsetBytes: place.offsetBytes, bit: at % 8 });
      expect(
        detail?.fields.flatMap((field) => field.bytes.map((_, byte) => field.offsetBytes + byte)),
      ).toContain(place.offsetBytes);
      await flip(fs, place, at % 8);
    }
    for (const at of [30, 40]) await flip(fs, shifted(start, at), 0);
    expect((await pager.record(start, true))?.flippedBit).toBeNull();
  });

  it('shows a trailer with its head, and as a record only if it is damaged', async () => {
    const { fs, pager } = await write(singles(2, 20));
    const first = (await read(pager, FIRST_ENTRY)).target as DiskPlace;
    const [head, trailer] = [shifted(first, -72), shifted(first, 44)];
    const intact = await pager.record(shifted(trailer, 5), false);
    expect(intact?.record).toMatchObject({ kind: 'batch', ...head });
    expect(intact?.fields.at(-1)).toMatchObject({
      label: 'Trailer: repeats the head',
      offsetBytes: trailer.offsetBytes,
    });
    for (const [kind, start] of [
      ['head', head],
      ['trailer', trailer],
    ] as const) {
      const place = shifted(start, 40);
      await flip(fs, place, 3);
      expect(await pager.record(place, false)).toMatchObject({
        record: { kind: 'bad', damage: 'corrupt', copy: { kind, batchSequence: 2, isBatchValid: true } },
        flippedBit: { offsetBytes: place.offsetBytes, bit: 3 },
      });
      expect((await expectPagesEqualDump(fs)).filter((record) => record.kind === 'entry')).toHaveLength(2);
      await flip(fs, place, 3);
    }
  });

  it('reports an incomplete bulk write as torn only if the node is down, with its readable fields', async () => {
    const items = ['a', 'b'].map((key) => ({
      key: byteStringFromText(key),
      value: byteStringFromText('5@'),
      kind: ValueKind.bytes,
    }));
    const bulk = Object.assign(encodeProposal({ command: { type: 'bulkSet', items }, session: null }, 1), {
      index: 1,
      term: 1,
    });
    const { fs, pager } = await write([[bulk]]);
    const start = (await read(pager, FIRST_ENTRY)).target as DiskPlace;
    // "@" has one bit set.
    await overwrite(fs, shifted(start, bulk.frameBytes - 1), new Uint8Array(1));
    expect(await pager.record(start, false)).toMatchObject({
      record: { damage: 'corrupt' },
      flippedBit: { bit: 6 },
    });
    for (const missing of [2, 4]) {
      await overwrite(fs, shifted(start, bulk.frameBytes - missing), new Uint8Array(missing + TRAILER_BYTES));
      expect((await pager.record(start, true))?.record).toMatchObject({ damage: 'writing' });
      const detail = await pager.record(start, false);
      expect(detail).toMatchObject({ record: { damage: 'torn', index: 1 }, flippedBit: null });
      expect(detail?.fields.map(({ label }) => label).join('|')).toBe(
        `Length 45|Checksum|Index 1|Term 1|Command|bulk-set|Time|Count 2|"a" = "5@"|Data ${'··b·5@'.slice(0, -missing)}|Zeros or not written`,
      );
    }
  });
});
