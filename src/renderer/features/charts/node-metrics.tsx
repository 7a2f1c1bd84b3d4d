// A node's fsync time over the last minute and, on the leader, the write latency.
import type { NodeId } from '../../../../engine/raft/types.ts';
import { milliseconds, UNKNOWN } from '../../model/text/format.ts';
import { axisTime } from './axes.ts';
import { Chart } from './chart.tsx';
import { LATENCY, nodeSeries } from './series.ts';
import { useChartData } from './use-chart-data.ts';

const SPAN_MS = 60_000;

export function NodeMetrics({ nodeId, isLeader }: { nodeId: NodeId; isLeader: boolean }) {
  const data = useChartData(SPAN_MS);
  const hasLatency = isLeader && data.rows.some(({ p50 }) => p50 !== null);
  const charts = [
    { title: 'Write latency', unit: 'p50 / p99', series: hasLatency ? LATENCY : [] },
    {
      title: 'fsync time',
      unit: 'p99',
      series: nodeSeries(data, 'sync').filter(({ key }) => key === `sync${nodeId}`),
    },
  ].filter(({ series }) => series.length > 0);
  return charts.map((chart) => (
    <div key={chart.title} className="grid h-36 border-b border-line">
      <Chart {...chart} data={data} format={milliseconds} axisFormat={axisTime} axisMin={1}>
        {chart.series
          .map(({ key }) => {
            const value = data.current?.[key];
            return typeof value === 'number' ? milliseconds(value) : UNKNOWN;
          })
          .join(' / ')}
      </Chart>
    </div>
  ));
}
