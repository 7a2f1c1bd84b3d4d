// One chart: its title, its current values and its plot.
import { memo, type ReactNode, useRef } from 'react';
import { SaveImageButton } from '../../components/save-image.tsx';
import { Plot, type PlotProps } from './plot.tsx';

interface ChartProps extends PlotProps {
  title: string;
  unit: string;
  testId?: string;
  /** The current values, shown at the right of the title. */
  children: ReactNode;
  /** The text to show instead of the plot when this metric has no values. */
  empty?: string | null;
}

const SaveButton = memo(SaveImageButton);

export function Chart({ title, unit, testId, children, empty, ...plot }: ChartProps) {
  const figure = useRef<HTMLElement>(null);
  const emptyText = plot.data.empty ?? empty;
  return (
    <figure
      ref={figure}
      className="chart"
      aria-label={title}
      data-testid={testId}
      data-wide={plot.series.length > 2}
    >
      <figcaption>
        <span className="chart-title">{title}</span>
        <span className="truncate text-small text-faint">{unit}</span>
        <span className="flex flex-none">
          <SaveButton target={figure} subject={`${title.toLowerCase()} chart`} />
        </span>
        <span className="chart-values">{children}</span>
      </figcaption>
      {emptyText ? <p className="chart-empty">{emptyText}</p> : <Plot {...plot} />}
    </figure>
  );
}
