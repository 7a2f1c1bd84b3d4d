// What the log in memory weighs, where it may be cut [S10], and the terms along it.
import { expect, test } from 'vitest';
import { RaftLog } from '../../../engine/raft/log.ts';
import { type Entry, EntryKind } from '../../../engine/raft/types.ts';

const HEADER_BYTES = 24;

function entry(index: number, dataBytes: number, term = 1): Entry {
  return { index, term, kind: EntryKind.command, data: new Uint8Array(dataBytes) };
}

function logOf(sizes: readonly number[]): RaftLog {
  const log = new RaftLog({ lastIncludedIndex: 0, lastIncludedTerm: 0, entries: [], commitIndex: 0 });
  for (const [at, bytes] of sizes.entries()) log.append(entry(at + 1, bytes));
  return log;
}

function sum(sizes: readonly number[]): number {
  return sizes.reduce((total, bytes) => total + bytes + HEADER_BYTES, 0);
}

test('[S10] its bytes are those of the entries it has, whatever comes and goes', () => {
  const log = logOf([100, 200, 300, 400, 500]);
  expect(log.bytes).toBe(sum([100, 200, 300, 400, 500]));
  log.truncate(5);
  expect(log.bytes).toBe(sum([100, 200, 300, 400]));
  log.commitTo(3);
  log.takeCommitted({ bytesMax: 10_000, countMax: 10_000 });
  log.compact(2);
  expect(log.bytes).toBe(sum([300, 400]));
  const again = new RaftLog({
    lastIncludedIndex: 2,
    lastIncludedTerm: 1,
    entries: [entry(3, 70)],
    commitIndex: 2,
  });
  expect(again.bytes).toBe(sum([70]));
  again.restore({ index: 9, term: 1 });
  expect(again.bytes).toBe(0);
});

test('[S10] the newest applied entries that fit stay, and all that is not applied', () => {
  const log = logOf([1000, 1000, 1000, 1000, 1000]);
  log.commitTo(4);
  log.takeCommitted({ bytesMax: 10_000, countMax: 10_000 });
  expect(log.indexBeforeNewest(0)).toBe(4);
  expect(log.indexBeforeNewest(1500)).toBe(3);
  expect(log.indexBeforeNewest(2048)).toBe(2);
  expect(log.indexBeforeNewest(1e9)).toBe(0);
});

test('its runs of terms follow what is appended, truncated, compacted and restored', () => {
  const log = new RaftLog({ lastIncludedIndex: 0, lastIncludedTerm: 0, entries: [], commitIndex: 0 });
  expect(log.termRuns(32)).toEqual([]);
  for (const [at, term] of [1, 1, 1, 4, 4, 5, 9, 9].entries()) log.append(entry(at + 1, 0, term));
  const runs = [
    [1, 1],
    [4, 4],
    [6, 5],
    [7, 9],
  ];
  expect(log.termRuns(32)).toEqual(runs);
  expect(log.termRuns(2)).toEqual(runs.slice(2));
  log.truncate(7);
  log.append(entry(7, 0, 10));
  expect(log.termRuns(32)).toEqual([...runs.slice(0, 3), [7, 10]]);
  log.commitTo(4);
  log.takeCommitted({ bytesMax: 10_000, countMax: 10_000 });
  log.compact(4);
  expect(log.termRuns(32)).toEqual([
    [5, 4],
    [6, 5],
    [7, 10],
  ]);
  log.restore({ index: 20, term: 10 });
  expect(log.termRuns(32)).toEqual([]);
});
