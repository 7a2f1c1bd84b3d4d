import { expect, onTestFinished, test, vi } from 'vitest';
import { assess } from '../../../src/analysis/model/assessment.ts';
import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { spareVoters } from '../../../src/analysis/model/quorum.ts';
import { OutlineBuilder } from '../../../src/analysis/timeline/outline.ts';
import { healReply, resumeReply } from '../../../src/backend/console/heal-reply.ts';
import { findTarget } from '../../../src/shared/console/node-target.ts';
import { killLeaderRefusal } from '../../../src/shared/failover-experiment.ts';
import { wayOutOf } from '../../../src/shared/way-out.ts';
import { processOf, START, viewAfter } from '../renderer/sample-view.ts';

/** n1 is the leader. */
function viewWithSilent(...nodeIds: number[]): ClusterView {
  return viewAfter(
    ...nodeIds.map((id) => ({ type: 'process', process: processOf(id, { silentSince: START }) }) as const),
  );
}

test('an unresponsive follower is no spare voter, and prevents Kill leader', () => {
  const view = viewWithSilent(3);
  expect(assess(view).problems).toEqual([{ nodeId: 3, kind: 'unresponsive' }]);
  expect(spareVoters(view)).toBe(0);
  expect(killLeaderRefusal(view)).toBe(
    'The cluster would have no quorum without n1. Before you kill the leader, resume n3.',
  );
});

test('the target "follower" prefers a responsive node', () => {
  expect(findTarget(viewWithSilent(2), { kind: 'follower' })?.process.nodeId).toBe(3);
  expect(findTarget(viewWithSilent(2, 3), { kind: 'follower' })?.process.nodeId).toBe(2);
});

test('an unresponsive leader does not lead', () => {
  expect(assess(viewWithSilent(1))).toMatchObject({ phase: 'electing', leader: null });
});

test('an unresponsive majority blocks writes, and needs no repair', () => {
  expect(assess(viewWithSilent(2, 3))).toMatchObject({
    phase: 'blocked',
    obstacle: { kind: 'down', nodeIds: [2, 3], hasUnresponsive: true },
    needsRepair: false,
  });
});

test('the way out resumes unresponsive nodes, with Kill as the last resort', () => {
  const labelsOf = (view: ClusterView): string[] => wayOutOf(view).map(({ label }) => label);
  expect(labelsOf(viewWithSilent(3))).toEqual(['Resume n3', 'Kill n3']);
  expect(labelsOf(viewWithSilent(1, 2, 3))).toEqual(['Heal all', 'Kill n1']);
});

test('resume and heal report a node that stays silent', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const view = viewWithSilent(3);
  const replies = Promise.all([resumeReply(() => view, 3), healReply(() => view, 'Healed', '')]);
  // The time is bounded because a log that another test left open in this worker can set timers indefinitely.
  await vi.advanceTimersByTimeAsync(10_000);
  const text = 'n3 is still unresponsive; run "kill n3" and then "restart n3"';
  expect(await replies).toEqual([
    [{ tone: 'note', text }],
    [{ tone: 'note', text: `Injected faults removed, but ${text}` }],
  ]);
});

test('the timeline shows no role from the last report until the next one', () => {
  const builder = OutlineBuilder.from(viewAfter(), START);
  builder.add({ type: 'process', process: processOf(1, { silentSince: START + 1000 }) }, START + 4000);
  builder.add({ type: 'process', process: processOf(1) }, START + 9000);
  const spans = builder.outline().spans.filter(({ nodeId, at }) => nodeId === 1 && at > START);
  expect(spans.map(({ at, role }) => [at - START, role])).toEqual([
    [1000, 'paused'],
    [9000, 'leader'],
  ]);
});
