// The requests of the recording that is shown, or else of the live cluster.
import { useEffect, useState } from 'react';
import type { RequestList } from '../../../analysis/model/client-request.ts';
import { useActions, useTape } from '../../hooks/panel-context.tsx';

const READ_INTERVAL_MS = 400;

/** Returns null until the first read of a live list has ended. */
export function useRequests(): RequestList | null {
  const { mirrorRequests } = useActions();
  const recorded = useTape(({ recording }) => recording?.requests);
  const [live, setLive] = useState<RequestList | null>(null);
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
      timer = setTimeout(() => void read(), READ_INTERVAL_MS);
    };
    void read();
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [mirrorRequests, recorded]);
  return recorded ?? live;
}
