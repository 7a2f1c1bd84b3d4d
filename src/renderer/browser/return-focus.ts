// Returns the focus from a dialog to the control that opened it, also through menus and dialogs that have closed since.
import { isOpen, OVERLAYS } from './focus-console.ts';
import { focusInPage } from './host-page.ts';

/** The last focused control of the page, followed by those of the menus and dialogs that were opened from it. */
let trail: readonly HTMLElement[] = [];

function record(element: EventTarget | null): void {
  if (!(element instanceof HTMLElement)) return;
  // A click opens a menu without focusing its button, which labels the menu.
  const buttonId = element.closest('[role="menu"]')?.getAttribute('aria-labelledby');
  if (buttonId) record(document.getElementById(buttonId));
  const earlier = element.closest(OVERLAYS) === null ? [] : trail;
  trail = [...earlier.filter((each) => each.isConnected && each !== element), element];
}

/** Records the focused controls for `returnFocus`, until `signal` aborts. */
export function trackFocus(signal: AbortSignal): void {
  // After a click on the background, no control is the opener of the next dialog.
  const onPointerDown = ({ target }: PointerEvent): void => {
    if (!isOpen() && target instanceof Node) trail = trail.filter((each) => each.contains(target));
  };
  window.addEventListener('focusin', ({ target }) => record(target), { capture: true, signal });
  window.addEventListener('pointerdown', onPointerDown, { capture: true, signal });
}

/** Call it after a dialog has closed. It does nothing if the dialog's action has moved the focus elsewhere. */
export function returnFocus(): void {
  if (document.activeElement === document.body) focusInPage(trail.findLast((each) => each.isConnected));
}
