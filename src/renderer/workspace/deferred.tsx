// Loads the components that the first paint does not need.
import { useEffect } from 'react';
import { leaderOf } from '../../analysis/model/leader.ts';
import { useParts } from '../components/deferred.tsx';
import { useActions, useCluster } from '../hooks/panel-context.tsx';

/** How long loading waits for a cluster that is starting, whose nodes compete with the window for the CPU. */
const DELAY_MS_MAX = 700;

/** Also loads the reader of recordings, which must work after the connection to the backend is lost. */
export async function loadDeferred(): Promise<void> {
  const [{ PARTS }] = await Promise.all([import('./deferred-parts.ts'), import('../store/recording.ts')]);
  useParts.setState(PARTS);
}

/** Starts loading when a leader, a recording or step mode is shown, or after DELAY_MS_MAX. */
export function useDeferredLoading(): void {
  const { notify } = useActions();
  const isShown = useCluster(
    ({ view, pastAt }) =>
      pastAt !== null || (view !== null && (view.step !== undefined || leaderOf(view) !== null)),
  );
  const isLoaded = useParts((parts) => parts.SideCharts !== undefined);
  useEffect(() => {
    if (isLoaded) return;
    const fail = (error: Error): void => notify('Could not load the panels', error.message);
    const timer = setTimeout(() => loadDeferred().catch(fail), isShown ? 0 : DELAY_MS_MAX);
    return () => clearTimeout(timer);
  }, [isLoaded, isShown, notify]);
}
