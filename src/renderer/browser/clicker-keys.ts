// Recognizes the keys with which a presentation clicker moves through a lesson.
import { isDialogOpen, isPrompt, isTextField } from './focus-console.ts';

type Direction = 'forward' | 'back';

const DIRECTIONS = new Map<string, Direction>([
  ['PageDown', 'forward'],
  ['ArrowRight', 'forward'],
  ['ArrowDown', 'forward'],
  ['PageUp', 'back'],
  ['ArrowLeft', 'back'],
  ['ArrowUp', 'back'],
]);

/** Whether Tab was pressed more recently than a pointer or a clicker. */
let isTabbing = false;

export function directionOf(key: string): Direction | undefined {
  return DIRECTIONS.get(key);
}

/**
 * Returns whether a presented lesson takes the key before the focused control does. Text that is being edited keeps the
 * arrow keys. So does a control that was reached with Tab, because a keyboard has no other way to operate it.
 */
export function isClickerKey({ key, target, altKey, ctrlKey, metaKey }: KeyboardEvent): boolean {
  if (!DIRECTIONS.has(key) || altKey || ctrlKey || metaKey || isDialogOpen()) return false;
  if (key.startsWith('Page')) return true;
  return isPrompt(target) ? target.value === '' : !isTextField(target) && !isTabbing;
}

/** Records the use of Tab for `isClickerKey`, until `signal` aborts. */
export function trackTabbing(signal: AbortSignal): void {
  const reset = (): void => {
    isTabbing = false;
  };
  const onKey = (event: KeyboardEvent): void => {
    if (event.key === 'Tab') isTabbing = true;
    else if (isClickerKey(event)) reset();
  };
  reset();
  window.addEventListener('keydown', onKey, { capture: true, signal });
  window.addEventListener('pointerdown', reset, { capture: true, signal });
}
