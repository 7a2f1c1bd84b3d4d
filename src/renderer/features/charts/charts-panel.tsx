// The charts tab: throughput, write latency, replication lag and sync time, with what happened marked in each.

import { useMemo, useRef } from 'react';
import type { ClusterView } from '../../../../engine/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../../engine/analysis/model/leader.ts';
import { followedLeader } from '../../../../engine/analysis/model/membership.ts';
import { profilesIn } from '../../../../engine/analysis/model/reported.ts';
import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import { Button } from '../../components/button.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { nodeColour, nodeDash, nodeName } from '../../model/text/appearance.ts';
import { axisCount, milliseconds, shortCount } from '../../model/text/format.ts';
import { CHART_MINUTES } from '../../store/interface-store.ts';
import {
  useActions,
  useCan,
  useCluster,
  useInterface,
  usePanel,
  useTape,
  useView,
} from '../../store/panel-context.tsx';
import {
  type ChartMark,
  type ChartRow,
  chartMarks,
  chartRows,
  chartSpanMs,
  type NodeSeries,
  nodesOfSeries,
  thinned,
} from './chart-data.ts';
import { LiveChart, type LiveChartProps, type Series } from './live-chart.tsx';
import { useRestingSamples } from './use-resting-samples.ts';

const THROUGHPUT: readonly Series[] = [
  { key: 'writes', name: 'writes', colour: 'var(--series-write)', dash: '0' },
  { key: 'reads', name: 'reads', colour: 'var(--series-read)', dash: '0' },
];

const LATENCY: readonly Series[] = [
  { key: 'p50', name: 'p50', colour: 'var(--series-p50)', dash: '0' },
  { key: 'p99', name: 'p99', colour: 'var(--series-p99)', dash: '0' },
];

type ChartProps = Pick<LiveChartProps, 'title' | 'series' | 'format' | 'axisFormat' | 'empty'>;

/** More points than this cost time and cannot be told apart on half of a window. */
const ROWS_MAX = 120;

const axisMs = (value: number) =>
  value >= 1000 ? `${value / 1000} s` : `${Math.round(value * 100) / 100} ms`;

export function ChartsPanel() {
  const { samples, isResting } = useRestingSamples();
  const minutes = useInterface((state) => state.chartMinutes);
  const pastAt = useCluster((state) => state.pastAt);
  const to = pastAt ?? samples.at(-1)?.at ?? 0;
  const recordedMs = useTape(({ recording }) => recording && recording.all.to - recording.all.from);
  const spanMs = chartSpanMs(minutes, recordedMs);
  const span = useMemo(() => [to - spanMs, to] as const, [to, spanMs]);
  const rows = useMemo(
    () => thinned(chartRows(samples, span[0]), (span[1] - span[0]) / ROWS_MAX),
    [samples, span],
  );
  const marks = useMarks(span[0]);
  const lag = useNodeSeries(rows, 'lag');
  const sync = useNodeSeries(rows, 'sync');
  const waiting =
    pastAt === null ? 'The first figures arrive within seconds.' : 'No figures were recorded up to here.';
  const none = rows.length < 2 ? waiting : null;
  const canLoad = useCan('processes');
  const hasLateReads = useView((view) => profilesIn(view).some(({ isPolled }) => isPolled));
  const noLag = useView(noLagWords);
  const reportsLatency = useView(({ nodes }) =>
    nodes.some(({ status }) => status !== null && reports(status, 'writeLatency')),
  );
  const charts: readonly ChartProps[] = [
    {
      title: hasLateReads ? 'Throughput, op/s (reads 2 s late)' : 'Throughput, op/s',
      series: THROUGHPUT,
      format: shortCount,
      axisFormat: axisCount,
      empty: none,
    },
    {
      title: 'Write latency, leader',
      series: LATENCY,
      format: milliseconds,
      axisFormat: axisMs,
      empty: none ?? noLatency(rows, { canLoad, reportsLatency }),
    },
    {
      title: 'Replication lag, entries',
      series: lag,
      format: shortCount,
      axisFormat: axisCount,
      empty: none ?? (lag.length > 0 ? null : noLag),
    },
    { title: 'Sync time, p99', series: sync, format: milliseconds, axisFormat: axisMs, empty: none },
  ];
  return (
    <div className="charts">
      <div className="charts-layout">
        <ChartsHead />
        <ScrollRegion label="Charts" className="charts-grid">
          {charts.map((chart, at) => (
            <LiveChart
              key={`${chart.title} ${minutes}`}
              {...chart}
              {...{ rows, marks, span, isResting }}
              isPast={pastAt !== null}
              offsetShare={at / charts.length}
            />
          ))}
        </ScrollRegion>
      </div>
    </div>
  );
}

