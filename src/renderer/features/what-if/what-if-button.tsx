// The top bar's button for the What if panel.

import type { Panel } from '../../actions/panel.ts';
import { openWhatIf, switchCluster } from '../../actions/what-if-actions.ts';
import { focusInPage } from '../../browser/host-page.ts';
import { Button } from '../../components/button.tsx';
import { useMode, usePanel, useView } from '../../hooks/panel-context.tsx';
import { motionEnded } from '../../store/motion-store.ts';
import { useWhatIf } from '../../store/what-if-store.ts';

const BUTTON_ID = 'what-if-button';

export function hideWhatIf(): void {
  useWhatIf.setState({ isOpen: false });
  focusInPage(document.getElementById(BUTTON_ID));
}

/** Hides the panel, and closes a sandbox that it opened unless the user has made a move there, even an undone one. */
export async function closeWhatIf({ actions, cluster }: Panel): Promise<void> {
  hideWhatIf();
  await motionEnded();
  const { isOpen, ownsSandbox, loaded } = useWhatIf.getState();
  const isUnused = loaded !== null || cluster.store.getState().view?.step?.moves?.history?.total === 0;
  if (!isOpen && ownsSandbox && isUnused) await switchCluster(actions, { type: 'sandboxClose' }, { isOpen });
}

export function useCanOpenWhatIf(): boolean {
  const { hasSearch } = useMode();
  const isInLesson = useView(({ lesson }) => lesson?.ended === null);
  return hasSearch && !isInLesson;
}

export function WhatIfButton() {
  const panel = usePanel();
  const isOpen = useWhatIf((state) => state.isOpen);
  if (!useCanOpenWhatIf()) return null;
  return (
    <Button
      id={BUTTON_ID}
      title="Change a rule of Raft in a sandbox, and search for a schedule that breaks it"
      aria-expanded={isOpen}
      onClick={() => void (isOpen ? closeWhatIf(panel) : openWhatIf(panel))}
    >
      What if?
    </Button>
  );
}
