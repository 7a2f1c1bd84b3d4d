// While nothing happens, the charts only move to the left, and drawing them anew is most of what an idle window does. So the
// longer nothing has happened, the longer they stand still.
import { useRef } from 'react';
import type { ClusterView, RateSample } from '../../../../engine/analysis/model/cluster-view.ts';
import { useCluster } from '../../store/panel-context.tsx';

/** After so long without anything. */
const QUIET_MS = 5000;
/** Of the time since anything happened. */
const STILL_SHARE = 0.75;
const STILL_MS_MAX = 60_000;

export interface ShownSamples {
  samples: readonly RateSample[];
  /** They end earlier than now. */
  isResting: boolean;
}

/** `shown` again, as long as the newer samples of `view` can wait. */
export function restingSamples(
  shown: ShownSamples,
  { samples, feed }: Pick<ClusterView, 'samples' | 'feed'>,
): ShownSamples {
  if (samples === shown.samples) return shown;
  const [now, shownAt] = [samples.at(-1)?.at ?? 0, shown.samples.at(-1)?.at ?? 0];
  const busyAt = Math.max(samples.findLast(isBusy)?.at ?? samples[0]?.at ?? now, feed.at(-1)?.at ?? 0);
  const isResting = now - busyAt >= QUIET_MS;
  const canWait = shownAt <= now && now - shownAt < Math.min((now - busyAt) * STILL_SHARE, STILL_MS_MAX);
  return isResting && shown.isResting && canWait ? shown : { samples, isResting };
}

function isBusy({ writesPerSecond, readsPerSecond, lag = [] }: RateSample): boolean {
  return writesPerSecond > 0 || readsPerSecond > 0 || lag.some(({ entries }) => entries > 0);
}

export function useRestingSamples(): ShownSamples {
  const shown = useRef<ShownSamples>({ samples: [], isResting: false });
  return useCluster(({ view, pastAt }) => {
    if (view === null || view.samples === shown.current.samples) return shown.current;
    shown.current =
      pastAt === null ? restingSamples(shown.current, view) : { samples: view.samples, isResting: false };
    return shown.current;
  });
}
