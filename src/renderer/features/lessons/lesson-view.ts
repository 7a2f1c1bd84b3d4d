// Opens the view that a step of a lesson asks for with its `show` key.
import { useEffect } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { LessonView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { isChartId } from '../../../shared/charts.ts';
import { usePanel, useView } from '../../hooks/panel-context.tsx';
import {
  closeInspector,
  DEFAULT_TAB,
  type FigureId,
  type InterfaceStore,
} from '../../store/interface-store.ts';

/** Outlives the panel, which is mounted again when Present mode changes, so that a closed view stays closed. */
const lastShownAt = new WeakMap<InterfaceStore, number>();

/** The views that fill the window in Present, besides the charts. */
const ENLARGED: Partial<Record<string, FigureId>> = { nodes: 'nodes', election: 'drawing' };

export function useStepView({ show, lines }: LessonView): void {
  const { ui } = usePanel();
  const memberId = useView((view) => (leaderOf(view) ?? view.nodes[0])?.process.nodeId ?? null);
  useEffect(() => {
    if (show === undefined || lastShownAt.get(ui) === show.at) return;
    lastShownAt.set(ui, show.at);
    // After the window's own effects, which close the inspector when a lesson starts.
    queueMicrotask(() => openView(ui, show.view, memberId));
  }, [show, ui, memberId]);
  // The step's first write stays in view if other writes follow.
  const write = lines.find(
    (line) => show?.view === 'write' && line.kind === 'did' && line.at >= show.at && line.receipt?.write,
  );
  const { index, term } = (write?.kind === 'did' && write.receipt) || {};
  useEffect(() => {
    if (index && term) ui.setState({ shownWrite: { index, term } });
  }, [index, term, ui]);
}

/** A view that is neither a node nor a tab shows the Overview. `members` adds the detail of `memberId`. */
function openView(ui: InterfaceStore, name: string, memberId: NodeId | null): void {
  closeInspector(ui);
  ui.setState({ enlarged: isChartId(name) ? name : (ENLARGED[name] ?? null) });
  if (/^n\d+$/.test(name)) ui.setState({ selectedNode: Number(name.slice(1)) });
  else if (name === 'disk')
    ui.setState({ tab: name, diskRequest: { nodeId: null, anchor: { kind: 'newest' } } });
  else if (name === 'keys' || name === 'console' || name === 'messages') ui.setState({ tab: name });
  else
    ui.setState({ ...DEFAULT_TAB, chosenSubject: null, selectedNode: name === 'members' ? memberId : null });
}
