// Selects the data that a group of charts shares.

import { useMemo } from 'react';
import { type ClusterView, outagesOf } from '../../../../engine/analysis/model/cluster-view.ts';
import type { Outage } from '../../../../engine/analysis/model/fault-result.ts';
import { leaderOf } from '../../../../engine/analysis/model/leader.ts';
import { followedLeader } from '../../../../engine/analysis/model/membership.ts';
import { SAMPLE_INTERVAL_MS } from '../../../../engine/analysis/reducer/rate-sampler.ts';
import { useCluster, useTape, useView } from '../../store/panel-context.tsx';
import { type ChartRow, chartRows, chartSpanMs, thinned } from './chart-data.ts';
import { type ChartMarker, chartMarkers } from './chart-markers.ts';
import { useRestingSamples } from './use-resting-samples.ts';

export interface ChartData {
  /** The left and right edges, in milliseconds since the epoch. */
  from: number;
  to: number;
  /** Whether the right edge is the present. */
  isNow: boolean;
  rows: readonly ChartRow[];
  markers: readonly ChartMarker[];
  gaps: readonly Outage[];
  /** The text to show while there are too few rows for a line. */
  empty: string | null;
}

/** More points than this cannot be distinguished. */
const ROWS_MAX = 120;

export function useChartData(wantedMs: number): ChartData {
  const { samples, isResting } = useRestingSamples();
  const pastAt = useCluster((state) => state.pastAt);
  const feed = useView((view) => view.feed);
  const outages = useView((view) => view.outages);
  const failovers = useView((view) => view.failovers);
  const recordedMs = useTape(({ recording }) => recording && recording.all.to - recording.all.from);
  const spanMs = chartSpanMs(wantedMs, recordedMs);
  const markers = useMemo(() => chartMarkers(feed), [feed]);
  return useMemo(() => {
    const to = pastAt ?? samples.at(-1)?.at ?? 0;
    const from = to - spanMs;
    const rows = thinned(chartRows(samples, from - SAMPLE_INTERVAL_MS), spanMs / ROWS_MAX);
    const waiting =
      pastAt === null ? 'Waiting for the first samples…' : 'No samples were recorded up to this time.';
    return {
      from,
      to,
      isNow: pastAt === null && !isResting,
      rows,
      markers: markers.filter(({ at }) => at >= from && at <= to),
      gaps: outagesOf({ outages, failovers }).filter((gap) => gap.from <= to && (gap.to ?? to) >= from),
      empty: rows.length < 2 ? waiting : null,
    };
  }, [samples, isResting, pastAt, spanMs, markers, outages, failovers]);
}

/** Explains why there is no lag to draw. */
export function noLagReason(view: ClusterView): string {
  if (view.nodes.length === 1) return 'A single node has no followers.';
  return followedLeader(view) === null && leaderOf(view) === null
    ? 'Lag is unknown while there is no leader.'
    : 'These nodes do not report their lag.';
}
