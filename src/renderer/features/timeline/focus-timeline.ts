export const TIMELINE_ID = 'timeline';

import { focusInPage } from '../../browser/host-page.ts';

/** Its keys work while it has the focus: Space holds what plays, the arrows step. */
export function focusTimeline(): void {
  focusInPage(document.getElementById(TIMELINE_ID));
}
