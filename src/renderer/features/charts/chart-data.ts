// Converts samples into the rows that the charts draw.

import { durationsOf, type NodeTiming } from '../../../../engine/protocol/control/durations.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { RateSample } from '../../../analysis/model/cluster-view.ts';
import type { Outage } from '../../../analysis/model/fault-result.ts';
import { addToGroup } from '../../../checkers/linearizability/groups.ts';

/** Figures with a line for each node. */
const NODE_SERIES = ['lag', 'sync', 'syncMedian'] as const;
export type NodeSeries = (typeof NODE_SERIES)[number];
type NodeKey = `${NodeSeries}${number}`;

export interface ChartRow {
  /** Milliseconds since the epoch. */
  at: number;
  writes: number;
  reads: number;
  /** Null where nothing was written: a gap in the line, not a zero. */
  p50: number | null;
  p99: number | null;
  /** `lag1`, `sync1`, `syncMedian1`: the lag in entries, the fsync p99 and the median fsync time of node 1. */
  [series: NodeKey]: number;
}

/** More points than this cannot be distinguished. */
export const ROWS_MAX = 120;

export function chartRows(samples: readonly RateSample[], since: number): ChartRow[] {
  const rows: ChartRow[] = [];
  for (const sample of samples) {
    if (sample.at < since) continue;
    // It is that of the last second in which something was written.
    const wrote = sample.writeP50Ms > 0;
    const row: ChartRow = {
      at: sample.at,
      writes: sample.writesPerSecond,
      reads: sample.readsPerSecond,
      p50: wrote ? sample.writeP50Ms : null,
      p99: wrote ? sample.writeP99Ms : null,
    };
    for (const { nodeId, entries } of sample.lag) row[`lag${nodeId}`] = entries;
    for (const { nodeId, p50Ms, p99Ms, stalledMs } of sample.sync) {
      if (p99Ms > 0) row[`sync${nodeId}`] = p99Ms;
      const medianMs = stalledMs ?? p50Ms;
      if (medianMs > 0) row[`syncMedian${nodeId}`] = medianMs;
    }
    rows.push(row);
  }
  // Clocks of three processes: order before drawing.
  return rows.sort((left, right) => left.at - right.at);
}

/**
 * One row for each `bucketMs`: rates and medians as their mean, everything that hurts (p99, lag, sync) as its
 * worst. Buckets stand at fixed times, so that a curve does not change its shape while it moves to the left.
 */
export function thinned(rows: readonly ChartRow[], bucketMs: number): ChartRow[] {
  const buckets = new Map<number, ChartRow[]>();
  for (const row of rows) addToGroup(buckets, Math.floor(row.at / bucketMs), row);
  return [...buckets.values()].map(merged);
}

function merged(rows: readonly ChartRow[]): ChartRow {
  const [first] = rows;
  if (rows.length === 1 && first !== undefined) return first;
  const row: ChartRow = {
    at: rows.at(-1)?.at ?? 0,
    writes: mean(rows.map(({ writes }) => writes)) ?? 0,
    reads: mean(rows.map(({ reads }) => reads)) ?? 0,
    p50: mean(rows.map(({ p50 }) => p50).filter((value) => value !== null)),
    p99: null,
  };
  for (const { p99 } of rows) if (p99 !== null) row.p99 = Math.max(row.p99 ?? 0, p99);
  for (const source of rows) {
    for (const key of Object.keys(source)) {
      if (isNodeSeries(key)) row[key] = Math.max(row[key] ?? 0, source[key] ?? 0);
    }
  }
  return row;
}

function isNodeSeries(key: string): key is NodeKey {
  return NODE_SERIES.some((series) => series === withoutNode(key));
}

function withoutNode(key: string): string {
  return key.replace(/\d+$/, '');
}

function mean(values: readonly number[]): number | null {
  return values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0) / values.length;
}

/**
 * Adds rows that take the write rate to zero during each gap. A sample is a mean over 500 ms, which would hide a gap of 50 ms.
 * The added rows repeat the other metrics of the preceding sample. `timing` is that of the cluster.
 */
export function withWriteGaps(
  rows: readonly ChartRow[],
  gaps: readonly Outage[],
  timing?: NodeTiming,
): readonly ChartRow[] {
  const { roundTripMs, writeMs } = durationsOf(timing);
  // In a slowed cluster, the sampler waits for another burst, and then repeats the rate of the last one.
  const staleMs = roundTripMs === 0 ? 0 : 2 * writeMs + roundTripMs;
  const isStale = ({ at }: ChartRow): boolean =>
    gaps.some(({ from, to }) => from <= at && at < from + staleMs && at <= (to ?? at));
  const corrected = rows.map((row) => (isStale(row) ? { ...row, writes: 0 } : row));
  return gaps.reduce((current, { from, to }) => {
    const before = current.findLast(({ at }) => at < from);
    const after = current.filter(({ at }) => at >= from);
    if (before === undefined || after.length === 0) return current;
    const during = after.filter(({ at }) => to === null || at <= to);
    return [
      ...current.filter(({ at }) => at < from),
      { ...before, at: from },
      { ...before, at: from, writes: 0 },
      // The first sample in a gap still counts writes from before it.
      ...during.map((row, index) => (index === 0 ? { ...row, writes: 0 } : row)),
      ...(to === null || during.length === after.length
        ? []
        : [{ ...(during.at(-1) ?? before), at: to, writes: 0 }]),
      ...after.slice(during.length),
    ];
  }, corrected);
}

export function nodesOfSeries(rows: readonly ChartRow[], series: NodeSeries): NodeId[] {
  const found = new Set<NodeId>();
  for (const row of rows) {
    for (const key of Object.keys(row)) {
      if (withoutNode(key) === series) found.add(Number(key.slice(series.length)));
    }
  }
  return [...found].sort((left, right) => left - right);
}

/** The span of a recording is rounded up to a multiple of this. */
const SPAN_STEP_MS = 4000;

/** Returns the time span to show: `wantedMs`, or less if the open recording is shorter. */
export function chartSpanMs(wantedMs: number, recordedMs: number | null): number {
  const steps = Math.max(1, Math.ceil((recordedMs ?? Number.POSITIVE_INFINITY) / SPAN_STEP_MS));
  return Math.min(wantedMs, steps * SPAN_STEP_MS);
}

/** Returns the values at the right end of the lines, so that a number beside a chart agrees with its line. */
export function currentRow({
  rows,
  gaps,
  timing,
}: {
  rows: readonly ChartRow[];
  gaps: readonly Outage[];
  timing?: NodeTiming | undefined;
}): ChartRow | undefined {
  return withWriteGaps(rows, gaps, timing).at(-1);
}
