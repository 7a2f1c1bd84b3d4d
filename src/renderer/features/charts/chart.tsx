// One chart: its title, its current values and its plot.
import type { ReactNode } from 'react';
import { type ChartId, isSecondChartId } from '../../../shared/charts.ts';
import { Figure } from '../../components/figure.tsx';
import { Explained } from '../../components/term.tsx';
import { ChartSwitch } from './chart-switch.tsx';
import { Plot, type PlotProps } from './plot.tsx';

export interface ChartProps extends PlotProps {
  title: string;
  unit: string;
  /** Set for a chart of the right column, which can fill the window in Present. */
  id?: ChartId;
  /** The current values, shown at the right of the title. */
  children: ReactNode;
  /** The text to show instead of the plot when this metric has no values. */
  empty?: string | null;
}

export function Chart({ title, unit, id, children, empty, ...plot }: ChartProps) {
  const emptyText = plot.data.empty ?? empty;
  return (
    <Figure name={title} figureId={id} className="chart" data-testid={id && `chart-${id}`}>
      <figcaption>
        {id !== undefined && isSecondChartId(id) ? (
          <ChartSwitch id={id}>
            <Explained text={title} isRepeated />
          </ChartSwitch>
        ) : (
          <span className="chart-title">
            <Explained text={title} />
          </span>
        )}
        <span className="truncate text-small text-faint">
          <Explained text={unit} isRepeated />
        </span>
        <span className="chart-values">{children}</span>
      </figcaption>
      {emptyText ? <p className="chart-empty">{emptyText}</p> : <Plot {...plot} />}
    </Figure>
  );
}
