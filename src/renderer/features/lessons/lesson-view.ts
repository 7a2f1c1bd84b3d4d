// Opens the view that a step of a lesson asks for with its `show` key.
import { useEffect } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { LessonView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { isChartId, isSecondChartId } from '../../../shared/charts.ts';
import { DISK_SUBJECTS, isDiskSubjectId } from '../../../shared/disk-subjects.ts';
import { usePanel, useView } from '../../hooks/panel-context.tsx';
import { DISK_STATE } from '../../store/disk-state.ts';
import {
  closeInspector,
  DEFAULT_TAB,
  type FigureId,
  INTERFACE_STATE,
  type InterfaceStore,
} from '../../store/interface-store.ts';
import type { Stores } from '../../store/stores.ts';

/** Outlives the panel, which is mounted again when Present mode changes, so that a closed view stays closed. */
const lastShownAt = new WeakMap<InterfaceStore, number>();

export function useStepView({ show, lines }: LessonView): void {
  const { stores, ui } = usePanel();
  const memberId = useView((view) => (leaderOf(view) ?? view.nodes[0])?.process.nodeId ?? null);
  useEffect(() => {
    if (show === undefined || lastShownAt.get(ui) === show.at) return;
    lastShownAt.set(ui, show.at);
    // After the window's own effects, which close the inspector when a lesson starts.
    queueMicrotask(() => openView(stores, show.view, memberId));
  }, [show, stores, ui, memberId]);
  // The step's first write stays in view if other writes follow.
  const write = lines.find(
    (line) => show?.view === 'write' && line.kind === 'did' && line.at >= show.at && line.receipt?.write,
  );
  const { index, term } = (write?.kind === 'did' && write.receipt) || {};
  useEffect(() => {
    if (index && term) ui.setState({ shownWrite: { index, term } });
  }, [index, term, ui]);
}

/** Returns the figure that fills the window in Present while a view is shown. */
function enlargedBy(name: string): FigureId | null {
  if (isChartId(name) || name === 'nodes') return name;
  const isDrawing = isDiskSubjectId(name) ? DISK_SUBJECTS[name].fillsWindow : name === 'election';
  return isDrawing ? 'drawing' : null;
}

/** A view that is neither a node nor a tab shows the Overview. `members` adds the detail of `memberId`. */
function openView(stores: Stores, name: string, memberId: NodeId | null): void {
  const ui = stores.of(INTERFACE_STATE);
  const disk = stores.of(DISK_STATE);
  closeInspector(ui);
  ui.setState({ enlarged: enlargedBy(name) });
  if (isSecondChartId(name)) ui.setState({ secondChart: name });
  if (name === 'disk') disk.setState({ diskRequest: { nodeId: null, anchor: { kind: 'newest' } } });
  if (isDiskSubjectId(name)) disk.setState({ isComparingModes: false });
  if (/^n\d+$/.test(name)) ui.setState({ selectedNode: Number(name.slice(1)) });
  else if (isDiskSubjectId(name)) ui.setState({ tab: 'disk', diskSubject: name });
  else if (name === 'keys' || name === 'console' || name === 'messages') ui.setState({ tab: name });
  else
    ui.setState({ ...DEFAULT_TAB, chosenSubject: null, selectedNode: name === 'members' ? memberId : null });
}
