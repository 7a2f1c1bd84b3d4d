// Grades the answers in a reader's work by the current version of the lesson.
import { optionsOf } from '../../analysis/model/choice.ts';
import { type AnswerResult, gradeChoice } from '../../analysis/model/work-summary.ts';
import type { Lesson, Question } from '../../shared/lessons/lesson.ts';
import type { PlacedAnswer, PlacedWork } from '../../shared/lessons/place-work.ts';

const CONTEXT_CHANGED = 'The steps before the question may have been edited after this answer.';

export function gradeAnswers({ steps }: Lesson, { answers, changedSteps }: PlacedWork): AnswerResult[] {
  return steps.flatMap(({ question }, index) => {
    if (question === null) return [];
    const step = index + 1;
    const { ask, options, answer: correct } = question;
    const answer = answers[step] ?? { choice: null, wasSkipped: false };
    return {
      step,
      ask,
      options,
      chosen: answer.choice,
      correct,
      ...verdictOf(answer, question, changedSteps.includes(step)),
    };
  });
}

/** An answer is wrong only if the reader saw the right options and the texts before the question. */
function verdictOf(
  { choice, wasSkipped, unseen = [], isContextChanged }: PlacedAnswer,
  { answer: correct }: Question,
  isChanged: boolean,
): Pick<AnswerResult, 'result' | 'reason'> {
  if (isChanged)
    return {
      result: 'needsReview',
      reason: 'The question is new or was edited, and an earlier answer could not be placed.',
    };
  if (wasSkipped) return { result: 'skipped' };
  const result = gradeChoice(choice, correct);
  if (result === 'correct' && isContextChanged) return { result, reason: CONTEXT_CHANGED };
  if (result !== 'wrong') return { result };
  if (optionsOf(correct).some((position) => unseen.includes(position)))
    return { result: 'needsReview', reason: 'A right option was added or edited after this answer.' };
  return isContextChanged ? { result: 'needsReview', reason: CONTEXT_CHANGED } : { result };
}
