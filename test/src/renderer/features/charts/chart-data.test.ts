// @vitest-environment node

// Rows and marks of the charts: ordered by time, gaps where there is nothing, marks for what happened.
import { expect, test } from 'vitest';
import { TIMING_RESTART } from '../../../../../engine/protocol/control/process-view.ts';
import type { FeedItem, RateSample } from '../../../../../src/analysis/model/cluster-view.ts';
import { withAccount } from '../../../../../src/analysis/timeline/fault-account.ts';
import {
  labelledTicks,
  timeLabels,
  valueAxis,
  valueTicks,
} from '../../../../../src/renderer/features/charts/axes.ts';
import {
  type ChartRow,
  chartRows,
  chartSpanMs,
  currentRow,
  nodesOfSeries,
  thinned,
  withWriteGaps,
} from '../../../../../src/renderer/features/charts/chart-data.ts';
import {
  chartMarkers,
  currentMarkers,
  MARKERS_MAX,
  placeLabels,
  rowsOfLine,
} from '../../../../../src/renderer/features/charts/chart-markers.ts';
import {
  type IncidentRows,
  incidentRows,
} from '../../../../../src/renderer/features/charts/incident-rows.ts';
import { endLabels, type Line, peakLabels } from '../../../../../src/renderer/features/charts/line-labels.ts';
import {
  restingSamples,
  type ShownSamples,
} from '../../../../../src/renderer/features/charts/use-resting-samples.ts';
import { killed, START } from '../../sample-view.ts';

const sample = (at: number, writesPerSecond: number): RateSample => ({
  at,
  intervalMs: 500,
  writesPerSecond,
  readsPerSecond: 0,
  writeP50Ms: writesPerSecond === 0 ? 0 : 0.9,
  writeP99Ms: 3,
  lag: [{ nodeId: 2, entries: 4, ms: 1 }],
  sync: [{ nodeId: 1, p50Ms: 0.3, p99Ms: 1.2 }],
});

test('rows are in order of time and start where the window starts', () => {
  const rows = chartRows([sample(START + 900, 1), sample(START, 1), sample(START + 500, 1)], START + 400);
  expect(rows.map(({ at }) => at - START)).toEqual([500, 900]);
  expect(rows[0]).toMatchObject({ lag2: 4, sync1: 1.2 });
  expect(nodesOfSeries(rows, 'lag')).toEqual([2]);
});

test('a series whose name begins like another one is not that one', () => {
  const [row] = chartRows([sample(START, 1)], START);
  const rows = [{ ...row, lagMs3: 7 } as ChartRow];
  expect(nodesOfSeries(rows, 'lag')).toEqual([2]);
});

test('without writes there is no latency: a gap, not a zero', () => {
  expect(chartRows([sample(START, 0)], 0)[0]).toMatchObject({ p50: null, p99: null });
});

test('elections, deaths and faults are marked, the newest when they are many', () => {
  const event = (id: number, said: Extract<FeedItem, { source: 'node' }>['event']): FeedItem => ({
    id,
    at: START + id,
    source: 'node',
    nodeId: 2,
    event: said,
  });
  const feed: FeedItem[] = [
    event(1, { type: 'leaderElected', term: 5, leaderId: 2, votes: [2, 3], rule: 'E4' }),
    { id: 2, at: START + 2, source: 'process', nodeId: 1, process: killed(1) },
    event(3, {
      type: 'faultsChanged',
      faults: { disk: [], links: [{ id: 'x', peer: 3, direction: 'both', effect: { kind: 'cut' } }] },
    }),
    event(4, { type: 'faultsChanged', faults: { disk: [], links: [] } }),
    { id: 5, at: START + 5, source: 'process', nodeId: 1, process: { ...killed(1), state: 'running' } },
  ];
  expect(chartMarkers(withAccount(feed).feed)).toEqual([
    { id: 1, at: START + 1, kind: 'election', label: 'n2 elected' },
    { id: 2, at: START + 2, kind: 'kill', label: 'n1 killed' },
    { id: 3, at: START + 3, kind: 'fault', label: 'cut link' },
    { id: 4, at: START + 4, kind: 'recovery', label: 'fault ended' },
    { id: 5, at: START + 5, kind: 'recovery', label: 'n1 restarted' },
  ]);
  const many = Array.from(
    { length: 80 },
    (_, step): FeedItem => ({
      id: step,
      at: START + step * 1000,
      source: 'process',
      nodeId: step,
      process: killed(step),
    }),
  );
  const marks = chartMarkers(many);
  expect(marks).toHaveLength(MARKERS_MAX);
  expect(marks.at(-1)?.id).toBe(79);
});

