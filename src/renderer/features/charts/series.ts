// The lines of the charts.
import { briefName } from '../../model/text/appearance.ts';
import { type ChartRow, type NodeSeries, nodesOfSeries } from './chart-data.ts';
import type { ChartData } from './use-chart-data.ts';

export interface Series {
  key: Exclude<keyof ChartRow, 'at'>;
  name: string;
  colour: string;
  /** An SVG dash array, so that lines differ by more than their color. */
  dash?: string;
  /** Whether the area below the line is shaded. */
  isFilled?: boolean;
  isNode?: boolean;
}

export const WRITES: Series = {
  key: 'writes',
  name: 'writes',
  colour: 'var(--dim)',
  isFilled: true,
};
export const READS: Series = { key: 'reads', name: 'reads', colour: 'var(--accent)', dash: '5 2' };

export const LATENCY: readonly Series[] = [
  { key: 'p50', name: 'p50', colour: 'var(--dim)' },
  { key: 'p99', name: 'p99', colour: 'var(--text)', dash: '5 2' },
];

export const DOWN_COLOUR = 'var(--dead)';
const NODE_DASHES = ['0', '6 3', '2 2', '8 2 2 2', '12 3', '2 5', '6 2 2 2 2 2'];

/** Returns one line for each node that has a value in `rows`. */
export function nodeSeries({ rows, down }: ChartData, metric: NodeSeries): Series[] {
  return nodesOfSeries(rows, metric).map((nodeId) => ({
    key: `${metric}${nodeId}`,
    name: briefName(nodeId),
    colour: down.includes(nodeId) ? DOWN_COLOUR : `var(--series-${((nodeId - 1) % NODE_DASHES.length) + 1})`,
    isNode: true,
    dash: NODE_DASHES[(nodeId - 1) % NODE_DASHES.length] ?? '0',
  }));
}
