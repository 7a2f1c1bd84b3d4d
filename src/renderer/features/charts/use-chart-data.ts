// Selects the data that a group of charts shares.

import { useMemo } from 'react';
import type { NodeTiming } from '../../../../engine/protocol/control/durations.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { type ClusterView, outagesOf } from '../../../analysis/model/cluster-view.ts';
import type { Outage } from '../../../analysis/model/fault-result.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { followedLeader } from '../../../analysis/model/membership.ts';
import { SAMPLE_INTERVAL_MS } from '../../../analysis/reducer/rate-sampler.ts';
import { useCluster, useInterface, usePanel, useTape, useView } from '../../hooks/panel-context.tsx';
import { type ChartRow, chartRows, chartSpanMs, currentRow, ROWS_MAX, thinned } from './chart-data.ts';
import { type ChartMarker, chartMarkers, currentMarkers } from './chart-markers.ts';
import { type IncidentRows, incidentRows, incidentStart } from './incident-rows.ts';
import { isPauseMarker, withPauseMarkers } from './pause-markers.ts';
import { useRestingSamples } from './use-resting-samples.ts';

export interface ChartData {
  /** The left and right edges, in milliseconds since the epoch. */
  from: number;
  to: number;
  /** Whether the right edge is the present. */
  isNow: boolean;
  rows: readonly ChartRow[];
  /** The values of the newest sample. A row may combine many samples. */
  current: ChartRow | undefined;
  /** The nodes that are down at the right edge. */
  down: readonly NodeId[];
  markers: readonly ChartMarker[];
  /** The markers that get a label. The tooltip names the others. */
  labelled: readonly ChartMarker[];
  gaps: readonly Outage[];
  timing?: NodeTiming | undefined;
  /** The text to show while there are too few rows for a line. */
  empty: string | null;
}

/** By cluster store. The rows outlive the charts, which an explanation or Present mode unmounts. */
const liveIncidents = new WeakMap<object, IncidentRows>();

/** Returns the last `wantedMs`. With `keepsIncident`, the span grows to include the incident of the result strip. */
export function useChartData(wantedMs: number, { keepsIncident = false } = {}): ChartData {
  const { store } = usePanel().cluster;
  const dismissedKey = useInterface((state) => state.dismissedResult);
  const { samples, isResting } = useRestingSamples();
  const pastAt = useCluster((state) => state.pastAt);
  const feed = useView((view) => view.feed);
  const clientPauses = useView((view) => view.lesson?.clientPauses);
  const outages = useView((view) => view.outages);
  const failovers = useView((view) => view.failovers);
  const recordedMs = useTape(({ recording }) => recording && recording.all.to - recording.all.from);
  const spanMs = chartSpanMs(wantedMs, recordedMs);
  const markers = useMemo(() => withPauseMarkers(chartMarkers(feed), clientPauses), [feed, clientPauses]);
  return useMemo(() => {
    const to = pastAt ?? samples.at(-1)?.at ?? 0;
    // Read without a subscription, so that the charts render once per sample and not once per batch.
    const { view } = store.getState();
    const startedAt = view && incidentStart(view, pastAt === null ? dismissedKey : null);
    const previous = pastAt === null ? liveIncidents.get(store) : undefined;
    const incident =
      startedAt === null || !keepsIncident
        ? null
        : incidentRows(samples, { from: to - spanMs, to }, startedAt, previous);
    if (incident !== null && pastAt === null) liveIncidents.set(store, incident);
    const from = incident?.from ?? to - spanMs;
    const since = from - SAMPLE_INTERVAL_MS;
    const rows =
      incident?.rows.filter(({ at }) => at >= since) ?? thinned(chartRows(samples, since), spanMs / ROWS_MAX);
    const gaps = outagesOf({ outages, failovers }).filter((gap) => gap.from <= to && (gap.to ?? to) >= from);
    const waiting =
      pastAt === null ? 'Waiting for the first samples…' : 'No samples were recorded up to this time.';
    const visible = markers.filter(({ at }) => at >= from && at <= to);
    const timing = view?.nodes[0]?.process;
    return {
      from,
      to,
      isNow: pastAt === null && !isResting,
      rows,
      markers: visible,
      labelled: [...new Set([...visible.filter(isPauseMarker), ...currentMarkers(visible, startedAt)])],
      gaps,
      timing,
      current: currentRow({ rows: chartRows(samples.slice(-2), since), gaps, timing }),
      down: view?.nodes.flatMap(({ process }) => (process.state === 'crashed' ? process.nodeId : [])) ?? [],
      empty: rows.length < 2 ? waiting : null,
    };
  }, [samples, isResting, pastAt, spanMs, markers, outages, failovers, store, keepsIncident, dismissedKey]);
}

/** Explains why there is no lag to draw. */
export function noLagReason(view: ClusterView): string {
  if (view.nodes.length === 1) return 'A single node has no followers.';
  return followedLeader(view) === null && leaderOf(view) === null
    ? 'Lag is unknown while there is no leader.'
    : 'These nodes do not report their lag.';
}
