// The text of one stop: what happened, and then the prediction or the next action.

import { choiceText, isCorrectChoice } from '../../../analysis/model/choice.ts';
import type { LessonPrompt, LessonView } from '../../../analysis/model/lesson-view.ts';
import { Button } from '../../components/button.tsx';
import { Prose } from '../../components/prose.tsx';
import { useActions, useMode, useView } from '../../hooks/panel-context.tsx';
import { comparedStates } from '../../model/text/sandbox-rules.ts';
import { HiddenCommands } from './hidden-cause.tsx';
import { Challenge } from './lesson-challenge.tsx';
import { Comparison } from './lesson-comparison.tsx';
import { Ending } from './lesson-ending.tsx';
import { Question } from './lesson-lines.tsx';
import { Part } from './lesson-part.tsx';
import type { Steps } from './use-steps.ts';

const COUNTS_TEXT = {
  first: 'Your first answer is final.',
  last: 'Your last answer counts.',
  none: 'This answer does not count, because the question was skipped.',
};

export function StopContent({ lesson, steps }: { lesson: LessonView; steps: Steps }) {
  const { stop, isRunning } = steps;
  const { prompt, happened, ownMoves, number } = stop;
  if (isRunning) return <InProgress steps={steps} />;
  if (ownMoves > 0) {
    return (
      <Part label="You have left the script" tone="warn">
        <Prose>
          You have made {ownMoves === 1 ? '1 move' : `${ownMoves} moves`} of your own. Try anything you like.
          Returning to the lesson undoes your moves.
        </Prose>
      </Part>
    );
  }
  const isStart = number <= 1;
  const isResult = prompt.kind === 'challenge' && prompt.solvedBy !== null;
  const hasMoved = prompt.kind === 'challenge' && !isResult && prompt.moves.length > 0;
  const label = isStart && !isResult ? 'The situation' : 'What happened';
  const description =
    happened === null ? null : (
      <Part label={hasMoved ? 'At the start' : label}>
        <Prose>{happened}</Prose>
      </Part>
    );
  // A verdict or a goal comes first, so that it is visible in a low window.
  const isPromptFirst = prompt.kind === 'challenge' || prompt.kind === 'answer';
  return (
    <>
      {isPromptFirst ? null : description}
      {prompt.kind === 'challenge' ? (
        <Challenge prompt={prompt} description={description} />
      ) : (
        <Prompt prompt={prompt} lesson={lesson} steps={steps} />
      )}
      {prompt.kind === 'answer' ? description : null}
    </>
  );
}

function OwnClusterOffer({ effect }: { effect: string }) {
  const actions = useActions();
  if (useMode().time === 'past') return null;
  return (
    <Part label="Your cluster">
      <Prose>{`The lesson runs on a temporary cluster, so your keys are safe. ${effect}`}</Prose>
      <Button size="small" className="mt-2" onClick={() => void actions.runLessonOnOwnCluster()}>
        Run on my cluster instead
      </Button>
    </Part>
  );
}

function Prompt({ prompt, lesson, steps }: { prompt: LessonPrompt; lesson: LessonView; steps: Steps }) {
  const isConcealed = useView((view) => view.isConcealed);
  switch (prompt.kind) {
    case 'next':
      return prompt.text === null ? null : (
        <Part label="Next">
          <Prose className="lesson-lead">{prompt.text}</Prose>
        </Part>
      );
    case 'note':
      return (
        <>
          <Part label="Note">
            <Prose>{prompt.text}</Prose>
            {prompt.hiddenCommands && <HiddenCommands lines={prompt.hiddenCommands} />}
          </Part>
          {prompt.ownClusterOffer === undefined ? null : <OwnClusterOffer effect={prompt.ownClusterOffer} />}
        </>
      );
    case 'question':
      return (
        <Part
          label={
            prompt.multiple ? 'Choose all that apply, then Continue' : isConcealed ? 'Diagnose' : 'Predict'
          }
        >
          {lesson.answering?.isChanged ? (
            <Prose className="text-warn">
              The lesson has changed since you answered it.{' '}
              {lesson.answering.recorded === null
                ? 'This question is new or was edited, so no earlier answer counts for it.'
                : 'Read the question again, and choose your answer again.'}
            </Prose>
          ) : null}
          <Question
            ask={prompt.ask}
            options={prompt.options}
            chosen={steps.choice}
            onChoose={steps.canAnswer ? steps.answer : undefined}
          />
          {lesson.answering === undefined ? null : (
            <Prose className="lesson-aside">
              {COUNTS_TEXT[lesson.answering.counts]}
              {lesson.answering.recorded === null
                ? ''
                : ` Recorded: ${choiceText(lesson.answering.recorded, prompt.options)}`}
            </Prose>
          )}
        </Part>
      );
    case 'answer':
      return <Answer prompt={prompt} />;
    case 'comparison':
      return <Comparison prompt={prompt} />;
    case 'end':
      return <Ending lesson={lesson} />;
    default:
      return null;
  }
}

function Answer({ prompt }: { prompt: Extract<LessonPrompt, { kind: 'answer' }> }) {
  const { ask, options, chosen, correct, because } = prompt;
  const isCorrect = isCorrectChoice(chosen, correct);
  const label = chosen === null ? 'The answer' : isCorrect ? 'Correct' : 'Not quite';
  return (
    <Part label={label} tone={chosen === null ? undefined : isCorrect ? 'good' : 'bad'}>
      <Prose className="lesson-aside">{ask}</Prose>
      {chosen === null || isCorrect ? null : (
        <Prose className="lesson-option" data-verdict="wrong">
          <small>You chose</small> {choiceText(chosen, options)}
        </Prose>
      )}
      <Prose className="lesson-option" data-verdict="right">
        {isCorrect ? null : <small>The answer is</small>} {choiceText(correct, options)}
      </Prose>
      <Prose>{because}</Prose>
    </Part>
  );
}

/** Repeats what the reader has started, and says nothing about its result. */
function InProgress({ steps: { stop, choice } }: { steps: Steps }) {
  const isSandbox = useMode().cluster === 'sandbox';
  const { prompt } = stop;
  if (prompt.kind === 'question' && choice !== null) {
    return (
      <Part label="Your prediction">
        <Question ask={prompt.ask} options={prompt.options} chosen={choice} />
      </Part>
    );
  }
  const startText = isSandbox
    ? 'The lesson is preparing the sandbox.'
    : 'The lesson is starting. It needs a cluster that has a leader and accepts writes.';
  return (
    <Part label="In progress">
      <Prose>{stop.number === 0 ? startText : (announcedBy(prompt) ?? 'Watch the nodes.')}</Prose>
    </Part>
  );
}

function announcedBy(prompt: LessonPrompt): string | null {
  if (prompt.kind === 'next') return prompt.text;
  if (prompt.kind !== 'challenge') return null;
  if (prompt.solvedBy === null) return `Goal: ${prompt.goal}`;
  return prompt.rule === null
    ? null
    : `The same moves run again with the rule ${comparedStates(prompt.expression).restored}.`;
}
