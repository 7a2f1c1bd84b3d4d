// The end of a lesson: its result, the questions to review, and the next lesson of the course.

import { ArrowRight } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import { tallyWords } from '../../../analysis/model/lesson-text.ts';
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import { isOpen } from '../../../analysis/model/work-summary.ts';
import type { LessonBrief } from '../../../shared/contract.ts';
import { Button } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { Prose } from '../../components/prose.tsx';
import { useMode, usePanel } from '../../hooks/panel-context.tsx';
import { pathOf } from './course-paths.ts';
import { Part } from './lesson-part.tsx';
import { Summary } from './lesson-summary.tsx';
import { useLessons } from './use-lessons.ts';

const CopyLink = deferred('CopyLink');
const HAND_IN = 'Copy the link to hand in';

export function Ending({ lesson }: { lesson: LessonView }) {
  const { ended, summary } = lesson;
  const { actions } = usePanel();
  // Another tab may have added to the work.
  useEffect(() => {
    window.addEventListener('focus', actions.keepWork);
    return () => window.removeEventListener('focus', actions.keepWork);
  }, [actions]);
  const { following, challenge, hasWork, isHomework } = useOffers(lesson);
  if (ended === null) {
    return (
      <Part label="In progress">
        <Prose>Checking the result.</Prose>
      </Part>
    );
  }
  if (!ended.held && !ended.hasSkips) {
    return (
      <Part label="The lesson failed" tone="bad">
        <Prose>{ended.why ?? 'A command or a check failed.'}</Prose>
      </Part>
    );
  }
  const hasOpenWork = ended.skippedGoals || summary?.answers.some(isOpen);
  return (
    <>
      <Part {...(hasOpenWork ? { label: 'End of the lesson' } : { label: 'Lesson complete', tone: 'good' })}>
        <Summary lesson={lesson} />
        {hasWork && !isHomework ? <CopyLink label={HAND_IN} /> : null}
        {ended.hasSkips ? <p className="lesson-aside">Some commands or checks were skipped.</p> : null}
        {ended.tally === undefined ? null : <Prose className="lesson-aside">{tallyWords(ended.tally)}</Prose>}
      </Part>
      {challenge === undefined ? null : (
        <Part label="Try it yourself">
          <Prose className="lesson-lead">{challenge.title}</Prose>
        </Part>
      )}
      {following === undefined || isHomework ? null : (
        <Part label="Next in the course">
          <Prose className="lesson-lead">{following.title}</Prose>
          <Prose className="lesson-aside">{following.about}</Prose>
        </Part>
      )}
    </>
  );
}

/** The footer at the end: the link to hand in, or else the challenge and the next lesson or the list. */
export function EndButtons({ lesson }: { lesson: LessonView }): ReactNode {
  const { ui, actions } = usePanel();
  const { following, challenge, isHomework } = useOffers(lesson);
  const [isStarting, setStarting] = useState(false);
  const open = async () => {
    if (following === undefined) return ui.setState({ overlay: 'lessons' });
    setStarting(true);
    await actions.startLesson({ name: following.name });
    setStarting(false);
  };
  if (isHomework) return <CopyLink kind="primary" data-forward label={HAND_IN} />;
  return (
    <>
      {challenge === undefined ? null : (
        <Button
          aria-label="Start the challenge"
          onClick={() => void actions.startLesson({ name: challenge.name })}
        >
          Challenge
        </Button>
      )}
      <Button kind="primary" data-forward disabled={isStarting} onClick={() => void open()}>
        <Prose as="span">{following === undefined ? 'All lessons' : 'Next lesson'}</Prose>
        <ArrowRight size={14} />
      </Button>
    </>
  );
}

function useOffers({ name, summary, ended }: LessonView) {
  const { lessons } = useLessons();
  const { answers = [], goals = [] } = summary ?? {};
  const isAdded = lessons.some((each) => each.name === name && each.section.id === 'added');
  // A lesson that fails has not graded its goals, but the link contains the moves.
  const mayHaveUngradedWork = isAdded && ended?.held === false && !ended.hasSkips;
  const hasWork = useMode().host === 'page' && (answers.length + goals.length > 0 || mayHaveUngradedWork);
  return {
    following: followingLesson(lessons, name),
    challenge: lessons.find(({ follows, refusal }) => follows && follows === name && refusal === null),
    hasWork,
    isHomework: hasWork && (isAdded || answers.some(({ correct }) => correct === null)),
  };
}

/** Follows the path. A reader who has left it for a folded lesson continues with that topic. */
function followingLesson(lessons: readonly LessonBrief[], name: string | undefined): LessonBrief | undefined {
  const taught = lessons.find((lesson) => lesson.name === name)?.follows ?? name;
  const [current, ...later] = lessons.slice(lessons.findIndex((lesson) => lesson.name === taught));
  const topic = current?.isOnPath ? undefined : current?.section.id;
  return later
    .filter((lesson) => current && pathOf(lesson) === pathOf(current))
    .find(({ isOnPath, section, refusal }) => refusal === null && (isOnPath || section.id === topic));
}