test('thinning keeps means of rates, the worst of what hurts, and the places of its buckets', () => {
  const quick = { ...sample(START, 100), writeP99Ms: 2 };
  const slow = { ...sample(START + 400, 300), writeP99Ms: 40, lag: [{ nodeId: 2, entries: 90, ms: 3 }] };
  const none = sample(START + 1500, 0);
  const rows = chartRows([quick, slow, none], 0);
  const thin = thinned(rows, 1000);
  expect(thin).toHaveLength(2);
  expect(thin[0]).toMatchObject({ writes: 200, p50: 0.9, p99: 40, lag2: 90 });
  expect(thin[1]).toMatchObject({ writes: 0, p50: null, p99: null });
  expect(thinned(rows.slice(1), 1000)[1]).toEqual(thin[1]);
});

test('charts stop while the cluster is idle, even with a constant lag, and resume with the next write', () => {
  const sample = (second: number): RateSample => ({
    ...{ at: second * 1000, intervalMs: 1000, writesPerSecond: second === 200 ? 1 : 0, readsPerSecond: 0 },
    ...{ writeP50Ms: 0, writeP99Ms: 0, lag: [{ nodeId: 2, entries: 40, ms: 1 }], sync: [] },
  });
  let shown: ShownSamples = { samples: [], isResting: false };
  const drawnAt = Array.from({ length: 202 }, (_, second) => second).filter((now) => {
    const samples = Array.from({ length: now + 1 }, (_, second) => sample(second));
    shown = restingSamples(shown, { samples, feed: [] });
    return shown.samples === samples;
  });
  expect(drawnAt).toEqual([0, 1, 2, 3, 200, 201]);
});

test('a short recording fills the charts', () => {
  expect([null, 0, 9000, 600_000].map((ms) => chartSpanMs(60_000, ms))).toEqual([
    60_000, 4000, 12_000, 60_000,
  ]);
});

test('a gap of 50 ms between two samples takes the write rate to zero', () => {
  const rows = chartRows([sample(0, 100), sample(500, 90), sample(1000, 0)], 0);
  const points = (gap: { from: number; to: number | null }) =>
    withWriteGaps(rows, [gap])
      .map(({ at, writes }) => `${at}:${writes}`)
      .join(' ');
  expect(points({ from: 200, to: 250 })).toBe('0:100 200:100 200:0 250:0 500:90 1000:0');
  expect(points({ from: 450, to: null })).toBe('0:100 450:100 450:0 500:0 1000:0');
  expect(points({ from: 1100, to: null })).toBe('0:100 500:90 1000:0');
});

test('a kill and its election both have a label at any position, and no labels overlap', () => {
  const marker = (at: number, kind: 'kill' | 'election' | 'fault', label: string) => ({
    id: at,
    at,
    kind,
    label,
  });
  const area = { xOf: (at: number) => at, width: 300, rows: 2 };
  for (let x = 0; x < 300; x += 7) {
    const pair = [marker(x, 'kill', 'n1 killed'), marker(x + 1, 'election', 'n2 elected')];
    expect(placeLabels(pair, area)).toHaveLength(2);
    const crowd = Array.from({ length: 12 }, (_, index) => marker((x * index) / 11, 'fault', 'n3 slow disk'));
    for (const row of [0, 1]) {
      const labels = placeLabels(crowd, area)
        .filter((label) => label.row === row)
        .sort((a, b) => a.left - b.left);
      const edges = [0, ...labels.flatMap(({ left, right }) => [left, right]), 300];
      expect(edges.length).toBeGreaterThan(2);
      expect(edges).toEqual(edges.toSorted((a, b) => a - b));
    }
  }
});

test('the current write rate is zero during an outage, although the sample counts earlier writes', () => {
  const rows = chartRows([sample(START, 200), sample(START + 500, 103)], 0);
  expect(currentRow({ rows, gaps: [{ from: START + 250, to: null }] })?.writes).toBe(0);
  expect(currentRow({ rows, gaps: [{ from: START + 250, to: START + 300 }] })?.writes).toBe(103);
});

test('in Slow, the repeated rate of the last burst is not shown during an outage', () => {
  const rows = chartRows([sample(START + 1500, 10), sample(START + 2000, 10)], 0);
  const rate = (to: number | null) =>
    currentRow({ rows, gaps: [{ from: START, to }], timing: { pace: 20 } })?.writes;
  expect([rate(null), rate(START + 1000)]).toEqual([0, 10]);
});

