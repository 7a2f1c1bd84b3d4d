// The figures of a disk are those of its present.
import { expect, test } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import { SyncFigures } from '../../../engine/storage/log/sync-figures.ts';

test('a disk that turns slow is seen within seconds, however many quick syncs came before', () => {
  const figures = new SyncFigures();
  expect(figures.percentiles(0)).toEqual({ p50Ms: 0, p99Ms: 0 });
  for (let at = 0; at < 5000; at += 2) figures.record(at, at + 2, 1, 0);
  expect(figures.percentiles(5000)).toEqual({ p50Ms: 2, p99Ms: 2 });
  for (let at = 5000; at < 8500; at += 500) figures.record(at, at + 500, 1, 0);
  expect(figures.percentiles(8500)).toEqual({ p50Ms: 500, p99Ms: 500 });
});

test('an old fsync time expires', () => {
  const figures = new SyncFigures();
  figures.record(0, 500, 1, 0);
  expect(figures.percentiles(3000).p99Ms).toBe(500);
  expect(figures.percentiles(4000)).toEqual({ p50Ms: 0, p99Ms: 0 });
});

test('the recent figures equal those of a list of all calls, whatever load came before', () => {
  const random = new Random(1);
  const whole = (bound) => Math.floor(random.next() * bound);
  const figures = new SyncFigures();
  const calls = [];
  let now = 0;
  for (let phase = 0; phase < 60; phase++) {
    const [entriesMax, durationMax] = [1 + whole(64), 1 + whole(60)];
    for (let left = whole(600); left > 0; left--) {
      const start = now + whole(3);
      now = start + 1 + whole(durationMax);
      calls.push({ start, end: now, entries: whole(entriesMax), waiting: whole(64) });
      figures.record(start, now, calls.at(-1).entries, calls.at(-1).waiting);
    }
    now += whole(2500);
    const recent = calls.filter(({ end }) => now - end < 2000);
    const totalMs = recent.reduce((sum, { start, end }) => sum + end - start, 0);
    expect(figures.recent(now)).toEqual({
      periodMs: 2000,
      syncs: recent.length,
      entries: recent.reduce((sum, { entries }) => sum + entries, 0),
      meanMs: expect.closeTo(totalMs / (recent.length || 1), 1),
      listed: recent
        .slice(-16)
        .map(({ start, end, entries, waiting }) => [now - start, end - start, entries, waiting]),
    });
  }
});

test('a disk that completes more calls than are kept has a shorter period and the true rate', () => {
  const figures = new SyncFigures();
  for (let call = 0; call < 30_000; call++) figures.record(call / 10, (call + 1) / 10, 2, 0);
  const { periodMs, syncs, entries } = figures.recent(3000);
  expect(periodMs).toBeLessThan(2000);
  expect(syncs / periodMs).toBeCloseTo(10);
  expect(entries).toBe(2 * syncs);
});
