// The conditions of a challenge's goal, with a mark on those that hold.
import { Circle, CircleCheck } from 'lucide-react';
import type { ChallengePrompt } from '../../../analysis/model/lesson-view.ts';
import { Prose } from '../../components/prose.tsx';
import { expectationLabel } from './lesson-lines.tsx';

/** Renders nothing if the lesson hides its conditions. */
export function GoalConditions({ checks }: Pick<ChallengePrompt, 'checks'>) {
  if (checks.length === 0) return null;
  return (
    <ul className="lesson-conditions" aria-label="Conditions">
      {checks.map(({ text, held, instead }, position) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a goal's conditions keep their order, and can repeat
        <li key={position} data-held={held}>
          {held ? (
            <CircleCheck size="1em" role="img" aria-label="Holds" />
          ) : (
            <Circle size="1em" role="img" aria-label="Does not hold yet" />
          )}
          <Prose>
            {expectationLabel(text)}
            {instead === null ? null : <span className="text-dim"> (now: {instead})</span>}
          </Prose>
        </li>
      ))}
    </ul>
  );
}