test('a change of speed gets one marker, and a later kill gets its own', () => {
  const exit = { code: null, signal: 'SIGKILL', reason: `killed ${TIMING_RESTART}`, at: START };
  const restarts = ['crashed', 'starting', 'running'].flatMap((state) =>
    [1, 2, 3].map((id) => ({ ...killed(id), state, exit })),
  );
  const feed = [...restarts, killed(2)].map((process, id) => ({
    id,
    at: START + id,
    source: 'process',
    nodeId: process.nodeId,
    process,
  }));
  expect(chartMarkers(feed as FeedItem[]).map(({ label }) => label)).toEqual(['timing changed', 'n2 killed']);
});

test("a marker's line skips the row in which it would cross another label", () => {
  const markers = [100, 105, 110].map((at) => ({
    id: at,
    at,
    kind: 'fault' as const,
    label: 'n3 slow disk',
  }));
  const labels = placeLabels(markers, { xOf: (at) => at, width: 300, rows: 2 });
  expect(rowsOfLine(labels, { id: 110, x: 110 })).toEqual([0]);
  expect(rowsOfLine(labels, { id: 105, x: 105 })).toEqual([1]);
});

test('nodes that exit together share one marker', () => {
  const feed = [2, 1, 3].map(
    (nodeId, id): FeedItem => ({ id, at: START + id, source: 'process', nodeId, process: killed(nodeId) }),
  );
  expect(chartMarkers(feed).map(({ label }) => label)).toEqual(['n1, n2, n3 killed']);
});

test('an incident keeps its peak after its samples are evicted, until another incident replaces it', () => {
  const all = Array.from({ length: 2000 }, (_, index) => ({
    ...sample(index * 500, 100),
    writeP99Ms: index === 61 ? 900 : 3,
  }));
  const show = (end: number, startedAt: number, previous?: IncidentRows) =>
    incidentRows(all.slice(end - 50, end), { from: end * 500 - 20_000, to: end * 500 }, startedAt, previous);
  let shown = show(70, 30_000);
  for (let end = 80; end <= 2000; end += 10) shown = show(end, 30_000, shown);
  expect(shown.from).toBeLessThan(30_000);
  expect(shown.rows.filter(({ p99 }) => p99 === 900)).toHaveLength(1);
  expect(shown.rows.length).toBeLessThan(130);
  expect(show(2000, 999_000, shown).from).toBe(980_000);
});

test('nodes whose lines end together share a label, and a past peak gets its own', () => {
  const lines = [
    [99, 99],
    [20, 100],
    [60, 40],
  ].map(
    (ys, index): Line => ({
      key: `lag${index + 1}`,
      name: `n${index + 1}`,
      colour: 'blue',
      isNode: true,
      points: ys.map((y, x) => ({ x: x * 200, y })),
    }),
  );
  expect(endLabels(lines, 200)).toMatchObject([
    { text: 'n1, n2', y: 100 },
    { text: 'n3', y: 40 },
  ]);
  expect(peakLabels(lines, 0, 100)).toMatchObject([{ text: 'n2', y: 20 }]);
  const atTop = {
    ...lines[0],
    points: [
      { x: 60, y: 4 },
      { x: 90, y: 100 },
    ],
  };
  expect(peakLabels([atTop], 0, 100)).toMatchObject([{ y: 14 }]);
});

test.each([
  [4000, ['−3 s', '−2 s', '−1 s']],
  [32_000, ['−30 s', '−20 s', '−10 s']],
  [1_000_000, ['−15 min', '−10 min', '−5 min']],
])('a time axis of %i ms has round labels', (spanMs, texts) => {
  expect(timeLabels(spanMs).map(({ text }) => text)).toEqual(texts);
});

test('a value axis ends at the next round value', () => {
  expect([10, 20, 101, 450].map((highest) => valueTicks(highest).at(-1))).toEqual([10, 20, 200, 500]);
});

test('only the markers of the current incident are labelled, or else the newest marker', () => {
  const markers = [0, 4990, 5100].map((at) => ({ id: at, at, kind: 'fault', label: 'fault' }) as const);
  expect(currentMarkers(markers, 5000)).toEqual(markers.slice(1));
  expect(currentMarkers(markers, null)).toEqual(markers.slice(2));
});

test.each([30, 100, 101, 3000, 10_000])('a lag of 30 is visible after a peak of %i', (peak) => {
  const { shareOf } = valueAxis(peak, true);
  expect(shareOf(0)).toBe(0);
  expect(shareOf(30)).toBeGreaterThan(0.19);
  expect(shareOf(peak)).toBeLessThanOrEqual(1);
});

test.each([
  [30, [10_000, 0]],
  [80, [10_000, 1000, 100, 0]],
])('a value axis of %i px labels %j', (height, labelled) => {
  const { ticks, shareOf } = valueAxis(3000, true);
  expect(labelledTicks(ticks, (value) => height * shareOf(value))).toEqual(labelled);
});
