// One chart: its title, its current values and its plot.
import { memo, type ReactNode, useRef } from 'react';
import { SaveImageButton } from '../../components/save-image.tsx';
import { Plot, type PlotProps } from './plot.tsx';
import type { Series } from './series.ts';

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

export function LegendItem({ series: { name, colour, dash }, value }: { series: Series; value?: string }) {
  return (
    <span className="inline-flex items-center gap-1 text-small text-dim">
      <svg width="12" height="6" aria-hidden="true">
        <line x1="0" x2="12" y1="3" y2="3" stroke={colour} strokeWidth="2" strokeDasharray={dash} />
      </svg>
      {name}
      {value === undefined ? null : <b className="font-semibold text-text">{value}</b>}
    </span>
  );
}
