// Finds expectations that hold without testing what the author of a lesson probably intended.
import { splitWords } from '../console/line.ts';
import { parseExpectation } from './expectation.ts';
import { STORES_PATTERN, unquote } from './expected-values.ts';
import type { Lesson } from './lesson.ts';
import { sampleText } from './texts.ts';

/** Returns warnings that start with the line of the step. */
export function vacuousChecks({ steps, sandbox }: Lesson): string[] {
  const commands = steps
    .flatMap((step) => [...step.do, ...(step.challenge?.solution ?? [])])
    .flatMap((line) => splitWords(sampleText(line)).map(({ text }) => text))
    .join(' ');
  const problemOf = (text: string, isWholeGoal: boolean): string | null => {
    const parsed = parseExpectation(sampleText(text));
    if ('error' in parsed) return null;
    const absentKey = STORES_PATTERN.exec(parsed.condition)?.[4];
    if (absentKey !== undefined && !commands.includes(unquote(absentKey)))
      return 'names a key that no command of the lesson uses. Check its spelling and use only straight quotes';
    if (sandbox && !parsed.isAboutReply && /\sfor\s+[\d.]+\s*[a-z]+$/i.test(text))
      return 'is checked only once, because time is stopped in a sandbox. Remove the duration';
    if (isWholeGoal && parsed.condition === 'no violation')
      return 'does not depend on reaching the goal. Add an expectation that the solution makes true';
    return null;
  };
  return steps.flatMap(({ line, expect, challenge }) =>
    expect.flatMap((text) => {
      const problem = problemOf(text, challenge !== undefined && expect.length === 1);
      return problem === null ? [] : `line ${line}: "${text}" ${problem}`;
    }),
  );
}
