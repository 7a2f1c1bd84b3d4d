// Keeps what a reload of this tab returns to, in its history entry, which another link does not inherit.
import type { SavedSandbox } from './what-if-store.ts';

interface TabState {
  /** The fragment to open. It has the tab's own stop and moves. */
  fragment?: string | undefined;
  /** The number of the sandbox's moves that are in effect. By default, all are. */
  position?: number | undefined;
  /** The reader's sandboxes that What if has replaced. */
  saved?: readonly SavedSandbox[];
}

export function tabState(): TabState {
  return history.state ?? {};
}

export function rememberInTab(changes: TabState): void {
  try {
    history.replaceState({ ...tabState(), ...changes }, '');
  } catch {
    // Browsers limit the rate of these calls. The next change tries again.
  }
}
