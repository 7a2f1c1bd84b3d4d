// The charts of the right column. A chart's ID is also its name in a lesson's `show`.

export const CHARTS = {
  throughput: { title: 'Throughput', unit: 'ops/s' },
  lag: { title: 'Replication lag', unit: 'entries' },
  fsync: { title: 'fsync time', unit: 'median' },
} as const;

export type ChartId = keyof typeof CHARTS;

/** The charts that share the place below the throughput. */
export type SecondChartId = Exclude<ChartId, 'throughput'>;

export const CHART_IDS = Object.keys(CHARTS) as readonly ChartId[];

export function isChartId(name: string | null): name is ChartId {
  return CHART_IDS.some((id) => id === name);
}

export function isSecondChartId(name: string): name is SecondChartId {
  return isChartId(name) && name !== 'throughput';
}
