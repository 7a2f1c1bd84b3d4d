// The result of each question and goal, as a lesson's end and `lesson --link` report it.
import { type Choice, choiceText, isCorrectChoice } from './choice.ts';

const ANSWER_TEXT = {
  correct: 'Correct',
  wrong: 'Wrong',
  recorded: 'Recorded',
  unanswered: 'Not answered',
  needsReview: 'Needs review',
  skipped: 'Not counted, because the question was skipped',
};
export const GOAL_TEXT = {
  reached: 'Reached',
  assisted: 'Not counted',
  notReached: 'Not reached',
  notAttempted: 'Not attempted',
  needsReview: 'Needs review',
  invalid: 'Invalid moves',
  notChecked: 'Not checked',
};
export const SOLUTION_TEXT = {
  unseen: 'Show me not used',
  shown: 'Show me used',
  shownAfter: 'Show me used afterwards',
  skipped: 'solution played by a link to a later step',
};

export interface AnswerResult {
  step: number;
  ask: string;
  options: readonly string[];
  chosen: Choice | null;
  /** Null in a lesson without solutions. */
  correct: Choice | null;
  result: keyof typeof ANSWER_TEXT;
  /** The edit of the lesson that can affect the result. */
  reason?: string;
}

export interface GoalResult {
  step: number;
  goal: string;
  moves: string[];
  /** For a review: every stored attempt, with the goal that the student saw, or null if the work does not record it. */
  attempts?: { goal: string | null; moves: string[] }[];
  hints: number;
  solution: keyof typeof SOLUTION_TEXT;
  /** `assisted`: the moves reach the goal, but the solution was played first. */
  result: keyof typeof GOAL_TEXT;
  reason: string | null;
}

export function gradeChoice(chosen: Choice | null, correct: Choice | null): AnswerResult['result'] {
  if (chosen === null) return 'unanswered';
  if (correct === null) return 'recorded';
  return isCorrectChoice(chosen, correct) ? 'correct' : 'wrong';
}

export function answerText({ result, chosen, options }: AnswerResult): string {
  return `${ANSWER_TEXT[result]}${chosen === null ? '' : `: ${choiceText(chosen, options)}`}`;
}

/** Introduces the moves of an attempt that needs review. */
export function seenGoalText(goal: string | null): string {
  return goal === null
    ? 'The link does not record the text that the student saw.'
    : `The student saw: ${goal}`;
}

/** Returns whether the item is neither done nor forfeited. */
export function isOpen(item: AnswerResult | GoalResult): boolean {
  if ('goal' in item) return item.result !== 'reached' && item.solution === 'unseen';
  if (item.result === 'needsReview') return item.chosen === null;
  return item.result === 'unanswered' || (item.result === 'skipped' && item.correct === null);
}