function noLagWords(view: ClusterView): string {
  if (view.nodes.length === 1) return 'Nobody follows.';
  return followedLeader(view) === null && leaderOf(view) === null
    ? 'Nobody leads, so nobody lags.'
    : 'These nodes do not tell how far they are.';
}

/** Null when there is something to draw. */
function noLatency(
  rows: readonly ChartRow[],
  { canLoad, reportsLatency }: { canLoad: boolean; reportsLatency: boolean },
): string | null {
  if (rows.some(({ p50 }) => p50 !== null)) return null;
  if (rows.some(({ writes }) => writes > 0))
    return reportsLatency
      ? 'The leader has not told it yet.'
      : 'These nodes do not tell how long a write takes.';
  return `No write in this time.${canLoad ? ' Start the load or set a key.' : ''}`;
}

/** The feed grows with every event; the charts are drawn anew only when one of them is a mark. */
function useMarks(since: number): readonly ChartMark[] {
  const feed = useView((view) => view.feed);
  const previous = useRef<readonly ChartMark[]>([]);
  return useMemo(() => {
    const next = chartMarks(feed, since);
    const idsOf = (marks: readonly ChartMark[]) => marks.map(({ id, at }) => `${id}@${at}`).join(' ');
    if (idsOf(next) !== idsOf(previous.current)) previous.current = next;
    return previous.current;
  }, [feed, since]);
}

function useNodeSeries(rows: readonly ChartRow[], series: NodeSeries): readonly Series[] {
  const ids = nodesOfSeries(rows, series).join(' ');
  return useMemo(
    () =>
      (ids === '' ? [] : ids.split(' ').map(Number)).map((nodeId) => ({
        key: `${series}${nodeId}` as const,
        name: nodeName(nodeId),
        colour: nodeColour(nodeId),
        dash: nodeDash(nodeId),
      })),
    [ids, series],
  );
}

function ChartsHead() {
  const { ui } = usePanel();
  const actions = useActions();
  const minutes = useInterface((state) => state.chartMinutes);
  const request = useInterface((state) => state.loadRequest);
  const running = useView((view) => view.workload.running);
  const canLoad = useCan('processes');
  return (
    <div className="charts-head text-small text-dim">
      <fieldset aria-label="Time shown">
        <div className="flex flex-wrap gap-x-0.5">
          {CHART_MINUTES.map((value) => (
            <button
              key={value}
              type="button"
              aria-pressed={value === minutes}
              className={`rounded-sm px-2 ${value === minutes ? 'bg-hover font-semibold text-text' : 'hover:text-text'}`}
              onClick={() => ui.setState({ chartMinutes: value })}
            >
              {value} min
            </button>
          ))}
        </div>{' '}
      </fieldset>
      <Mark colour="var(--leader)" dash="0" words="election" />
      <Mark colour="var(--dead)" dash="4 2" words="death" />
      <Mark colour="var(--warn)" dash="1 3" words="fault" />
      {running || !canLoad ? null : (
        <Button size="small" className="ml-auto" onClick={() => void actions.startLoad(request)}>
          Start load
        </Button>
      )}
    </div>
  );
}

function Mark({ colour, dash, words }: { colour: string; dash: string; words: string }) {
  return (
    <span className="inline-flex items-center gap-1.5">
      <svg width="4" height="14" aria-hidden="true">
        <line x1="2" x2="2" y1="0" y2="14" stroke={colour} strokeWidth="1.5" strokeDasharray={dash} />
      </svg>
      {words}
    </span>
  );
}
