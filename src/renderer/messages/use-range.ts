// What the diagram shows, and the ways to look elsewhere.
import { useMemo, useState } from 'react';
import { useCluster, usePanel, useTape } from '../store/panel-context.tsx';
import { automaticRange, movedRange, type ShownRange, zoomedRange } from './shown-range.ts';

export type RangeView = ReturnType<typeof useRange>;

export function useRange() {
  const { tape } = usePanel();
  const outline = useTape((state) => state.outline);
  const at = useCluster(({ pastAt }) => pastAt);
  const [choice, setChoice] = useState<{ range: ShownRange; at: number | null; replays: number } | null>(
    null,
  );
  const replays = useTape((state) => state.replays);
  const shows = useTape(({ recording }) => recording?.verdict?.shows);
  const isTimed = useTape(({ recording }) => recording?.verdict?.isTimed !== false);
  const automatic = useMemo(() => automaticRange(outline, at, shows), [outline, at, shows]);
  // When the cursor moves out of the chosen range, or a slow replay begins, the diagram follows the cursor again.
  const holds = (range: ShownRange) => at === null || (range.from <= at && at <= range.to);
  const chosen =
    choice?.replays === replays && (choice.at === at || holds(choice.range)) ? choice.range : null;
  const shown = chosen ?? automatic;
  const choose = (range: ShownRange) => setChoice({ range, at, replays });
  return {
    ...{ shown, isChosen: chosen !== null },
    reset: () => setChoice(null),
    zoom: (factor: number, share = 0.5) => choose(zoomedRange(shown, factor, { share, isTimed })),
    /** By a share of its width, from where it was when a drag began. */
    move: (share: number, start = shown) => choose(movedRange(start, share, tape.edges())),
  };
}
