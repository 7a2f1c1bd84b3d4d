// The title of the second chart, which switches between the lag and the fsync time.
import { ArrowLeftRight } from 'lucide-react';
import type { ReactNode } from 'react';
import { CHARTS, type SecondChartId } from '../../../shared/charts.ts';
import { usePanel } from '../../hooks/panel-context.tsx';

const NEXT: Record<SecondChartId, SecondChartId> = { lag: 'fsync', fsync: 'lag' };

export function ChartSwitch({ id, children }: { id: SecondChartId; children: ReactNode }) {
  const { ui } = usePanel();
  const next = NEXT[id];
  const showNext = (): void =>
    ui.setState(({ enlarged }) => ({ secondChart: next, enlarged: enlarged === id ? next : enlarged }));
  return (
    <button
      type="button"
      className="chart-title chart-switch"
      title={`Switch to ${CHARTS[next].title}`}
      onClick={showNext}
    >
      <span>{children}</span>
      <ArrowLeftRight size={13} aria-hidden="true" />
    </button>
  );
}
