// The way into the console from everywhere else in the window.
import { flushSync } from 'react-dom';
import type { InterfaceStore } from '../../store/interface-store.ts';

export const CONSOLE_INPUT_ID = 'console-input';

/** The prompt has the keyboard when this returns, so that a key that is going down is already written there. */
export function focusConsole(ui: InterfaceStore): void {
  flushSync(() => ui.setState({ tab: 'console' }));
  const prompt = document.getElementById(CONSOLE_INPUT_ID);
  if (prompt !== null) prompt.focus();
  // Presenter mode has no console, and the first space of a line would press the button in focus.
  else if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
}
