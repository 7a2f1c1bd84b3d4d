// Keeps the incident of the result strip in the charts, also after the view has evicted its samples.
import { currentIncident } from '../../../analysis/incident/result.ts';
import type { ClusterView, RateSample } from '../../../analysis/model/cluster-view.ts';
import { SAMPLE_INTERVAL_MS } from '../../../analysis/reducer/rate-sampler.ts';
import { type ChartRow, chartRows, ROWS_MAX, thinned } from './chart-data.ts';

/** The time shown before an incident is the larger of this duration and this share of its age. */
const LEAD_MS = 5000;
const LEAD_SHARE = 0.08;

/** Returns when the latest result began, or null if there is none or it has been dismissed. */
export function incidentStart(view: ClusterView, dismissedKey: string | null): number | null {
  const current = currentIncident(view);
  return current !== null && current.key !== dismissedKey ? current.incident.startedAt : null;
}

export interface IncidentRows {
  startedAt: number;
  /** The left edge of the charts. */
  from: number;
  rows: readonly ChartRow[];
}

/** Widens the range until it includes `startedAt`. `previous` supplies the older rows if it belongs to the same incident. */
export function incidentRows(
  samples: readonly RateSample[],
  range: { from: number; to: number },
  startedAt: number,
  previous?: IncidentRows,
): IncidentRows {
  // The last bucket may have been incomplete, so it is computed again.
  const kept = previous?.startedAt === startedAt ? previous.rows.slice(0, -1) : [];
  const keptUntil = kept.at(-1)?.at ?? Number.NEGATIVE_INFINITY;
  const rows = [...kept, ...chartRows(samples, keptUntil).filter(({ at }) => at > keptUntil)];
  const start = Math.max(startedAt, rows[0]?.at ?? range.to);
  const from = Math.min(range.from, start - Math.max(LEAD_MS, (range.to - start) * LEAD_SHARE));
  // Bucket sizes double, so that each old bucket lies within one new bucket.
  const doublings = Math.ceil(Math.log2((range.to - from) / ROWS_MAX / SAMPLE_INTERVAL_MS));
  const earliest = from - (range.to - range.from);
  return {
    startedAt,
    from,
    rows: thinned(
      rows.filter(({ at }) => at >= earliest),
      SAMPLE_INTERVAL_MS * 2 ** doublings,
    ),
  };
}
