import { expect, test } from 'vitest';
import { layOutSyncs } from '../../../../../src/renderer/features/disk/sync-layout.ts';

/** Calls of 10 ms, one every 12 ms, of which the newest ended 300 ms ago. */
function recentOf(listedCount, syncs) {
  const listed = Array.from({ length: listedCount }, (_, at) => [
    310 + 12 * (listedCount - 1 - at),
    10,
    at,
    0,
  ]);
  return { periodMs: 2000, syncs, entries: 0, meanMs: 10, listed };
}

test('the axis includes every call if all are listed, and ends with the newest', () => {
  const { spanMs, syncs } = layOutSyncs(recentOf(3, 3));
  expect(spanMs).toBe(50);
  expect(syncs.map(({ from, to }) => [from, to].map((share) => Math.round(share * spanMs)))).toEqual([
    [16, 26],
    [28, 38],
    [40, 50],
  ]);
});

test('the axis does not reach back to calls that are not listed', () => {
  const { spanMs, syncs } = layOutSyncs(recentOf(16, 140));
  expect(spanMs).toBe(150);
  expect(syncs.map(({ entries }) => entries)).toEqual(Array.from({ length: 13 }, (_, at) => at + 3));
});
