// What the diagram shows, and the ways to look elsewhere.
import { useMemo, useState } from 'react';
import { wonElections } from '../../../analysis/timeline/outline.ts';
import { useCluster, usePanel, useTape } from '../../hooks/panel-context.tsx';
import { useSelectedFinding } from '../../hooks/use-findings.ts';
import { automaticRange, evidenceRange, movedRange, type ShownRange, zoomedRange } from './shown-range.ts';

export type RangeView = ReturnType<typeof useRange>;

/** A range that the user chose, and how things stood then. */
interface Choice {
  range: ShownRange;
  at: number | null;
  replays: number;
  /** When the last election was won. */
  electedAt: number | undefined;
}

export function useRange() {
  const { tape } = usePanel();
  const outline = useTape((state) => state.outline);
  const at = useCluster(({ pastAt }) => pastAt);
  const [choice, setChoice] = useState<Choice | null>(null);
  const replays = useTape((state) => state.replays);
  const operations = useTape(({ recording }) => recording?.verdict?.shows);
  const finding = useSelectedFinding();
  const shows = useMemo(() => evidenceRange(finding, at) ?? operations, [finding, at, operations]);
  const isTimed = useTape(({ recording }) => recording?.verdict?.isTimed !== false);
  const automatic = useMemo(() => automaticRange(outline, at, shows), [outline, at, shows]);
  const electedAt = useMemo(() => wonElections(outline?.spans ?? []).at(-1)?.at, [outline]);
  // The diagram follows again when the cursor leaves the range or the past, a slow replay begins, or, live, another is elected.
  const holds = (made: Choice) =>
    at === null
      ? made.at === null && made.electedAt === electedAt
      : made.at === at || (made.range.from <= at && at <= made.range.to);
  const chosen = choice?.replays === replays && holds(choice) ? choice.range : null;
  const shown = chosen ?? automatic;
  const choose = (range: ShownRange) => setChoice({ range, at, replays, electedAt });
  return {
    ...{ shown, isChosen: chosen !== null },
    reset: () => setChoice(null),
    zoom: (factor: number, share = 0.5) => choose(zoomedRange(shown, factor, { share, isTimed })),
    /** By a share of its width, from where it was when a drag began. */
    move: (share: number, start = shown) => choose(movedRange(start, share, tape.edges())),
  };
}
