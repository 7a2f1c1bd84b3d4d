// The calls between third-party nodes around the moment that is shown.
import { useEffect, useMemo, useState } from 'react';
import { type Call, updateCall } from '../../../analysis/model/call.ts';
import type { TimedItem } from '../../../analysis/model/recording-line.ts';
import { usePanel, useTape } from '../../hooks/panel-context.tsx';

/** The calls of at least this time before and after a past moment are read. Most tests are shorter. */
const RECORDING_AROUND_MS = 120_000;
const HISTORY_AROUND_MS = 10_000;
const LIVE_BACK_MS = 5000;
const LIVE_INTERVAL_MS = 500;
const LIVE_CALLS_MAX = 2000;

/** Returns the calls in the order in which they were sent, or null before they have been read. */
export function useCalls(): readonly Call[] | null {
  const { tape, cluster } = usePanel();
  const recording = useTape((state) => state.recording);
  const aroundMs = recording === null ? HISTORY_AROUND_MS : RECORDING_AROUND_MS;
  const page = useTape(({ at }) => (at === null ? null : Math.floor(at / aroundMs)));
  const [read, setRead] = useState<{ recording: unknown; calls: readonly Call[] } | null>(null);
  useEffect(() => {
    const calls = new Map<string, Call>();
    let isWanted = true;
    /** Live items that have not been applied yet. */
    const pending: TimedItem[] = [];
    let timer: ReturnType<typeof setInterval> | undefined;
    const show = (items: readonly TimedItem[]): void => {
      if (!isWanted) return;
      for (const { item } of items) if (item.type === 'call') updateCall(calls, item.call);
      if (page === null) for (const key of [...calls.keys()].slice(0, -LIVE_CALLS_MAX)) calls.delete(key);
      setRead({ recording, calls: [...calls.values()] });
    };
    const unsubscribe = page === null ? cluster.onLiveItems((items) => pending.push(...items)) : undefined;
    const now = tape.edges().to;
    const [from, to] =
      page === null ? [now - LIVE_BACK_MS, now] : [(page - 1) * aroundMs, (page + 2) * aroundMs];
    void tape
      .itemsBetween(from, Math.min(to, now))
      // The timeline reports a recording that cannot be read.
      .catch(() => [])
      .then((items) => {
        show(items);
        if (isWanted && page === null)
          timer = setInterval(() => pending.length > 0 && show(pending.splice(0)), LIVE_INTERVAL_MS);
      });
    return () => {
      isWanted = false;
      clearInterval(timer);
      unsubscribe?.();
    };
  }, [tape, cluster, recording, page, aroundMs]);
  return useMemo(() => (read?.recording === recording ? read.calls : null), [read, recording]);
}
