// Esc closes one thing, the innermost: a menu or dialog, then what has the focus, then a layer of the window.
import type { Panel } from '../actions/panel.ts';
import { isOpen } from '../browser/focus-console.ts';
import { closerAround } from '../hooks/use-escape.ts';

interface Layer {
  isShown: boolean;
  close: () => void;
}

export function isLessonPresented({ ui, tape, cluster }: Panel): boolean {
  return ui.getState().isPresenting && cluster.lesson !== null && tape.store.getState().recording === null;
}

/** Returns the layers of the window, innermost first. */
function layersOf(panel: Panel): readonly Layer[] {
  const { ui, tape } = panel;
  const { at, range, recording, hasLive } = tape.store.getState();
  const { detailsId, why, selectedNode, enlarged, isPresenting } = ui.getState();
  const isReplay = recording === null && (at !== null || range.to !== null);
  // Many clickers send Esc, which must not end a presented lesson or change its view.
  const isFreeTalk = isPresenting && !isLessonPresented(panel);
  return [
    { isShown: detailsId !== null, close: () => ui.setState({ detailsId: null }) },
    { isShown: why !== null, close: () => ui.setState({ why: null }) },
    { isShown: selectedNode !== null, close: () => ui.setState({ selectedNode: null }) },
    { isShown: hasLive && isReplay, close: () => tape.live() },
    { isShown: isFreeTalk && enlarged !== null, close: () => ui.setState({ enlarged: null }) },
    { isShown: isFreeTalk, close: () => ui.setState({ isPresenting: false }) },
    { isShown: hasLive && recording !== null, close: () => tape.live() },
  ];
}

export function onEscape(panel: Panel, event: KeyboardEvent): void {
  // Radix closes its innermost menu or dialog.
  if (event.key !== 'Escape' || isOpen()) return;
  const closeFocused = closerAround(event.target);
  if (closeFocused === null) {
    const layer = layersOf(panel).find(({ isShown }) => isShown);
    layer?.close();
    return;
  }
  event.preventDefault();
  // Closing may open a confirmation, which this key must not reach.
  event.stopPropagation();
  closeFocused();
}
