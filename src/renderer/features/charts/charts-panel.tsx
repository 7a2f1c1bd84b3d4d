// The Metrics tab: throughput, write latency, replication lag and fsync time over the last minutes.

import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import { profilesIn } from '../../../analysis/model/reported.ts';
import { Button } from '../../components/button.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { axisCount, milliseconds, shortCount, UNKNOWN } from '../../model/text/format.ts';
import { CHART_MINUTES } from '../../store/interface-store.ts';
import {
  useActions,
  useInterface,
  useIsSimulated,
  usePanel,
  useRefusal,
  useView,
} from '../../store/panel-context.tsx';
import { Chart } from './chart.tsx';
import type { ChartRow } from './chart-data.ts';
import { LATENCY, nodeSeries, READS, WRITES } from './series.ts';
import { noLagReason, useChartData } from './use-chart-data.ts';

const COUNTS = { format: shortCount, axisFormat: axisCount, axisMin: 10 };
const TIMES = {
  format: milliseconds,
  axisFormat: (value: number): string =>
    value >= 1000 ? `${value / 1000} s` : `${Math.round(value * 100) / 100} ms`,
  axisMin: 1,
};

export function ChartsPanel() {
  const data = useChartData(useInterface((state) => state.chartMinutes) * 60_000);
  const { rows, current } = data;
  const canLoad = useRefusal({ type: 'loadDemo' }) === null;
  const hasLateReads = useView((view) => profilesIn(view).some(({ isPolled }) => isPolled));
  const noLag = useView(noLagReason);
  const reportsLatency = useView(({ nodes }) =>
    nodes.some(({ status }) => status !== null && reports(status, 'writeLatency')),
  );
  const isSimulated = useIsSimulated();
  const lag = nodeSeries(data, 'lag');
  const times = [
    {
      ...TIMES,
      title: 'Write latency',
      unit: 'on the leader',
      series: LATENCY,
      empty: noLatencyReason(rows, { canLoad, reportsLatency }),
    },
    { ...TIMES, title: 'fsync time', unit: 'p99', series: nodeSeries(data, 'sync') },
  ];
  const charts = [
    // A simulated disk and network have no latency to measure.
    ...(isSimulated ? [] : times),
    {
      ...COUNTS,
      title: 'Throughput',
      unit: hasLateReads ? 'ops/s, reads delayed by 2 s' : 'ops/s',
      series: [WRITES, READS],
    },
    {
      ...COUNTS,
      title: 'Replication lag',
      unit: 'entries',
      series: lag,
      empty: lag.length > 0 ? null : noLag,
    },
  ];
  const labeled = charts.find((chart) => !('empty' in chart && chart.empty));
  return (
    <div className="charts">
      <div className="charts-layout">
        <ChartsHead />
        <ScrollRegion label="Metrics" className="charts-grid">
          {charts.map((chart) => (
            <Chart key={chart.title} {...chart} data={data} hasMarkerLabels={chart === labeled}>
              {chart.series.map((series) => {
                const value = current?.[series.key];
                return (
                  <span key={series.key} className="text-small text-dim">
                    {series.name}{' '}
                    <b className="font-semibold text-text">
                      {typeof value === 'number' ? chart.format(value) : UNKNOWN}
                    </b>
                  </span>
                );
              })}
            </Chart>
          ))}
        </ScrollRegion>
      </div>
    </div>
  );
}

/** Explains why there is no latency to draw; returns null if there is. */
function noLatencyReason(
  rows: readonly ChartRow[],
  { canLoad, reportsLatency }: { canLoad: boolean; reportsLatency: boolean },
): string | null {
  if (rows.some(({ p50 }) => p50 !== null)) return null;
  if (rows.some(({ writes }) => writes > 0))
    return reportsLatency
      ? 'The leader has not reported its write latency yet.'
      : 'These nodes do not report write latency.';
  return `There were no writes in this period.${canLoad ? ' Start the load or set a key.' : ''}`;
}

function ChartsHead() {
  const { ui } = usePanel();
  const actions = useActions();
  const minutes = useInterface((state) => state.chartMinutes);
  const request = useInterface((state) => state.loadRequest);
  const running = useView((view) => view.workload.running);
  const canLoad = useRefusal({ type: 'loadDemo' }) === null;
  return (
    <div className="charts-head text-small text-dim">
      <fieldset aria-label="Time span">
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
        </div>
      </fieldset>
      {running || !canLoad ? null : (
        <Button
          size="small"
          className="ml-auto"
          onClick={() => void actions.perform({ type: 'load', ...request })}
        >
          Start load
        </Button>
      )}
    </div>
  );
}
