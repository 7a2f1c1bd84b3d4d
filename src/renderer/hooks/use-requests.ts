// The requests of the recording that is shown, or else of the live cluster.
import { useEffect, useState } from 'react';
import type { RequestList } from '../../analysis/model/client-request.ts';
import { useActions, useTape, useView } from './panel-context.tsx';

/** A long list takes longer to merge, so it is read less often. */
const READ_INTERVALS_MS = { short: 150, long: 400 };
const SHORT_LIST_MAX = 5000;

/** Returns whether a named client of the console or another program has sent a request. */
export function useHasRequests(): boolean {
  const hasNamed = useView(({ namedRequests }) => namedRequests !== undefined);
  return useTape(({ recording, hasLiveRequests }) =>
    recording === null ? hasLiveRequests || hasNamed : recording.requests !== undefined,
  );
}

/** Returns null until the first read of a live list has ended. */
export function useRequests(): RequestList | null {
  const { mirrorRequests } = useActions();
  const recorded = useTape(({ recording }) => recording?.requests);
  const [live, setLive] = useState<RequestList | null>(null);
  const clusterId = useView((view) => view.clusterId);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a temporary cluster has a list of its own.
  useEffect(() => {
    if (recorded !== undefined) return;
    const mirror = mirrorRequests();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isWanted = true;
    const read = async (): Promise<void> => {
      // The window reports a lost backend by itself.
      const list = await mirror.read().catch(() => null);
      if (!isWanted) return;
      if (list !== null) setLive(list);
      const isShort = (list?.requests.length ?? 0) <= SHORT_LIST_MAX;
      timer = setTimeout(() => void read(), READ_INTERVALS_MS[isShort ? 'short' : 'long']);
    };
    void read();
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [mirrorRequests, recorded, clusterId]);
  return recorded ?? live;
}
