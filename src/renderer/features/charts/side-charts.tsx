// The charts of the right column, over the last seconds, or since the latest incident.

import { memo } from 'react';
import { assess } from '../../../analysis/model/assessment.ts';
import { type ClusterView, paceOf } from '../../../analysis/model/cluster-view.ts';
import { SLOW_SYNC_MS } from '../../../analysis/model/sync-time.ts';
import { CHARTS, type ChartId, isChartId, type SecondChartId } from '../../../shared/charts.ts';
import { useInterface, useIsSimulated, useView } from '../../hooks/panel-context.tsx';
import { useEnlarged } from '../../hooks/use-presentation.ts';
import { useStageView } from '../../hooks/use-stage-view.ts';
import { fittingName } from '../../model/text/appearance.ts';
import {
  axisCount,
  count,
  fitted,
  latency,
  milliseconds,
  shortCount,
  UNKNOWN,
} from '../../model/text/format.ts';
import { axisTime } from './axes.ts';
import { Chart, type ChartProps } from './chart.tsx';
import { nodesOfSeries } from './chart-data.ts';
import { nodeSeries, READS, WRITES } from './series.ts';
import { type ChartData, noLagReason, useChartData } from './use-chart-data.ts';

const SPAN_MS = 20_000;
/** A slowed cluster needs many seconds for one failover. */
const SLOW_SPAN_MS = 32_000;
/** An older sample does not describe the present. */
const STALE_MS = 3000;
/** A healthy follower under load is a few entries behind. */
const NORMAL_LAG_ENTRIES = 10;
/** The fsync time of a healthy disk varies within this range. */
const NORMAL_SYNC_MS = 20;
/** Occasional reads, such as those that verify a failover, get no line: they stay below this share of the writes. */
const READS_SHARE_MIN = 0.5;

interface SideChartProps {
  id: ChartId;
  title: string;
  unit: string;
  data: ChartData;
  hasMarkerLabels: boolean;
}

/** How a chart with a line for each node draws its metric. */
type NodeLines = Omit<ChartProps, keyof SideChartProps>;

export const SideCharts = memo(function SideCharts() {
  const data = useChartData(useView(paceOf) === undefined ? SPAN_MS : SLOW_SPAN_MS, { keepsIncident: true });
  const enlarged = useEnlarged();
  const secondChart = useInterface((state) => state.secondChart);
  const shown: ChartId[] = isChartId(enlarged) ? [enlarged] : ['throughput', secondChart];
  return (
    <div className="side-charts" data-region="charts">
      {shown.map((id, row) => {
        const chart = { ...CHARTS[id], data, hasMarkerLabels: row === 0 };
        // The second chart keeps its key, so that its title keeps the focus after a switch.
        return id === 'throughput' ? (
          <ThroughputChart key="first" id={id} {...chart} />
        ) : (
          <SecondChart key="second" id={id} {...chart} />
        );
      })}
    </div>
  );
});

function ThroughputChart({ data, title, ...chart }: SideChartProps) {
  const fallback = useView(rateWithoutSample);
  const isSimulated = useIsSimulated();
  const loadHasReads = useView(({ workload }) => workload.running && workload.writeRatio < 1);
  const hasReads = loadHasReads || total(data, 'reads') > total(data, 'writes') * READS_SHARE_MIN;
  const series = hasReads ? [WRITES, READS] : [WRITES];
  const { writes = 0, reads = 0, p99 } = data.current ?? {};
  // A simulated disk and network have no latency to measure.
  const hasLatency = !isSimulated && data.rows.some((row) => row.p99 !== null);
  return (
    <Chart
      {...chart}
      title={isSimulated ? 'Simulated throughput' : title}
      data={data}
      series={series}
      format={shortCount}
      axisFormat={axisCount}
      axisMin={10}
    >
      <b className="chart-value" data-testid="operations">
        {fallback ?? shortCount(Math.round(writes + (hasReads ? reads : 0)))}
      </b>
      {hasLatency ? (
        <span className="chart-latency" title="p99 write latency on the leader">
          p99 latency{' '}
          <b data-testid="latency">{fallback === null && writes > 0 ? latency(p99 ?? 0) : UNKNOWN}</b>
        </span>
      ) : null}
    </Chart>
  );
}

function total({ rows }: ChartData, key: 'reads' | 'writes'): number {
  return rows.reduce((sum, row) => sum + row[key], 0);
}

/** Returns the rate to show if there is no recent sample, and null otherwise. */
function rateWithoutSample({ samples, at }: ClusterView): string | null {
  const sample = samples.at(-1);
  // Recordings of other implementations may have no samples.
  if (sample === undefined) return UNKNOWN;
  return at - sample.at > STALE_MS ? '0' : null;
}

function SecondChart({ title, ...chart }: SideChartProps & { id: SecondChartId }) {
  const { id, data } = chart;
  const reason = useView(noLagReason);
  const isSimulated = useIsSimulated() && id === 'fsync';
  const lines = id === 'lag' ? lagLines(data, reason) : syncLines(data);
  return <Chart {...chart} {...lines} title={isSimulated ? 'Simulated fsync time' : title} hasWideRange />;
}

function lagLines(data: ChartData, reasonIfEmpty: string): NodeLines {
  const series = nodeSeries(data, 'lag');
  return {
    series,
    format: count,
    axisFormat: axisCount,
    axisMin: 2 * NORMAL_LAG_ENTRIES,
    empty: series.length === 0 ? reasonIfEmpty : null,
    children: <WorstLag data={data} />,
  };
}

function syncLines(data: ChartData): NodeLines {
  const series = nodeSeries(data, 'syncMedian');
  return {
    series,
    format: milliseconds,
    axisFormat: axisTime,
    axisMin: NORMAL_SYNC_MS,
    empty: series.length === 0 ? 'No node has reported an fsync time in this period.' : null,
    children: <WorstSync data={data} />,
  };
}

/** Shows the highest current value, and names its node if no other node is slow. */
function WorstSync({ data: { current } }: { data: ChartData }) {
  const times = nodesOfSeries(current === undefined ? [] : [current], 'syncMedian').map((nodeId) => ({
    nodeId,
    ms: current?.[`syncMedian${nodeId}`] ?? 0,
  }));
  const [slow, ...otherSlow] = times.filter(({ ms }) => ms > SLOW_SYNC_MS);
  return (
    <b className="chart-value" data-testid="fsync">
      {slow !== undefined && otherSlow.length === 0 ? <small>{fittingName(slow.nodeId)} </small> : null}
      {latency(Math.max(0, ...times.map(({ ms }) => ms)))}
    </b>
  );
}

/** Reads the same view as the cards, so that both show one value. Only `current` has the lag of a restarting node. */
function WorstLag({ data: { current, down } }: { data: ChartData }) {
  const [worst] = [...assess(useStageView()).lag]
    .flatMap(([nodeId, lag]) => {
      const entries = lag ?? current?.[`lag${nodeId}`];
      return entries === undefined ? [] : { nodeId, entries };
    })
    .sort((left, right) => right.entries - left.entries);
  const isBehind = worst !== undefined && worst.entries > NORMAL_LAG_ENTRIES;
  return (
    <b
      className="chart-value"
      data-testid="lag"
      style={isBehind && down.includes(worst.nodeId) ? { color: 'var(--dead)' } : undefined}
    >
      {isBehind ? <small>{fittingName(worst.nodeId)} </small> : null}
      {worst === undefined ? UNKNOWN : fitted(worst.entries)}
    </b>
  );
}
