// Moves the window to a finding.
import type { FindingView } from '../../analysis/model/finding-view.ts';
import type { InterfaceStore } from '../store/interface-store.ts';
import type { TapeCursor } from '../store/tape-cursor.ts';

/** Selects the finding and its node, and shows the moment `at`. */
export async function showFinding(
  { ui, tape }: { ui: InterfaceStore; tape: TapeCursor },
  finding: FindingView,
  at = finding.at,
): Promise<void> {
  ui.setState({ selectedRule: finding.rule, selectedNode: finding.nodeId, why: null });
  tape.pause();
  await tape.goTo(at);
  if (typeof finding.index === 'number') ui.setState({ chosenSubject: 'logs' });
  // The log and the messages follow, even if the user has scrolled them.
  tape.store.setState(({ replays }) => ({ replays: replays + 1 }));
}
