// Builds lessons and the work on them.
import { describeLesson, revisionWith } from '../../../../src/shared/lessons/describe-lesson.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';

export const ask = (text, options, answer = 1) => ({ ask: text, options, answer, because: 'See the paper.' });
export const lessonOf = (steps) =>
  parseLesson(JSON.stringify({ title: 'Quiz', format: 2, sandbox: 'paper', steps }));

/** Returns stored work with these choices, and this work on goals, by step. */
export function workOn(lesson, choices, goals = {}, at = 1000) {
  const revision = revisionWith(lesson, (step, kind) => {
    if (kind === 'goal') return goals[step];
    const choice = choices[step];
    const texts = [choice ?? []]
      .flat()
      .map((position) => lesson.steps[step - 1].question.options[position - 1]);
    return choice && { answer: { choice, texts, at, isFinal: true } };
  });
  return {
    version: describeLesson(lesson).version,
    lesson: 'quiz',
    id: 1,
    current: [],
    revisions: [revision],
  };
}
