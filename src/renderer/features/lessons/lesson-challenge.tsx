// A challenge: its goal, the hints that were requested, and its success.

import { Lightbulb, Play, RotateCcw, SkipForward } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import type { ChallengePrompt } from '../../../analysis/model/lesson-view.ts';
import { scrollInPage } from '../../browser/host-page.ts';
import { Button } from '../../components/button.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { Prose } from '../../components/prose.tsx';
import { useActions, useMode } from '../../hooks/panel-context.tsx';
import { comparedStates, RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { ChangedRule } from './changed-rule.tsx';
import { goalForfeit } from './forfeit.tsx';
import { GoalConditions } from './goal-conditions.tsx';
import { Part } from './lesson-part.tsx';

/** `description` is the lesson's text about the start of the challenge or, once it is solved, about the result. */
export function Challenge({ prompt, description }: { prompt: ChallengePrompt; description: ReactNode }) {
  const actions = useActions();
  const { time } = useMode();
  const { goal, rule, expression, hints, hintsLeft, moves, solvedBy, objection } = prompt;
  const assistance = prompt.isAssisted && solvedBy !== 'solution' && (
    <Prose className="text-warn">
      The solution was played earlier, so a handed-in link does not count this goal.
    </Prose>
  );
  const { restored } = comparedStates(expression);
  const newestHint = useRef<HTMLLIElement>(null);
  useEffect(() => {
    if (hints.length > 0) scrollInPage(newestHint.current);
  }, [hints.length]);
  if (solvedBy !== null) {
    return (
      <>
        <Part label={solvedBy === 'reader' ? 'Challenge solved' : 'The solution'} tone="good">
          <Prose className="lesson-lead">
            {solvedBy === 'reader' ? 'You' : 'The solution'} reached the goal in {moves.length}{' '}
            {moves.length === 1 ? 'move' : 'moves'}.
          </Prose>
          <Prose className="lesson-aside">{goal}</Prose>
          {assistance}
        </Part>
        {description}
        {rule === null ? null : (
          <Part label="Next">
            <Prose>
              The same moves run again with the rule "{RULE_TEXTS[rule].label}" {restored}.
            </Prose>
          </Part>
        )}
      </>
    );
  }
  return (
    <>
      <Part label="Your goal">
        <Prose className="lesson-lead">{goal}</Prose>
        <ChangedRule prompt={prompt} />
        <GoalConditions checks={prompt.checks} />
        {assistance}
        {prompt.wasSolved && !objection ? (
          <Prose className="lesson-aside">You reached this goal earlier, and those moves are kept.</Prose>
        ) : null}
        {prompt.isChanged ? (
          <Prose className="text-warn">
            The lesson or its checks have changed, and your earlier moves do not reach this goal. Solve it
            again.
          </Prose>
        ) : null}
        {objection ? <Prose className="text-warn">These moves do not count. {objection}</Prose> : null}
        <fieldset className="flex flex-wrap gap-1.5" disabled={time === 'past'}>
          <Button disabled={hintsLeft === 0} onClick={() => void actions.revealHint()}>
            <Lightbulb size={13} /> Hint
          </Button>
          {prompt.isSkippable ? (
            <Button
              title="Back returns to this goal, and it still counts"
              onClick={() => void actions.playSolution()}
            >
              <SkipForward size={13} /> Skip for now
            </Button>
          ) : (
            <ShowMe prompt={prompt} />
          )}
          <Button
            title="Undo all of your moves"
            disabled={moves.length === 0}
            onClick={() => void actions.returnToLesson()}
          >
            <RotateCcw size={13} /> Start over
          </Button>
        </fieldset>
      </Part>
      {hints.length === 0 ? null : (
        <Part label={`Hints: ${hints.length} of ${hints.length + hintsLeft}`}>
          <ol className="lesson-hints">
            {hints.map((hint, position) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: hints are only added
              <li key={position} ref={position === hints.length - 1 ? newestHint : undefined}>
                <Prose>{hint}</Prose>
              </li>
            ))}
          </ol>
        </Part>
      )}
      {description}
    </>
  );
}

/** Asks first if playing the solution would forfeit the goal. */
function ShowMe({ prompt }: { prompt: ChallengePrompt }): ReactNode {
  const actions = useActions();
  const [isAsking, setAsking] = useState(false);
  const play = (): void => void actions.playSolution();
  const forfeit = goalForfeit(prompt);
  const confirmation = forfeit && { ...forfeit, confirm: 'Show the solution', onConfirm: play };
  return (
    <>
      <Button
        title="Play a solution from the start"
        onClick={confirmation === null ? play : () => setAsking(true)}
      >
        <Play size={13} /> Show me
      </Button>
      {isAsking && confirmation ? (
        <Confirm confirmation={confirmation} onClose={() => setAsking(false)} />
      ) : null}
    </>
  );
}
