// The window's keyboard. Whatever is typed belongs to the console, wherever the focus is, unless a field or a menu
// takes it: so no single key ever does anything to the cluster.
import { useEffect } from 'react';
import type { Panel } from '../actions/panel.ts';
import { trackTabbing } from '../browser/clicker-keys.ts';
import {
  CONSOLE_INPUT_ID,
  focusConsole,
  isOpen,
  isPrompt,
  isTaken,
  isTextField,
} from '../browser/focus-console.ts';
import { enterFullScreen } from '../browser/full-screen.ts';
import { trackFocus } from '../browser/return-focus.ts';
import { usePanel } from '../hooks/panel-context.tsx';
import { isShortcut, MODIFIER_KEYS, shortcutKey, stopCompositionKey } from '../model/keyboard.ts';
import { isInAutoplay } from '../store/autoplay.ts';
import { CONSOLE_STATE } from '../store/console-state.ts';
import { BLANK_STATE } from './blank-screen.tsx';
import { isLessonPresented, onEscape } from './escape.ts';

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
  { keys: ['PgDn', '→', '↓'], does: 'Presented lesson: continue', live: true },
  { keys: ['PgUp', '←', '↑'], does: 'Presented lesson: go back', live: true },
  { keys: ['B', '.'], does: 'Present: blank the screen' },
  { keys: ['Esc'], does: 'Present: exit, except in a lesson' },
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
    const listening = new AbortController();
    const { signal } = listening;
    const first = { capture: true, signal };
    window.addEventListener('keydown', stopCompositionKey, first);
    window.addEventListener('keydown', (event) => onPresenterKey(panel, event), first);
    // A tooltip under the pointer would otherwise take the key.
    window.addEventListener('keydown', (event) => onEscape(panel, event), first);
    document.addEventListener('keydown', onKey, { signal });
    document.addEventListener('selectstart', confineSelectAll, { signal });
    trackFocus(signal);
    trackTabbing(signal);
    return () => listening.abort();
  }, [panel]);
}

/**
 * Handles F5, which must not reload the page, and the blank screen, which any key but a modifier ends. Unless that key is
 * text, it has no other effect, so that it cannot skip a question or press a button unseen.
 */
function onPresenterKey(panel: Panel, event: KeyboardEvent): void {
  if (!panel.ui.getState().isPresenting || MODIFIER_KEYS.includes(event.key)) return;
  const blank = panel.stores.of(BLANK_STATE);
  const { isBlank } = blank.getState();
  const blanks = isBlankKey(panel, event);
  if (!event.repeat && (blanks || isBlank)) blank.setState({ isBlank: !isBlank });
  if (event.key === 'F5') void enterFullScreen();
  else if (!blanks && (!isBlank || isWriting(event))) return;
  event.preventDefault();
  event.stopImmediatePropagation();
}

function isBlankKey(panel: Panel, event: KeyboardEvent): boolean {
  const { target, altKey, ctrlKey, metaKey } = event;
  // A visitor must not be able to leave an unattended screen blank.
  if (altKey || ctrlKey || metaKey || isOpen() || isInAutoplay()) return false;
  const key = shortcutKey(event);
  if (key !== '.') return key === 'b' && !isTextField(target);
  // No command begins with a period.
  if (isPrompt(target)) return target.value === '';
  const isMarkerKey = target instanceof Element && target.closest('.timeline, .replay-controls') !== null;
  return !isTextField(target) && (!isMarkerKey || isLessonPresented(panel));
}

/** Select All starts on the body, and would include the text of every panel. */
function confineSelectAll(event: Event): void {
  const region = document.activeElement?.closest('.selectable');
  if (event.target !== document.body || !region) return;
  event.preventDefault();
  getSelection()?.selectAllChildren(region);
}

/** A button keeps the focus after a click, and keys that were meant otherwise must not press it again. */
function onButton(panel: Panel, event: KeyboardEvent, button: HTMLButtonElement): void {
  if (event.key === 'Enter' && event.repeat) event.preventDefault();
  // Within a tab, the arrow scrolls.
  if (event.key !== 'ArrowUp' || isOpen() || button.closest('[role="tabpanel"]') !== null) return;
  if (!panel.tape.store.getState().hasLive || isLessonPresented(panel)) return;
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

/** Moves the focus and lets the key go on: the browser writes it where the focus is by then. */
function write({ stores, ui, tape }: Panel, event: KeyboardEvent): void {
  const isFirst = stores.of(CONSOLE_STATE).getState().consoleText === '';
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
