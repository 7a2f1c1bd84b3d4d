// Keeps the rule for replies in the goals of a lesson up to format 3.
import type { Lesson } from '../lessons/lesson.ts';

/** Returns whether an immediate reply counts for a goal only until the next move. */
export function countsOnlyLastReply({ format }: Pick<Lesson, 'format'>): boolean {
  return format <= 3;
}
