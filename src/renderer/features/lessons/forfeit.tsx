// What a reader loses by passing an open question or goal, and the notice that asks before a key does so.
import type { ChallengePrompt, LessonPrompt, LessonView } from '../../../analysis/model/lesson-view.ts';
import type { Mode } from '../../../shared/mode.ts';
import { Prose } from '../../components/prose.tsx';

export interface Forfeit {
  title: string;
  description: string;
}

const ANSWER: Forfeit = {
  title: 'Skip the question?',
  description: 'If you hand in your work, this question will not count, even if you answer it afterward.',
};

const GOAL: Forfeit = {
  title: 'Show the solution?',
  description: 'If you hand in your work, this goal will not count, even if you reach it yourself afterward.',
};

/** Returns null if playing the solution does not change the reader's grade. */
export function goalForfeit({ isAssisted, wasSolved, isSkippable }: ChallengePrompt): Forfeit | null {
  return isAssisted || wasSolved || isSkippable ? null : GOAL;
}

/** Only the playground can hand in answers, and autoplay stores no work. */
export function forfeitAt(prompt: LessonPrompt, { answering }: LessonView, mode: Mode): Forfeit | null {
  if (mode.isAutoplay) return null;
  if (prompt.kind === 'challenge') return goalForfeit(prompt);
  return mode.host === 'page' && answering?.counts === 'first' ? ANSWER : null;
}

export function ForfeitNotice({ forfeit: { title, description } }: { forfeit: Forfeit }) {
  return (
    <div role="alert" className="lesson-stall lesson-forfeit">
      <Prose as="strong">{`${title} Press the key again to confirm.`}</Prose>
      <Prose>{description}</Prose>
    </div>
  );
}
