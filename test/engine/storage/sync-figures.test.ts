// The figures of a disk are those of its present.
import { expect, test } from 'vitest';
import { SyncFigures } from '../../../engine/storage/log/sync-figures.ts';

test('a disk that turns slow is seen within seconds, however many quick syncs came before', () => {
  const figures = new SyncFigures();
  expect(figures.percentiles(0)).toEqual({ p50Ms: 0, p99Ms: 0 });
  for (let at = 0; at < 5000; at += 2) figures.record(at, at + 2);
  expect(figures.percentiles(5000)).toEqual({ p50Ms: 2, p99Ms: 2 });
  for (let at = 5000; at < 8500; at += 500) figures.record(at, at + 500);
  expect(figures.percentiles(8500)).toEqual({ p50Ms: 500, p99Ms: 500 });
});

test('an old fsync time expires', () => {
  const figures = new SyncFigures();
  figures.record(0, 500);
  expect(figures.percentiles(3000).p99Ms).toBe(500);
  expect(figures.percentiles(4000)).toEqual({ p50Ms: 0, p99Ms: 0 });
});
