// The charts of the right column.
import { ChartsPanel } from './charts-panel.tsx';

export function SideCharts() {
  return <ChartsPanel />;
}
