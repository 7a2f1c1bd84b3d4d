// @vitest-environment node
import { expect, test } from 'vitest';
import { OutlineBuilder } from '../../../../../src/analysis/timeline/outline.ts';
import { failoverOf, killed, processOf, START, statusItem, viewAfter } from '../../sample-view.ts';

test('the lane of a removed node ends when its process does, and begins anew with another of that number', () => {
  const builder = OutlineBuilder.from(viewAfter(), START);
  builder.add({ type: 'process', process: killed(3) }, START + 10);
  builder.add({ type: 'nodeGone', nodeId: 3 }, START + 20);
  // On its way since before.
  builder.add(statusItem(3), START + 30);
  builder.add({ type: 'process', process: { ...killed(3), state: 'stopped', exit: null } }, START + 400);
  builder.add({ type: 'process', process: processOf(3) }, START + 500);
  const lane = builder.outline().spans.filter(({ nodeId }) => nodeId === 3);
  expect(lane.slice(-3).map(({ at, role }) => [at - START, role])).toEqual([
    [10, 'dead'],
    [20, 'gone'],
    [500, 'starting'],
  ]);
  expect(builder.outline().marks.map(({ at }) => at - START)).toEqual([10]);
  builder.add({ type: 'nodeGone', nodeId: 3 }, START + 600);
  builder.forgetBefore(START + 600);
  expect(builder.outline().spans.filter(({ nodeId }) => nodeId === 3)).toEqual([]);
});

test('a gap that was open when all data was deleted is not one of the new cluster', () => {
  const builder = OutlineBuilder.from(viewAfter(), START);
  builder.add(
    { type: 'failover', failover: failoverOf({ firstAcknowledgedAt: null, gapMs: null }) },
    START + 10,
  );
  builder.add({ type: 'cluster', clusterId: 'new', at: START + 5000 }, START + 5000);
  builder.forgetBefore(START + 5000);
  expect(builder.outline().gaps).toEqual([]);
});

test('a node keeps its lane, however often another changes its role', () => {
  const builder = OutlineBuilder.from(viewAfter(), START);
  const changes = [statusItem(3, { raft: { role: 'preCandidate' } }), statusItem(3)];
  for (let at = 0; at < 21_000; at++) builder.add(changes[at % 2] as (typeof changes)[0], START + at);
  const { spans } = builder.outline();
  expect(spans).toHaveLength(20_000);
  expect(spans.filter(({ nodeId }) => nodeId !== 3).map(({ role }) => role)).toEqual(['leader', 'follower']);
});

test('outages are updated in place and outlast their cluster', () => {
  const builder = OutlineBuilder.from(viewAfter(), 0);
  builder.add({ type: 'outages', outages: [{ from: 10, to: null }] }, 10);
  builder.add({ type: 'cluster', clusterId: 'next', at: 20 }, 20);
  for (const to of [null, 40]) builder.add({ type: 'outages', outages: [{ from: 30, to }] }, 40);
  expect(builder.outline().outages).toEqual([
    { from: 10, to: 19 },
    { from: 30, to: 40 },
  ]);
});
