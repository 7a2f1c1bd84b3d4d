// @vitest-environment node
// The values that the charts draw for given node statuses.
import { expect, test } from 'vitest';
import type { ClusterItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { RateSampler } from '../../../../../src/analysis/reducer/rate-sampler.ts';
import { type ChartRow, chartRows } from '../../../../../src/renderer/features/charts/chart-data.ts';
import { restingSamples } from '../../../../../src/renderer/features/charts/use-resting-samples.ts';
import { progressOf, START, statusItem, viewAfter } from '../../sample-view.ts';

function rowAfter(...items: ClusterItem[]): ChartRow | undefined {
  const sampler = new RateSampler();
  const samples = [START, START + 500].flatMap((at) => sampler.sample(viewAfter(...items), at) ?? []);
  return chartRows(samples, START).at(-1);
}

test('a hung fsync is drawn with its duration so far, and an idle disk is not drawn', () => {
  const row = rowAfter(
    statusItem(2, { disk: { syncInFlightMs: 8000 } }),
    statusItem(3, { disk: { syncP99Ms: 0 } }),
  );
  expect([row?.sync1, row?.sync2, row?.sync3]).toEqual([1.9, 8000, undefined]);
  expect(row?.syncMedian2).toBe(8000);
});

test.each([0, 20])('entries that await an fsync count as lag with matchIndex %i', (matchIndex) => {
  const progress = [progressOf(3, { matchIndex, lagEntries: 120 - matchIndex })];
  const row = rowAfter(
    statusItem(1, { raft: { role: 'leader', progress } }),
    statusItem(3, { disk: { syncedIndex: 20 } }),
  );
  expect(row?.lag3).toBe(100);
});

test('the charts of an idle cluster keep moving while an fsync hangs', () => {
  const sampler = new RateSampler();
  const samples = [0, 4000, 8000].flatMap(
    (ms) => sampler.sample(viewAfter(statusItem(2, { disk: { syncInFlightMs: ms } })), START + ms) ?? [],
  );
  expect(restingSamples({ samples: [], isResting: false }, { samples, feed: [] }).isResting).toBe(false);
});

test('the wait for space on a full disk is not drawn as an fsync time', () => {
  expect(rowAfter(statusItem(2, { alarms: ['noSpace'], disk: { syncInFlightMs: 8000 } }))?.sync2).toBe(1.9);
});
