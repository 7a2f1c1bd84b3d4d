// Chooses the panels of the window.
import type { Mode } from '../../shared/mode.ts';

/** What the user has opened, and what there is to show. */
export interface Selection {
  inspected: 'details' | 'why' | 'node' | null;
  hasLesson: boolean;
  /** The lesson shows the lanes of its clients, whose few requests the charts do not explain. */
  isAboutClients?: boolean;
  /** There are findings, or the outcome of a test. */
  hasReport: boolean;
  hasSteps: boolean;
  hasWhatIf: boolean;
  /** Also true for the recording of a sandbox. */
  isSandbox: boolean;
  /** Set in Present. `charts`: a chart fills the window. `board`: the nodes or a drawing do. */
  presented?: 'all' | 'charts' | 'board' | undefined;
}

/** The panels of the right column. Outside Present, a lesson is shown below both. */
interface Layout {
  upper: 'steps' | 'findings' | 'charts' | null;
  lower: 'details' | 'inspector' | 'findings' | 'sandbox' | 'whatIf' | 'events' | null;
}

export function layoutOf(mode: Mode, selection: Selection): Layout {
  const { inspected } = selection;
  const resting = restingLayout(mode, selection);
  if (inspected === null) return presentedLayout(resting, selection);
  // An explanation is long, so it replaces any upper panel except the charts.
  if (inspected === 'why' && resting.upper !== 'charts') return { upper: null, lower: 'inspector' };
  return { upper: resting.upper, lower: inspected === 'details' ? 'details' : 'inspector' };
}

/** Present gives the charts the room of the event log. */
function presentedLayout(resting: Layout, { presented }: Selection): Layout {
  if (presented === 'board') return { upper: null, lower: null };
  const hasOnlyCharts = presented === 'charts' || (presented === 'all' && resting.upper === 'charts');
  return hasOnlyCharts ? { upper: 'charts', lower: null } : resting;
}

function restingLayout({ time }: Mode, selection: Selection): Layout {
  const { hasLesson, hasReport, hasSteps, isSandbox } = selection;
  const upper = hasSteps ? 'steps' : 'charts';
  if (hasLesson) {
    const hasCharts = !isSandbox && !hasSteps && !selection.inspected && !selection.isAboutClients;
    return { upper: hasCharts ? 'charts' : null, lower: null };
  }
  if (isSandbox && selection.hasWhatIf && time !== 'past') return { upper: null, lower: 'whatIf' };
  if (isSandbox) return { upper, lower: 'sandbox' };
  if (!hasReport) return { upper, lower: 'events' };
  // Held messages cannot be released in the past, so the findings keep their place there.
  return hasSteps && time !== 'past' ? { upper, lower: 'findings' } : { upper: 'findings', lower: 'events' };
}
