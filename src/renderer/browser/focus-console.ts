// Moves the keyboard focus to the console prompt, and detects the fields and dialogs that keep it.

export const CONSOLE_INPUT_ID = 'console-input';

/** Focuses the prompt synchronously, so that the key that is being pressed is typed into it. */
export function focusConsole(): void {
  document.getElementById(CONSOLE_INPUT_ID)?.focus();
}

const FIELDS = 'input, textarea, select, [contenteditable]';
const OPEN = '[role="menu"], [role="dialog"], [role="alertdialog"]';

/** Someone writes elsewhere, or something is open that must be answered first. */
export function isTaken(target: EventTarget | null): boolean {
  return (target instanceof Element && target.closest(FIELDS) !== null) || isOpen();
}

export function isOpen(): boolean {
  return document.querySelector(OPEN) !== null;
}
