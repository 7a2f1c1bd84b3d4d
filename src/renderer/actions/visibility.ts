// Reports to the backend whether this window is visible, so that the demo load runs only while it can be seen.
// Until it has drawn its first leader, the window counts as hidden, so that the load does not slow the launch.
import { leaderOf } from '../../analysis/model/leader.ts';
import type { Bridge } from '../../shared/contract.ts';
import type { ClusterFeed } from '../store/cluster-store.ts';

/** The load also starts on a cluster that cannot elect a leader. */
const LEADER_WAIT_MS_MAX = 5000;
/** The time for the window to draw a view that it has received. */
const DRAW_MS = 100;

/** Returns a function that stops the reports. */
export function reportVisibility(bridge: Bridge, cluster: ClusterFeed): () => void {
  const listening = new AbortController();
  const { signal } = listening;
  const windowId = Math.random().toString(36).slice(2);
  let hasSeenLeader = false;
  let hasLaunched = false;
  const report = (isVisible: boolean): void => {
    // An attached cluster has no demo load and rejects the call. After a lost connection, the report is repeated below.
    bridge.call('window:visible', { windowId, isVisible: isVisible && hasLaunched }).catch(() => undefined);
  };
  const endLaunch = (): void => {
    hasLaunched = true;
    report(!document.hidden);
  };
  let timer = setTimeout(endLaunch, LEADER_WAIT_MS_MAX);
  document.addEventListener('visibilitychange', () => report(!document.hidden), { signal });
  window.addEventListener('pagehide', () => report(false), { signal });
  const unsubscribe = cluster.store.subscribe(({ connection, view }, before) => {
    if (connection.state !== before.connection.state) report(!document.hidden);
    if (hasSeenLeader || view === null || leaderOf(view) === null) return;
    hasSeenLeader = true;
    clearTimeout(timer);
    timer = setTimeout(endLaunch, DRAW_MS);
  });
  return () => {
    clearTimeout(timer);
    listening.abort();
    unsubscribe();
  };
}
