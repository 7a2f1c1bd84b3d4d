// Loads the components that the first paint does not need. React.lazy is not used, because Suspense delays its content by 300 ms.
import { type ComponentProps, type ComponentType, type ReactNode, useEffect } from 'react';
import { create } from 'zustand';
import { leaderOf } from '../../../../engine/analysis/model/leader.ts';
import { useActions, useCluster } from '../../store/panel-context.tsx';
import type { PARTS } from './deferred-parts.ts';

type Parts = typeof PARTS;

/** How long loading waits for a cluster that is starting, whose nodes compete with the window for the CPU. */
const DELAY_MS_MAX = 700;

const useParts = create<Partial<Parts>>(() => ({}));

/** Also loads the reader of recordings, which must work after the connection to the backend is lost. */
export async function loadDeferred(): Promise<void> {
  const [{ PARTS }] = await Promise.all([import('./deferred-parts.ts'), import('../../store/recording.ts')]);
  useParts.setState(PARTS);
}

/** Starts loading when a leader or a recording is shown, or after DELAY_MS_MAX. */
export function useDeferredLoading(): void {
  const { notify } = useActions();
  const isShown = useCluster(
    ({ view, pastAt }) => pastAt !== null || (view !== null && leaderOf(view) !== null),
  );
  const isLoaded = useParts((parts) => parts.SideCharts !== undefined);
  useEffect(() => {
    if (isLoaded) return;
    const fail = () =>
      notify('Could not load the panels', 'Check that Quorumlab is running, and reload the page.');
    const timer = setTimeout(() => loadDeferred().catch(fail), isShown ? 0 : DELAY_MS_MAX);
    return () => clearTimeout(timer);
  }, [isLoaded, isShown, notify]);
}

/** Returns a component that renders nothing until `loadDeferred` has finished. */
export function deferred<Name extends keyof Parts>(
  name: Name,
): (props: ComponentProps<Parts[Name]>) => ReactNode {
  return function Deferred(props) {
    const Part = useParts((parts) => parts[name]) as ComponentType<object> | undefined;
    return Part === undefined ? null : <Part {...(props as object)} />;
  };
}
