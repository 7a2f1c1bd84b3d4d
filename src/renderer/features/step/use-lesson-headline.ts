// A lesson's step can make many moves. This hook keeps their most important outcome, which the last move would hide.
import { useRef } from 'react';
import { type Headline, isMilestone, moreImportant } from '../../model/text/headline.ts';
import { useIsMotionPlaying } from '../../store/motion-store.ts';

interface Motion {
  /** The number of moves before the motion began, and in its latest frame. */
  fromCount: number;
  toCount: number;
  best: Headline | null;
  isPlaying: boolean;
}

/**
 * Returns `current` while messages move. Afterwards, in a lesson, returns the most important milestone that the motion
 * showed, until the number of moves changes.
 */
export function useLessonHeadline(
  current: Headline | null,
  count: number,
  isInLesson: boolean,
): Headline | null {
  const isPlaying = useIsMotionPlaying();
  const ref = useRef<Motion>({ fromCount: count, toCount: count, best: null, isPlaying: false });
  const last = ref.current;
  const motion = last.isPlaying ? last : { fromCount: last.toCount, best: null };
  if (isPlaying || last.isPlaying) {
    const isNew = current !== null && count > motion.fromCount && isMilestone(current);
    const best = isNew ? moreImportant(motion.best, current) : motion.best;
    ref.current = { fromCount: motion.fromCount, toCount: count, best, isPlaying };
  } else if (count !== last.toCount)
    ref.current = { fromCount: count, toCount: count, best: null, isPlaying };
  const keepsCurrent =
    isPlaying || !isInLesson || current?.kind === 'violation' || current?.kind === 'splitVote';
  return keepsCurrent ? current : (ref.current.best ?? current);
}
