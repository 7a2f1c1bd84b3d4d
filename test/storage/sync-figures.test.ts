// The figures of a disk are those of its present.
import { expect, test } from 'vitest';
import { SyncFigures } from '../../engine/storage/log/sync-figures.ts';

test('a disk that turns slow is seen within seconds, however many quick syncs came before', () => {
  const figures = new SyncFigures();
  expect(figures.percentiles()).toEqual({ p50Ms: 0, p99Ms: 0 });
  for (let at = 0; at < 5000; at += 2) figures.record(at, at + 2);
  expect(figures.percentiles()).toEqual({ p50Ms: 2, p99Ms: 2 });
  for (let at = 5000; at < 8500; at += 500) figures.record(at, at + 500);
  expect(figures.percentiles()).toEqual({ p50Ms: 500, p99Ms: 500 });
});

test('the figures of many syncs are half a second old at most, and those of few are fresh', () => {
  const [many, few] = [new SyncFigures(), new SyncFigures()];
  for (let at = 0; at < 300; at += 1) many.record(at, at + 1);
  few.record(0, 1);
  for (const figures of [many, few]) {
    expect(figures.percentiles().p99Ms).toBe(1);
    for (let at = 300; at < 700; at += 50) figures.record(at, at + 50);
  }
  expect([many.percentiles().p99Ms, few.percentiles().p99Ms]).toEqual([1, 50]);
  many.record(700, 800);
  expect(many.percentiles().p99Ms).toBe(50);
});
