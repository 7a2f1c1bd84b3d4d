// Stops the charts while the cluster is idle, so that an idle window does not redraw.
import { useRef } from 'react';
import type { ClusterView, RateSample } from '../../../analysis/model/cluster-view.ts';
import { useCluster } from '../../hooks/panel-context.tsx';

/** The charts stop after this long without an operation, an event or a change of lag or fsync time. */
const QUIET_MS = 3000;

export interface ShownSamples {
  samples: readonly RateSample[];
  /** Whether the charts have stopped, so that their right edge is earlier than now. */
  isResting: boolean;
}

/** Returns `shown` if the cluster has been idle since, and the newer samples otherwise. */
export function restingSamples(
  shown: ShownSamples,
  { samples, feed }: Pick<ClusterView, 'samples' | 'feed'>,
): ShownSamples {
  if (samples === shown.samples) return shown;
  const [now, shownAt] = [samples.at(-1)?.at ?? 0, shown.samples.at(-1)?.at ?? 0];
  const busy = samples.findLast((sample, index) => isBusy(sample, samples[index - 1]));
  const busyAt = Math.max(busy?.at ?? 0, feed.at(-1)?.at ?? 0);
  const isResting = samples.length > 0 && now - busyAt >= QUIET_MS;
  const isUnchanged = isResting && shown.isResting && busyAt <= shownAt && shownAt <= now;
  return isUnchanged ? shown : { samples, isResting };
}

function isBusy(sample: RateSample, previous: RateSample | undefined): boolean {
  if (sample.writesPerSecond > 0 || sample.readsPerSecond > 0) return true;
  return previous !== undefined && nodeValues(sample) !== nodeValues(previous);
}

function nodeValues({ lag = [], sync = [] }: RateSample): string {
  return [...lag.map(({ entries }) => entries), ...sync.map(({ p99Ms }) => p99Ms)].join();
}

export function useRestingSamples(): ShownSamples {
  const shown = useRef<ShownSamples>({ samples: [], isResting: false });
  const checked = useRef<readonly RateSample[] | null>(null);
  return useCluster(({ view, pastAt }) => {
    if (view === null || view.samples === checked.current) return shown.current;
    checked.current = view.samples;
    shown.current =
      pastAt === null ? restingSamples(shown.current, view) : { samples: view.samples, isResting: false };
    return shown.current;
  });
}
