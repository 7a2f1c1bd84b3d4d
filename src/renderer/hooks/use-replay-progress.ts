// Polls the progress of a sandbox's replay.
import { useEffect, useState } from 'react';
import type { CallResult } from '../../shared/contract.ts';
import { useActions } from './panel-context.tsx';

const POLL_MS = 250;

type Progress = CallResult<'sandbox:progress'>;

/** `replays` counts the replays so far. Each one is polled until it ends. With `always`, polling never stops. */
export function useReplayProgress(replays: number | 'always'): Progress {
  const actions = useActions();
  const [progress, setProgress] = useState<Progress>(null);
  useEffect(() => {
    if (replays === 0) return;
    let isActive = true;
    const poll = async (): Promise<void> => {
      // The connection notice reports a backend that does not respond.
      const latest = await actions.replayProgress().catch(() => null);
      if (!isActive) return;
      setProgress(latest);
      if (latest !== null || replays === 'always') timer = setTimeout(poll, POLL_MS);
    };
    let timer = setTimeout(poll, POLL_MS);
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [actions, replays]);
  return progress;
}
