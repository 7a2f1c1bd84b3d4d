// Opens the view that a step of a lesson asks for with its `show` key.
import { useEffect } from 'react';
import type { LessonView } from '../../../analysis/model/cluster-view.ts';
import { VIEWS } from '../../../shared/lessons/lesson.ts';
import { closeInspector, type InterfaceStore, openTab, showOnDisk } from '../../store/interface-store.ts';
import { usePanel } from '../../store/panel-context.tsx';

/** Outlives the panel, which is mounted again when Present mode changes, so that a closed view stays closed. */
const lastShownAt = new WeakMap<InterfaceStore, number>();

export function useStepView({ show }: LessonView): void {
  const { ui } = usePanel();
  useEffect(() => {
    if (show === undefined || lastShownAt.get(ui) === show.at) return;
    lastShownAt.set(ui, show.at);
    // After the window's own effects, which close the inspector when a lesson starts.
    queueMicrotask(() => openView(ui, show.view));
  }, [show, ui]);
}

function openView(ui: InterfaceStore, name: string): void {
  closeInspector(ui);
  const view = VIEWS.find((known) => known === name);
  if (view === 'stage') ui.setState({ drawer: 'closed' });
  else if (view === 'disk') showOnDisk(ui, null);
  else if (view !== undefined) openTab(ui, view === 'metrics' ? 'charts' : view);
  else if (/^n\d+$/.test(name)) ui.setState({ selectedNode: Number(name.slice(1)) });
}
