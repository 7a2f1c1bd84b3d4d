// Runs the search of the What if panel, and polls its progress.
import { useCallback, useEffect, useRef, useState } from 'react';
import type { WhatIfProgress, WhatIfReport } from '../../../shared/what-if/report.ts';
import { useActions } from '../../hooks/panel-context.tsx';
import { type RuleSettings, settingsKey } from '../../model/rule-draft.ts';

const POLL_MS = 250;

type SearchStatus =
  | { kind: 'idle' }
  | { kind: 'running'; progress: WhatIfProgress | null }
  | { kind: 'failed'; message: string };

interface Search {
  status: SearchStatus;
  /** Resolves to null if the search fails or is canceled. */
  start: (seed: number) => Promise<WhatIfReport | null>;
  cancel: () => void;
}

/** A change of `settings` cancels the search, and so does unmounting. */
export function useSearch(settings: RuleSettings): Search {
  const actions = useActions();
  const [status, setStatus] = useState<SearchStatus>({ kind: 'idle' });
  /** The polling timer, which also identifies the running search. */
  const running = useRef<number | undefined>(undefined);
  const finish = useCallback((next: SearchStatus): void => {
    clearInterval(running.current);
    running.current = undefined;
    setStatus(next);
  }, []);
  const cancel = useCallback((): void => {
    // The connection notice reports a backend that does not respond.
    if (running.current !== undefined) actions.cancelSearch().catch(() => null);
    finish({ kind: 'idle' });
  }, [actions, finish]);
  const key = settingsKey(settings);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the cleanup must run when `key` changes.
  useEffect(() => cancel, [cancel, key]);
  const start: Search['start'] = async (seed) => {
    clearInterval(running.current);
    const timer = window.setInterval(async () => {
      const progress = await actions.searchProgress().catch(() => null);
      if (running.current === timer && progress !== null) setStatus({ kind: 'running', progress });
    }, POLL_MS);
    running.current = timer;
    setStatus({ kind: 'running', progress: null });
    try {
      const report = await actions.searchSchedule({ ...settings, seed });
      if (running.current !== timer) return null;
      finish({ kind: 'idle' });
      return report;
    } catch (error) {
      if (running.current === timer) finish({ kind: 'failed', message: (error as Error).message });
      return null;
    }
  };
  return { status, start, cancel };
}
