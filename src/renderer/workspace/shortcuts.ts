// The window's keyboard. Whatever is typed belongs to the console, wherever the focus is, unless a field or a menu
// takes it: so no single key ever does anything to the cluster.
import { useEffect } from 'react';
import type { Panel } from '../actions/panel.ts';
import { CONSOLE_INPUT_ID, focusConsole, isOpen, isTaken } from '../browser/focus-console.ts';
import { enterFullScreen } from '../browser/full-screen.ts';
import { usePanel } from '../hooks/panel-context.tsx';
import { isShortcut, stopCompositionKey } from '../model/keyboard.ts';
import { closeInspector } from '../store/interface-store.ts';

/** `live`: only where there is a cluster. */
export const SHORTCUTS: readonly { keys: readonly string[]; does: string; live?: true }[] = [
  { keys: ['any text'], does: 'Type in the console', live: true },
  { keys: ['Ctrl/⌘', 'K'], does: 'Open the command palette' },
  { keys: ['?'], does: 'Outside a text field: show this list' },
  { keys: ['Tab'], does: 'Complete a command, or move the focus', live: true },
  { keys: ['↑', '↓'], does: 'Browse the command history', live: true },
  { keys: ['Esc'], does: 'Clear the prompt, close a panel, or return to live', live: true },
  { keys: ['Ctrl/⌘', 'Z'], does: 'Sandbox: undo a move, or redo it with Shift', live: true },
  { keys: [',', '.'], does: 'Timeline: go to the previous or next marker' },
  { keys: ['Space'], does: 'Timeline or Replay button: play or pause' },
  { keys: ['Shift', 'F10'], does: 'Open the menu of the focused node', live: true },
];

/** A space so soon after a letter is text. */
const LINE_PAUSE_MS_MAX = 3000;

export function useShortcuts(): void {
  const panel = usePanel();
  useEffect(() => {
    let letterAt = Number.NEGATIVE_INFINITY;
    const onKey = (event: KeyboardEvent) => {
      if (event.defaultPrevented) return;
      // The space of `help kill n1` would close a dialog, and the rest of the line be carried out.
      const isInLine = event.key === ' ' && event.timeStamp - letterAt < LINE_PAUSE_MS_MAX;
      if (isInLine && isButtonOfDialog(event.target)) event.preventDefault();
      else if (event.key !== ' ' && event.key.length === 1) letterAt = event.timeStamp;
      if (takeClickerKey(panel, event)) return;
      if (isShortcut(event, 'k')) {
        event.preventDefault();
        const { overlay } = panel.ui.getState();
        panel.ui.setState({ overlay: overlay === 'palette' ? null : 'palette' });
        return;
      }
      if (event.target instanceof HTMLButtonElement) onButton(panel, event, event.target);
      const isSlider = event.target instanceof HTMLInputElement && event.target.type === 'range';
      if (isWriting(event) && !isTaken(isSlider ? null : event.target)) write(panel, event);
    };
    /** Before anything else, so that a tooltip under the pointer does not take the key for itself. */
    const onEscape = (event: KeyboardEvent) => {
      if (event.key !== 'Escape' || isOpen() || takesEscape(event.target)) return;
      const { at, range } = panel.tape.store.getState();
      const { why, selectedNode, detailsId, enlarged, isPresenting } = panel.ui.getState();
      if (detailsId !== null) closeInspector(panel.ui);
      else if (at !== null || range.to !== null) panel.tape.live();
      else if (why !== null || selectedNode !== null) closeInspector(panel.ui);
      // Many clickers send Esc, which must not end a presented lesson or change its view.
      else if (!isPresenting || panel.cluster.lesson) return;
      else panel.ui.setState(enlarged === null ? { isPresenting: false } : { enlarged: null });
    };
    window.addEventListener('keydown', stopCompositionKey, { capture: true });
    window.addEventListener('keydown', onEscape, { capture: true });
    document.addEventListener('keydown', onKey);
    document.addEventListener('selectstart', confineSelectAll);
    return () => {
      window.removeEventListener('keydown', stopCompositionKey, { capture: true });
      window.removeEventListener('keydown', onEscape, { capture: true });
      document.removeEventListener('keydown', onKey);
      document.removeEventListener('selectstart', confineSelectAll);
    };
  }, [panel]);
}

/** In Present, a clicker's F5 must not reload the page, and its `.` must not start a command. */
function takeClickerKey({ ui }: Panel, event: KeyboardEvent): boolean {
  const { isPresenting, consoleText } = ui.getState();
  const isAtPrompt = event.target instanceof Element && event.target.id === CONSOLE_INPUT_ID;
  const isPeriod = event.key === '.' && (isAtPrompt ? consoleText === '' : !isTaken(event.target));
  if (!isPresenting || !(isPeriod || event.key === 'F5')) return false;
  event.preventDefault();
  if (event.key === 'F5') void enterFullScreen();
  return true;
}

/** Select All starts on the body, and would include the text of every panel. */
function confineSelectAll(event: Event): void {
  const region = document.activeElement?.closest('.selectable');
  if (event.target !== document.body || !region) return;
  event.preventDefault();
  getSelection()?.selectAllChildren(region);
}

/** A button keeps the focus after a click, and keys that were meant otherwise must not press it again. */
function onButton({ tape }: Panel, event: KeyboardEvent, button: HTMLButtonElement): void {
  if (event.key === 'Enter' && event.repeat) event.preventDefault();
  // Within a tab, the arrow scrolls.
  if (event.key !== 'ArrowUp' || isOpen() || button.closest('[role="tabpanel"]') !== null) return;
  if (!tape.store.getState().hasLive) return;
  event.preventDefault();
  focusConsole();
  document.getElementById(CONSOLE_INPUT_ID)?.dispatchEvent(new KeyboardEvent('keydown', event));
}

/** The key stands for a character, or begins one: an accent that waits for its letter, an input method, a paste. */
function isWriting(event: KeyboardEvent): boolean {
  if (event.getModifierState('AltGraph')) return event.key.length === 1 || event.key === 'Dead';
  if (event.ctrlKey || event.metaKey) return isShortcut(event, 'v');
  if (event.altKey) return false;
  // The space bar presses the button and scrolls the list that have the focus.
  if (event.key === ' ') return event.target === document.body;
  return event.key.length === 1 || event.key === 'Dead' || event.key === 'Process';
}

function isButtonOfDialog(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLButtonElement && target.closest('[role="dialog"], [role="alertdialog"]') !== null
  );
}

/** A line of the console or a filter is emptied first, and the editor of a key closed. */
function takesEscape(target: EventTarget | null): boolean {
  return target instanceof Element && target.closest('[data-takes-escape="true"]') !== null;
}

/** Moves the focus and lets the key go on: the browser writes it where the focus is by then. */
function write({ ui, tape }: Panel, event: KeyboardEvent): void {
  const isFirst = ui.getState().consoleText === '';
  if (isFirst && event.key === '?') {
    event.preventDefault();
    ui.setState({ overlay: 'shortcuts' });
    return;
  }
  // A page that carries a recording has no console.
  if (!tape.store.getState().hasLive) return;
  focusConsole();
  // No command begins with a slash, and many people know it as the way to a prompt.
  if (isFirst && event.key === '/') event.preventDefault();
}
