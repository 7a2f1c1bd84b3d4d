// Limits how often the stage renders.
import { useEffect, useState } from 'react';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { subscribeThrottled } from '../store/view-updates.ts';
import { usePanel } from './panel-context.tsx';

/** Returns the view. Changes of state arrive immediately, and changes of metrics twice a second. */
export function useStageView(): ClusterView {
  const { store } = usePanel().cluster;
  const [shown, setShown] = useState(store.getState().view);
  useEffect(() => {
    const show = (): void => setShown(store.getState().view);
    show();
    return subscribeThrottled(store, show);
  }, [store]);
  if (shown === null) throw new Error('useStageView was called before the first view arrived.');
  return shown;
}
