// Keeps the rules for replies in the goals of a lesson up to format 3.
import type { Lesson } from '../lessons/lesson.ts';

/** Returns whether an immediate reply counts for a goal only until the next move. */
export function countsOnlyLastReply({ format }: Pick<Lesson, 'format'>): boolean {
  return format <= 3;
}

/** Returns whether a rejected request that changes nothing is no move, and so counts for no goal. */
export function omitsRejections({ format }: Pick<Lesson, 'format'>): boolean {
  return format <= 3;
}
