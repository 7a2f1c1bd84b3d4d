// Decides what the closing mark of a surveyed log proves.
import { markAfter } from './closing-mark.ts';
import type { LogReplay } from './log-replay.ts';
import type { BatchHead } from './segment-format.ts';
import type { Survey } from './survey.ts';

/** Returns the closing mark if it proves that `batch` was durable. */
export function findMarkAfter(survey: Survey, replay: LogReplay, batch: number): BatchHead | null {
  const mark = laterMark(survey, batch);
  return mark === null || isOutdated(mark, replay) ? null : mark;
}

/** Returns the closing mark if its numbers place it after `batch`. */
export function laterMark({ closingMark, logId, chain }: Survey, batch: number): BatchHead | null {
  const mark = markAfter(closingMark, logId, batch);
  return mark !== null && mark.segmentSequence >= (chain.at(-1)?.sequence ?? 0) ? mark : null;
}

/** A later batch cannot have an earlier term, and no leader truncates the entries of its own term. */
export function isOutdated(mark: BatchHead, { hardState, lastIndex, lastTerm }: LogReplay): boolean {
  const { currentTerm } = mark.hardState;
  const hasLaterEntry =
    lastTerm === currentTerm && lastIndex > Math.max(mark.lastIndexBefore, mark.refetchIndex);
  return hasLaterEntry || hardState.currentTerm > currentTerm;
}
