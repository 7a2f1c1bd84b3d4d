// @vitest-environment node
// Which moments the diagram of the messages shows by itself, and where one gets by hand.
import { expect, test } from 'vitest';
import {
  type Outline,
  OutlineBuilder,
  type OutlineSpan,
} from '../../../../../src/analysis/timeline/outline.ts';
import {
  automaticRange,
  movedRange,
  zoomedRange,
} from '../../../../../src/renderer/features/messages/shown-range.ts';
import { killed, processOf, START, statusItem, viewAfter } from '../../sample-view.ts';

function span(at: number, nodeId: number, role: OutlineSpan['role'], term = 1): OutlineSpan {
  return { at: START + at, nodeId, role, term };
}

const outline: Outline = {
  ...{ from: START, to: START + 60_000, marks: [], gaps: [] },
  spans: [
    ...[span(0, 2, 'follower'), span(100, 1, 'candidate'), span(110, 1, 'leader')],
    ...[span(10_000, 1, 'dead'), span(10_150, 2, 'preCandidate'), span(10_160, 2, 'candidate', 2)],
    span(10_200, 2, 'leader', 2),
  ],
};

function shown(at: number | null) {
  const { from, to, origin } = automaticRange(outline, at === null ? null : START + at);
  return [from, to, origin].map((moment) => Math.round(moment - START));
}

test('live it is the last election, from the death that was its cause', () => {
  expect(shown(null)).toEqual([9970, 10_224, 10_000]);
});

test('a long election in Slow is shown from the death of the leader', () => {
  const backend = OutlineBuilder.from(viewAfter(), START);
  backend.add({ type: 'process', process: killed(2) }, START + 10);
  backend.add({ type: 'process', process: { ...processOf(2), pace: 20 } }, START + 20);
  // The window continues the outline that it receives.
  const builder = new OutlineBuilder(backend.outline());
  builder.add({ type: 'process', process: killed(1) }, START + 30_000);
  builder.add(statusItem(2, { raft: { role: 'candidate' } }), START + 31_000);
  builder.add(statusItem(2, { raft: { role: 'leader' } }), START + 38_000);
  expect(automaticRange(builder.outline(), null).origin).toBe(START + 30_000);
});

test('a leader that wakes from a pause is no election', () => {
  const woken = [...outline.spans, span(20_000, 1, 'paused'), span(21_000, 1, 'leader')];
  expect(automaticRange({ ...outline, spans: woken }, null).origin).toBe(START + 10_000);
});

test('in the past it is the election at the cursor, else the quarter second around it', () => {
  expect(shown(10_190)).toEqual([9970, 10_224, 10_000]);
  expect(shown(10_270)).toEqual([9970, 10_279, 10_000]);
  expect(shown(112)).toEqual([99, 115, 100]);
  const calm = shown(30_010);
  expect(calm[0]).toBeLessThanOrEqual(30_010);
  expect(calm[1]).toBeGreaterThanOrEqual(30_010);
  expect(shown(30_012)).toEqual(calm);
});

test('zooming keeps the moment under the pointer, and both ends of the tape stay in sight', () => {
  const range = { from: START, to: START + 100, origin: START };
  expect(zoomedRange(range, 0.5, { share: 0.2, isTimed: true })).toMatchObject({
    from: START + 10,
    to: START + 60,
  });
  const widest = zoomedRange(range, 1e9, { share: 0.5, isTimed: true });
  expect(widest.to - widest.from).toBe(120_000);
  const untimed = zoomedRange(range, 1e9, { share: 0.5, isTimed: false });
  expect(untimed.to - untimed.from).toBe(1e11);
  const tape = { from: START, to: START + 1000 };
  expect(movedRange(range, 0.5, tape).from).toBe(START + 50);
  expect(movedRange(range, -9, tape).from).toBe(START - 50);
  expect(movedRange(range, 99, tape).to).toBe(START + 1050);
});

test('while nobody has missed a silent leader yet, it is all of the wait for the next one', () => {
  const spans = [span(110, 1, 'leader'), span(20_000, 1, 'paused'), span(21_200, 2, 'preCandidate')];
  const gap = { from: START + 20_000, to: START + 21_300 } as Outline['gaps'][number];
  const paused = { ...outline, gaps: [gap], spans: [...spans, span(21_250, 2, 'leader', 2)] };
  const range = { from: START + 19_900, to: START + 21_350, origin: START + 20_000 };
  expect(automaticRange(paused, START + 20_500)).toEqual(range);
  // Where a slow replay begins.
  expect(automaticRange(paused, START + 19_805)).toEqual({ ...range, from: START + 19_805 });
  expect(automaticRange(paused, START + 21_220).origin).toBe(START + 21_200);
});

test('an election stays in view until clients write again', () => {
  const gap = { from: START + 10_000, to: START + 12_000 } as Outline['gaps'][number];
  const slow = { ...outline, gaps: [gap] };
  expect(automaticRange(slow, START + 12_300).origin).toBe(START + 10_000);
  expect(automaticRange(slow, START + 12_600).origin).toBe(START + 12_500);
});
