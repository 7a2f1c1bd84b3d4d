// Converts the commands of a lesson up to format 2 so that they keep their comparisons, and back.
import type { Lesson } from '../lessons/lesson.ts';
import { withoutTextModifier, withTextModifier } from './console-v2.ts';

export function upgradeComparisons(lesson: Lesson): Lesson {
  return convertCommands(lesson, withTextModifier);
}

/** Converts a move of the lesson's reader, because a goal can depend on the comparisons of the lesson's format. */
export function upgradeMove({ format }: Lesson, line: string): string {
  return format > 2 ? line : withTextModifier(line);
}

/** Returns the lesson without the modifiers that `upgradeComparisons` added. The checksums of work depend on these lines. */
export function withoutTextModifiers(lesson: Lesson): Lesson {
  return convertCommands(lesson, withoutTextModifier);
}

function convertCommands(lesson: Lesson, convert: (line: string) => string): Lesson {
  if (lesson.format > 2) return lesson;
  const steps = lesson.steps.map(({ challenge, ...step }) => ({
    ...step,
    do: step.do.map(convert),
    ...(challenge && { challenge: { ...challenge, solution: challenge.solution.map(convert) } }),
  }));
  return { ...lesson, steps };
}
