// The end of a lesson: its result, the questions to review, and the next lesson of the course.

import { ArrowRight } from 'lucide-react';
import { type ReactNode, useEffect } from 'react';
import { tallyWords } from '../../../analysis/model/lesson-text.ts';
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import { isOpen } from '../../../analysis/model/work-summary.ts';
import { Button } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { Prose } from '../../components/prose.tsx';
import { usePanel } from '../../hooks/panel-context.tsx';
import { Part } from './lesson-part.tsx';
import { Summary } from './lesson-summary.tsx';
import { useOffers } from './use-offers.ts';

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
  const { isKnown, following, challenge, isHomework, isStarting, startFollowing } = useOffers(lesson);
  const open = () => (following === undefined ? ui.setState({ overlay: 'lessons' }) : startFollowing());
  if (!isKnown) return null;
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
