// The logs of the nodes at the moment that is shown.

import { useRef } from 'react';
import { profilesIn } from '../../../../engine/analysis/model/reported.ts';
import { useView } from '../../store/panel-context.tsx';
import { type Logs, logsOf } from './node-logs.ts';

/** Whether the nodes report their logs. */
export function useHasLogs(): boolean {
  return useView((view) => profilesIn(view).every(({ reports }) => reports.includes('log')));
}

/** Returns the same object until a log has changed, so that not every status causes a redraw. */
export function useLogs(): Logs {
  const previous = useRef<{ logs: Logs; text: string }>(null);
  return useView((view) => {
    const logs = logsOf(view);
    const text = JSON.stringify(logs);
    if (previous.current?.text !== text) previous.current = { logs, text };
    return previous.current.logs;
  });
}
