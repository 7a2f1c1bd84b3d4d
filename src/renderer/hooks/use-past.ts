// Which moment of the past is shown, in words. Null while the window is live.
import { clockTime, duration } from '../model/text/format.ts';
import { useCluster, usePanel, useTape } from './panel-context.tsx';
import { useWallTime } from './use-now.ts';

export interface PastWords {
  /** `14:03:27.512` */
  clock: string;
  /** `12.4 s ago`, or the title of the recording that is shown. */
  when: string;
}

export function usePast(): PastWords | null {
  const { cluster } = usePanel();
  const at = useCluster((state) => state.pastAt);
  const title = useTape(({ recording }) => recording?.title ?? null);
  useWallTime(1000, at !== null && title === null);
  if (at === null) return null;
  // While the past plays, the moment changes more often than once a second, and its age with it.
  return { clock: clockTime(at), when: title ?? agoWords(cluster.hostTime() - at) };
}

function agoWords(agoMs: number): string {
  return agoMs < 60_000 ? `${(Math.max(0, agoMs) / 1000).toFixed(1)} s ago` : `${duration(agoMs)} ago`;
}
