// Writes the version of a lesson that a teacher hands out.
import { stringify } from 'yaml';
import { asWritten } from '../legacy/lesson-v1.ts';
import type { Lesson, Step } from './lesson.ts';
import { LessonError } from './lesson-yaml.ts';
import { isReset } from './script.ts';

/**
 * Returns a lesson file without solutions, answers and explanations. It is written from the parsed lesson, so that no
 * comment or anchor remains. Throws a LessonError if a check depends on a solution.
 */
export function removeSolutions(lesson: Lesson, warn: (message: string) => void): string {
  checkResets(lesson, warn);
  // Trying every combination of answers against an earlier checksum would reveal the right one.
  const { earlierChecksums: _, timeouts, steps, ...settings } = asWritten(lesson);
  const file = withoutEmpty({
    ...settings,
    solutions: false,
    timeouts: Object.fromEntries(Object.entries(timeouts).map(([id, ms]) => [`n${id}`, ms])),
    steps: steps.map(stepFields),
  });
  return stringify(file, { aliasDuplicateObjects: false, lineWidth: 0 });
}

function stepFields({ line: _, question, challenge, history, ...step }: Step): object {
  const rest = { ...step, history: withoutEmpty(history ?? {}) };
  return withoutEmpty({ ...rest, ...question, ...challenge, answer: null, because: null, solution: null });
}

function withoutEmpty(fields: object): object {
  const isEmpty = (value: unknown): boolean =>
    typeof value === 'object' && Object.keys(value ?? {}).length === 0;
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value)));
}

/** The grader continues from the end of a solution and the page cannot, so their states agree only after a reset. */
function checkResets({ steps }: Lesson, warn: (message: string) => void): void {
  let goalLine: number | null = null;
  for (const { line, do: commands, expect, challenge } of steps) {
    if (goalLine !== null) {
      const problem = `this step continues from the solution of the goal in line ${goalLine}, which the page omits. Run "sandbox reset" or "logs" first`;
      const resetAt = commands.findIndex(isReset);
      if (resetAt < 0 && expect.length > 0) throw new LessonError(line, 1, problem);
      if (resetAt !== 0 && commands.length > 0) warn(`line ${line}: ${problem}`);
      if (resetAt >= 0) goalLine = null;
    }
    if (challenge !== undefined) goalLine = line;
  }
}
