// @vitest-environment node
import { expect, test } from 'vitest';
import type { OutlineGap, OutlineSpan } from '../../../../../src/analysis/timeline/outline.ts';
import {
  afterFirstElection,
  beginOf,
  failoversAt,
} from '../../../../../src/renderer/model/playback/failovers-at.ts';

const failover = { fromLeader: 2, fromTerm: 3 } as OutlineGap['failover'];
const span = (at: number, role: OutlineSpan['role'], term = 3): OutlineSpan => ({
  at,
  nodeId: 2,
  role,
  term,
});

test('a failover begins while its old leader leads, also when its last answer came after its death', () => {
  const spans = [span(100, 'leader'), span(500, 'dead'), span(900, 'follower', 4)];
  expect(beginOf({ from: 540, to: 700, failover }, spans)).toBe(500);
  expect(beginOf({ from: 480, to: 700, failover }, spans)).toBe(480);
  // It was paused long before, and led on.
  const paused = [span(100, 'leader'), span(200, 'paused'), span(300, 'leader'), ...spans.slice(1)];
  expect(beginOf({ from: 540, to: 700, failover }, paused)).toBe(500);
  // Its leadership is not on the tape any more.
  expect(beginOf({ from: 540, to: 700, failover }, [span(900, 'follower', 4)])).toBe(540);
});

test('a saved range opens after its own first election, and before the next', () => {
  const spans = [span(1000, 'leader')];
  const opensAt = (...gaps: number[][]) =>
    afterFirstElection({
      from: 1000,
      to: 9000,
      spans,
      marks: [],
      gaps: gaps.map(([from, to]) => ({ from, to, failover })),
    });
  expect(opensAt()).toBeNull();
  expect(opensAt([800, 900], [4000, 4100])).toBe(5600);
  expect(opensAt([4000, 4100], [5000, 5100])).toBe(4999);
  expect(opensAt([8000, null])).toBe(9000);
  spans.push(span(2000, 'follower'), span(3000, 'leader', 4));
  expect(opensAt()).toBe(4500);
});

test('the figure of a gap is not told before the gap begins', () => {
  const begun = { ...failover, id: 1, gapMs: null };
  const gap = { from: 540, to: 700, failover: { ...begun, gapMs: 160 } };
  expect([530, 600, 700].map((at) => failoversAt([begun], [gap], at)[0]?.gapMs)).toEqual([null, null, 160]);
});
