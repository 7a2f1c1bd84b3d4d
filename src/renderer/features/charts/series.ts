// The lines of the charts.
import { fittingName, nodeColour, nodeDash } from '../../model/text/appearance.ts';
import { type ChartRow, type NodeSeries, nodesOfSeries } from './chart-data.ts';

export interface Series {
  key: Exclude<keyof ChartRow, 'at'>;
  name: string;
  colour: string;
  /** An SVG dash array, so that lines differ by more than their color. */
  dash?: string;
  /** Whether the area below the line is shaded. */
  isFilled?: boolean;
}

export const WRITES: Series = {
  key: 'writes',
  name: 'writes',
  colour: 'var(--series-write)',
  isFilled: true,
};
export const READS: Series = { key: 'reads', name: 'reads', colour: 'var(--series-read)', dash: '5 2' };

export const LATENCY: readonly Series[] = [
  { key: 'p50', name: 'p50', colour: 'var(--series-p50)' },
  { key: 'p99', name: 'p99', colour: 'var(--series-p99)', dash: '5 2' },
];

/** Returns one line for each node that has a value in `rows`. */
export function nodeSeries(rows: readonly ChartRow[], metric: NodeSeries): Series[] {
  return nodesOfSeries(rows, metric).map((nodeId) => ({
    key: `${metric}${nodeId}`,
    name: fittingName(nodeId),
    colour: nodeColour(nodeId),
    dash: nodeDash(nodeId),
    isFilled: metric === 'lag',
  }));
}
