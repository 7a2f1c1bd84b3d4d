// Converts the answers and goals of work in versions 1 and 2, which recorded the order of actions but not their times.
import * as z from 'zod';
import type { TaskWork } from '../lessons/work-format.ts';
import { checkMoveCount, choiceSchema, savedMoves } from '../link-format.ts';

export const oldAnswer = z.object({
  choice: choiceSchema.nullable(),
  wasSkipped: z.boolean(),
  /** The Unix time in milliseconds of a choice on a page without solutions. */
  chosenAt: z.number().optional(),
});
export const oldGoal = z.object({
  moves: savedMoves,
  isSolved: z.boolean(),
  hints: z.int().min(0),
  solution: z.enum(['unseen', 'shown', 'shownAfter', 'skipped']),
});

/** These times keep the order, and precede every real time. */
const BEFORE = 0;
const UNDATED = 1;
const AFTER = 2;

export function upgradeAnswer(
  { choice, wasSkipped, chosenAt }: z.infer<typeof oldAnswer>,
  texts: string[],
): Omit<TaskWork, 'text'> {
  const at = chosenAt ?? UNDATED;
  return {
    answer: choice === null ? undefined : { choice, texts, at, isFinal: chosenAt === undefined },
    skippedAt: wasSkipped ? BEFORE : undefined,
  };
}

/** Throws if the goal has too many moves. */
export function upgradeGoal({
  moves,
  isSolved,
  hints,
  solution,
}: z.infer<typeof oldGoal>): Omit<TaskWork, 'text'> {
  checkMoveCount(moves.length);
  return {
    attempts: moves.length === 0 ? undefined : [{ moves, isSolved, at: UNDATED }],
    hints,
    shownAt: { unseen: undefined, skipped: undefined, shown: BEFORE, shownAfter: AFTER }[solution],
    skippedAt: solution === 'skipped' ? BEFORE : undefined,
  };
}
