// @vitest-environment node
// What part of the tape the timeline shows.
import { expect, test } from 'vitest';
import {
  edgesOf,
  LIVE_RANGE,
  moved,
  revealing,
  ticksOf,
  zoomed,
} from '../../../../../src/renderer/model/playback/time-range.ts';

const HOUR = 3_600_000;
const tape = { from: 10 * HOUR, to: 12 * HOUR };

test('zooming keeps the moment under the pointer where it is, between 100 ms and two hours', () => {
  const range = { spanMs: 1000, to: tape.from + HOUR };
  const near = zoomed(range, 0.5, 0.25, tape);
  const at = (share: number, { from, to }: { from: number; to: number }) => from + (to - from) * share;
  expect(at(0.25, edgesOf(near, tape))).toBeCloseTo(at(0.25, edgesOf(range, tape)));
  expect(zoomed(range, 1e-9, 0.5, tape).spanMs).toBe(100);
  expect(edgesOf(zoomed(range, 1e9, 0.5, tape), tape)).toEqual(tape);
});

test('beside the last moment, now stays the right edge', () => {
  expect(zoomed(LIVE_RANGE, 0.5, 0.99, tape)).toEqual({ spanMs: 60_000, to: null });
  expect(zoomed(LIVE_RANGE, 0.5, 0.5, tape).to).not.toBeNull();
});

test('it never leaves the tape', () => {
  const range = { spanMs: HOUR, to: 11.5 * HOUR };
  expect(edgesOf(moved(range, 9 * HOUR, tape), tape)).toEqual({ from: 11 * HOUR, to: 12 * HOUR });
  expect(edgesOf(moved(range, -9 * HOUR, tape), tape)).toEqual({ from: 10 * HOUR, to: 11 * HOUR });
});

test('a moment that is out of sight comes into it, and one in sight moves nothing', () => {
  const range = { spanMs: 1000, to: tape.from + HOUR };
  expect(revealing(range, tape.from + HOUR - 500, tape)).toBe(range);
  const { from, to } = edgesOf(revealing(range, tape.from + 5000, tape), tape);
  expect(from).toBeLessThan(tape.from + 5000);
  expect(to).toBeGreaterThan(tape.from + 5000);
});

test('a tape that has just begun fills the width', () => {
  const young = { from: 12 * HOUR - 40_000, to: 12 * HOUR };
  expect(edgesOf(LIVE_RANGE, young)).toEqual(young);
});

test('ticks stand at round moments, and there is room for them', () => {
  expect(ticksOf({ from: 950, to: 4100 }, 5)).toEqual({ stepMs: 1000, ticks: [1000, 2000, 3000, 4000] });
});

test('a scale over years has as few ticks as any other', () => {
  // Times of day in some lines, and times since 1970 in others.
  expect(ticksOf({ from: 0, to: 1.8e12 }, 10).ticks.length).toBeLessThanOrEqual(11);
});
