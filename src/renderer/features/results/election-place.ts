// Decides whether the election is drawn in the result strip or in the right column.
import { type RefObject, useLayoutEffect, useState } from 'react';
import { create } from 'zustand';
import { useMode } from '../../store/panel-context.tsx';
import type { RecordedElection } from './election-steps.ts';

interface ElectionPlace {
  /** The strip's election, if the stage has no room for it. */
  aside: RecordedElection | null;
  /** The election whose replay the user started. */
  replayed: RecordedElection | null;
  /** `electedAt` of the election that the user closed in the right column. */
  closedAt: number | null;
  /** `electedAt` of the last election that was animated. */
  revealedAt: number | null;
}

export const useElectionPlace = create<ElectionPlace>(() => ({
  aside: null,
  replayed: null,
  closedAt: null,
  revealedAt: null,
}));

/** Returns the election for the right column, or null. */
export function useColumnElection(): RecordedElection | null {
  const { cluster, time } = useMode();
  const isPast = time === 'past';
  useLayoutEffect(() => {
    if (!isPast) useElectionPlace.setState({ replayed: null });
  }, [isPast]);
  return useElectionPlace(({ aside, replayed, closedAt }) => {
    const election = isPast ? replayed : aside;
    return cluster === 'own' && election?.electedAt !== closedAt ? election : null;
  });
}

const STRIP_PX = 110;
/** The height at which the cards keep their buttons during a partition, including the stage's footer. */
const CARDS_PX = 280;
/** The height that full-size cards need. The drawing shrinks if that makes them fit. */
const FULL_CARDS_PX = 366;
const STAGE_WIDTH_MIN = 620;

/** Returns the drawing's height on the stage that contains `ref`: 0 if the cards need the room, and null until measured. */
export function useDrawingHeight(ref: RefObject<HTMLElement | null>, nodeCount: number): number | null {
  const [height, setHeight] = useState<number | null>(null);
  useLayoutEffect(() => {
    const stage = ref.current?.closest('.topology');
    if (!stage || typeof ResizeObserver === 'undefined') return;
    const [least, most] = [60 + 17 * nodeCount, 105 + 17 * nodeCount];
    const measure = (): void => {
      const room = stage.clientHeight - STRIP_PX;
      const fits = room - CARDS_PX >= least && stage.clientWidth >= STAGE_WIDTH_MIN;
      const cards = room - FULL_CARDS_PX >= least ? FULL_CARDS_PX : CARDS_PX;
      setHeight(fits ? Math.min(room - cards, most) : 0);
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(stage);
    return () => observer.disconnect();
  }, [ref, nodeCount]);
  return height;
}
