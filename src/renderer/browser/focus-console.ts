// Moves the keyboard focus to the console prompt, and detects the fields and dialogs that keep it.

export const CONSOLE_INPUT_ID = 'console-input';

/** Focuses the prompt synchronously, so that the key that is being pressed is typed into it. */
export function focusConsole(): void {
  document.getElementById(CONSOLE_INPUT_ID)?.focus();
}

export function isPrompt(target: EventTarget | null): target is HTMLInputElement {
  return target instanceof HTMLInputElement && target.id === CONSOLE_INPUT_ID;
}

const FIELDS = 'input, textarea, select, [contenteditable]';
export const OVERLAYS = '[role="menu"], [role="dialog"], [role="alertdialog"]';

/** Someone writes elsewhere, or something is open that must be answered first. */
export function isTaken(target: EventTarget | null): boolean {
  return (target instanceof Element && target.closest(FIELDS) !== null) || isOpen();
}

/** Returns whether the target is a field that takes typed text. */
export function isTextField(target: EventTarget | null): boolean {
  if (target instanceof HTMLInputElement && ['checkbox', 'radio', 'range'].includes(target.type))
    return false;
  return target instanceof Element && target.closest(FIELDS) !== null;
}

export function isOpen(): boolean {
  return document.querySelector(OVERLAYS) !== null;
}

/** Returns whether a dialog with a backdrop is open. Unlike a menu or a popover, it may be waiting for a decision. */
export function isDialogOpen(): boolean {
  return document.querySelector('.dialog') !== null;
}

/** Closes the open menu or popover, as Esc does. */
export function closeMenu(): void {
  if (isOpen()) document.dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape', cancelable: true }));
}
