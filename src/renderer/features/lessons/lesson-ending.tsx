// The end of a lesson: its result, the questions to review, and the next lesson of the course.

import { ArrowRight, History } from 'lucide-react';
import { useState } from 'react';
import { choiceText, isCorrectChoice } from '../../../analysis/model/choice.ts';
import { tallyWords } from '../../../analysis/model/lesson-text.ts';
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import type { LessonBrief } from '../../../shared/contract.ts';
import { Button } from '../../components/button.tsx';
import { Prose } from '../../components/prose.tsx';
import { useMode, usePanel } from '../../store/panel-context.tsx';
import { Part } from './lesson-part.tsx';
import { useLessons } from './use-lessons.ts';

export function Ending({ lesson: { name, ended, lines } }: { lesson: LessonView }) {
  const { tape, actions } = usePanel();
  const isSandbox = useMode().cluster === 'sandbox';
  const { lessons } = useLessons();
  const following = followingLesson(lessons, name);
  const challenge = lessons.find(({ follows, refusal }) => follows && follows === name && refusal === null);
  if (ended === null) return null;
  if (!ended.held && !ended.hasSkips) {
    return (
      <Part label="The lesson failed" tone="bad">
        <Prose>{ended.why ?? 'A command or a check failed.'}</Prose>
      </Part>
    );
  }
  const { skippedGoals } = ended;
  const questions = lines.filter((line) => line.kind === 'question');
  const wrong = questions.filter(
    ({ chosen, answer }) => answer !== null && !isCorrectChoice(chosen, answer.option),
  );
  const hasAnswers = questions.some(({ answer }) => answer !== null);
  const skipped = questions.filter(({ chosen }) => chosen === null).length;
  // The first command after a question shows its answer.
  const replay = (askedAt: number) =>
    tape.goTo(lines.find(({ kind, at }) => kind === 'did' && at > askedAt)?.at ?? askedAt);
  return (
    <>
      <Part {...(skippedGoals ? { label: 'End of the lesson' } : { label: 'Lesson complete', tone: 'good' })}>
        {skippedGoals ? (
          <Prose className="text-warn">
            You skipped {skippedGoals === 1 ? '1 goal' : `${skippedGoals} goals`}. Use Back to return without
            a penalty.
          </Prose>
        ) : null}
        {!hasAnswers ? null : (
          <Prose className="lesson-lead">
            {questions.length - wrong.length} of {questions.length} correct
            {skipped === 0 ? '' : `, ${skipped} not answered`}.
          </Prose>
        )}
        {ended.hasSkips ? <p className="lesson-aside">Some commands or checks were skipped.</p> : null}
        {ended.tally === undefined ? null : <Prose className="lesson-aside">{tallyWords(ended.tally)}</Prose>}
        {wrong.map((question) => {
          const number = questions.indexOf(question) + 1;
          return (
            <details key={number} className="lesson-aside">
              <summary>Review question {number}</summary>
              <Prose className="my-1">{question.ask}</Prose>
              {question.answer === null ? null : (
                <Prose className="lesson-because mb-1">
                  <strong>{choiceText(question.answer.option, question.options)}.</strong>{' '}
                  {question.answer.because}
                </Prose>
              )}
              {isSandbox ? null : (
                <Button onClick={() => void replay(question.at)}>
                  <History size={13} /> Replay question {number}
                </Button>
              )}
            </details>
          );
        })}
      </Part>
      {challenge === undefined ? null : (
        <Part label="Try it yourself">
          <Prose className="lesson-lead">{challenge.title}</Prose>
          <Button onClick={() => void actions.startLesson({ name: challenge.name })}>
            Start the challenge
          </Button>
        </Part>
      )}
      {following === undefined ? null : (
        <Part label="Next in the course">
          <Prose className="lesson-lead">{following.title}</Prose>
          <Prose className="lesson-aside">{following.about}</Prose>
        </Part>
      )}
    </>
  );
}

/** Starts the next lesson of the course, or opens the list if there is none. */
export function NextLessonButton({ name }: { name: string | undefined }) {
  const { ui, actions } = usePanel();
  const following = followingLesson(useLessons().lessons, name);
  const [isStarting, setStarting] = useState(false);
  const open = async () => {
    if (following === undefined) return ui.setState({ overlay: 'lessons' });
    setStarting(true);
    await actions.startLesson({ name: following.name });
    setStarting(false);
  };
  return (
    <Button kind="primary" data-forward disabled={isStarting} onClick={() => void open()}>
      <Prose as="span">{following === undefined ? 'All lessons' : 'Next lesson'}</Prose>
      <ArrowRight size={14} />
    </Button>
  );
}

/** Follows the path. A reader who has left it for a folded lesson continues with that topic. */
function followingLesson(lessons: readonly LessonBrief[], name: string | undefined): LessonBrief | undefined {
  const taught = lessons.find((lesson) => lesson.name === name)?.follows ?? name;
  const [current, ...later] = lessons.slice(lessons.findIndex((lesson) => lesson.name === taught));
  const topic = current?.isOnPath ? undefined : current?.section;
  return later.find(({ isOnPath, section, refusal }) => refusal === null && (isOnPath || section === topic));
}
