// Keeps Present mode on when the page reloads, as it does when a lesson switches to a temporary cluster and back.
import type { InterfaceStore } from './interface-store.ts';

const KEY = 'quorumlab:presenting';

export function keepPresentMode(ui: InterfaceStore): void {
  try {
    ui.setState({ isPresenting: sessionStorage.getItem(KEY) === 'true' });
  } catch {
    // The browser forbids storage, so a reload leaves Present mode.
    return;
  }
  ui.subscribe(({ isPresenting }, before) => {
    if (isPresenting !== before.isPresenting) sessionStorage.setItem(KEY, String(isPresenting));
  });
}
