// The top bar's button for the What if panel.

import { Button } from '../../components/button.tsx';
import { focusInPage } from '../../components/host-page.ts';
import { useMode, usePanel, useView } from '../../store/panel-context.tsx';
import { openWhatIf, useWhatIf } from '../../store/what-if-store.ts';

const BUTTON_ID = 'what-if-button';

export function closeWhatIf(): void {
  useWhatIf.setState({ isOpen: false });
  focusInPage(document.getElementById(BUTTON_ID));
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
      onClick={() => (isOpen ? closeWhatIf() : void openWhatIf(panel))}
    >
      What if?
    </Button>
  );
}
