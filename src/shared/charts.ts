// The charts of the right column, from top to bottom. A chart's ID is also its name in a lesson's `show`.

export const CHARTS = {
  throughput: { title: 'Throughput', unit: 'ops/s' },
  lag: { title: 'Replication lag', unit: 'entries' },
} as const;

export type ChartId = keyof typeof CHARTS;

export const CHART_IDS = Object.keys(CHARTS) as readonly ChartId[];

export function isChartId(name: string | null): name is ChartId {
  return CHART_IDS.some((id) => id === name);
}
