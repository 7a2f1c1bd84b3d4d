// The logs of the nodes at the moment that is shown.

import { useMemo, useSyncExternalStore } from 'react';
import { SAFETY_SWITCHES } from '../../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { profilesIn } from '../../../analysis/model/reported.ts';
import type { ClusterFeed } from '../../store/cluster-store.ts';
import { usePanel, useView } from '../../store/panel-context.tsx';
import { subscribeThrottled } from '../../store/view-updates.ts';
import { type Logs, logsOf, loneWords } from './node-logs.ts';

/** Whether the nodes report their logs. */
export function useHasLogs(): boolean {
  return useView((view) => profilesIn(view).every(({ reports }) => reports.includes('log')));
}

export interface ShownLogs extends Logs {
  /** Describes the entries that only one node has. */
  unreplicated: string;
}

/** Up to this many writes per second, each change of a log is shown immediately. */
const IMMEDIATE_RATE_MAX = 4;

/** Returns the same object until a log has changed, so that a status alone does not cause a repaint. */
export function useLogs(): ShownLogs {
  const { cluster } = usePanel();
  const source = useMemo(() => logSource(cluster.store), [cluster]);
  return useSyncExternalStore(source.subscribe, source.current);
}

function shownLogs(view: Pick<ClusterView, 'nodes' | 'step' | 'faultResult'> | null): ShownLogs {
  const logs = logsOf(view ?? { nodes: [] });
  // The text predicts which entries will be replaced, which holds only with all safety rules on.
  const isUnsafe =
    view?.step?.edits !== undefined || SAFETY_SWITCHES.some((rule) => view?.step?.rules?.[rule] === false);
  // Third-party nodes may break those rules, and their conflicts are too many to list.
  const isSilent = view === null || isUnsafe || profilesIn(view).some(({ isPartial }) => isPartial);
  return { ...logs, unreplicated: isSilent ? '' : loneWords(view, logs).join(' · ') };
}

function logSource(store: ClusterFeed['store']) {
  let logs = shownLogs(store.getState().view);
  const subscribe = (onChange: () => void) => {
    const read = () => {
      const next = shownLogs(store.getState().view);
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
