// The logs of the nodes at the moment that is shown.

import { useMemo, useSyncExternalStore } from 'react';
import { currentIncident } from '../../analysis/incident/result.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { profilesIn } from '../../analysis/model/reported.ts';
import { compareLogs, type LogComparison } from '../../drawings/logs/log-differences.ts';
import { logsOf } from '../../drawings/logs/node-logs.ts';
import type { ClusterFeed } from '../store/cluster-store.ts';
import { subscribeThrottled } from '../store/view-updates.ts';
import { useInterface, usePanel, useView } from './panel-context.tsx';

/** Whether the nodes report their logs. */
export function useHasLogs(): boolean {
  return useView((view) => profilesIn(view).every(({ reports }) => reports.includes('log')));
}

/** Up to this many writes per second, each change of a log is shown immediately. */
const IMMEDIATE_RATE_MAX = 4;

/** Returns the same object until a log has changed, so that a status alone does not cause a repaint. */
export function useLogs(): LogComparison {
  const { cluster } = usePanel();
  const dismissedKey = useInterface((state) => state.dismissedResult);
  const source = useMemo(() => logSource(cluster.store, dismissedKey), [cluster, dismissedKey]);
  return useSyncExternalStore(source.subscribe, source.current);
}

function shownLogs(view: ClusterView | null, dismissedKey: string): LogComparison {
  if (view === null) return { ...logsOf({ nodes: [] }), differences: [] };
  return compareLogs(view, dismissedKey !== '' && currentIncident(view)?.key === dismissedKey);
}

function logSource(store: ClusterFeed['store'], dismissedKey: string) {
  let logs = shownLogs(store.getState().view, dismissedKey);
  const subscribe = (onChange: () => void) => {
    const read = () => {
      const next = shownLogs(store.getState().view, dismissedKey);
      if (JSON.stringify(next) === JSON.stringify(logs)) return;
      logs = next;
      onChange();
    };
    read();
    return subscribeThrottled(
      store,
      read,
      ({ samples }) => (samples.at(-1)?.writesPerSecond ?? 0) <= IMMEDIATE_RATE_MAX,
    );
  };
  return { subscribe, current: () => logs };
}
