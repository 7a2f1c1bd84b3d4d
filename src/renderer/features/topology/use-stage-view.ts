// Limits how often the stage renders.
import { useEffect, useState } from 'react';
import type { ClusterView } from '../../../../engine/analysis/model/cluster-view.ts';
import { clientRouteOf } from '../../model/cluster/clients-place.ts';
import { usePanel } from '../../store/panel-context.tsx';

const METRICS_INTERVAL_MS = 500;

/** Returns the view. Changes of state arrive immediately, and changes of metrics at most twice a second. */
export function useStageView(): ClusterView {
  const { store } = usePanel().cluster;
  const [shown, setShown] = useState(store.getState().view);
  useEffect(() => {
    let state: readonly unknown[] = [];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const show = (): void => {
      clearTimeout(timer);
      timer = undefined;
      const { view } = store.getState();
      if (view === null) return;
      state = stateOf(view);
      setShown(view);
    };
    show();
    const unsubscribe = store.subscribe(({ view, pastAt }, before) => {
      if (view === null || view === before.view) return;
      const isReplay = pastAt !== null || before.pastAt !== null;
      if (isReplay || stateOf(view).some((part, position) => part !== state[position])) show();
      // Aligned to the clock, so that the stage paints in the same frame as other periodic updates.
      else timer ??= setTimeout(show, METRICS_INTERVAL_MS - (Date.now() % METRICS_INTERVAL_MS));
    });
    return () => {
      unsubscribe();
      clearTimeout(timer);
    };
  }, [store]);
  if (shown === null) throw new Error('useStageView was called before the first view arrived.');
  return shown;
}

function stateOf(view: ClusterView): unknown[] {
  const { nodes, feed, failovers, changes, experiment, dataLoss, step } = view;
  const served = clientRouteOf(view)?.nodeId;
  const ofNodes = nodes.flatMap(({ process, status, disk, links }) => [
    process,
    [...disk, ...links].map(({ id }) => id).join(),
    status?.alarms.join(),
    status?.raft.role,
    status?.raft.currentTerm,
    status?.raft.leaderId,
    status?.raft.votes.length,
    status?.raft.configurationIndex,
    // In step mode, the metrics change only in response to the user.
    step && `${status?.raft.votedFor} ${status?.raft.commitIndex} ${status?.raft.lastIndex}`,
  ]);
  return [
    nodes.length,
    feed.at(-1),
    failovers,
    changes,
    experiment?.stage,
    dataLoss,
    step,
    served,
    ...ofNodes,
  ];
}
