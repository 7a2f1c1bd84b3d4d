// The right edge of the timeline. It advances only while something happens, so that an idle window is not repainted.
import { useEffect, useLayoutEffect, useState } from 'react';
import { useTape, useView } from '../../hooks/panel-context.tsx';
import type { TimeRange } from '../../model/playback/time-range.ts';
import type { TapeCursor } from '../../store/tape-cursor.ts';

const TICK_MS = 1000;
/** The edge keeps advancing for this long after a role change, so that the new role becomes visible. */
const SETTLE_MS = 4000;

export function useEnd(tape: TapeCursor, { to }: TimeRange): { end: number; refresh: () => void } {
  const [end, setEnd] = useState(() => tape.edges().to);
  const outline = useTape((state) => state.outline);
  const hasWrites = useView(({ samples }) => (samples.at(-1)?.writesPerSecond ?? 0) > 0);
  const hasOutage = (outline?.outages ?? outline?.gaps)?.at(-1)?.to === null;
  const isSettling = (outline?.spans.at(-1)?.at ?? 0) > end - SETTLE_MS;
  const advances = to === null && (hasWrites || hasOutage || isSettling);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new outline or range is shown immediately.
  useLayoutEffect(() => setEnd(tape.edges().to), [tape, outline, to]);
  useEffect(() => {
    if (!advances) return;
    const timer = setInterval(() => setEnd(tape.edges().to), TICK_MS);
    return () => clearInterval(timer);
  }, [tape, advances]);
  return { end, refresh: () => setEnd(tape.edges().to) };
}
