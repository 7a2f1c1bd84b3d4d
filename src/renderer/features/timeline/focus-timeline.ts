export const TIMELINE_ID = 'timeline';

/** Its keys work while it has the focus: Space holds what plays, the arrows step. */
export function focusTimeline(): void {
  document.getElementById(TIMELINE_ID)?.focus({ preventScroll: true });
}
