// Moves the keyboard focus to the console prompt from anywhere in the window.

export const CONSOLE_INPUT_ID = 'console-input';

/** Focuses the prompt synchronously, so that the key that is being pressed is typed into it. */
export function focusConsole(): void {
  document.getElementById(CONSOLE_INPUT_ID)?.focus();
}
