// Stores the reader's work on the open lesson, and marks the lesson once the reader has completed it.
import { useEffect, useRef } from 'react';
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import { useActions } from '../../hooks/panel-context.tsx';
import { markCompleted } from '../../store/lesson-progress.ts';
import { rememberInTab } from '../../store/tab-state.ts';

export function useProgress(lesson: LessonView): void {
  const actions = useActions();
  // A link can open a lesson at its end.
  const hasWaited = useRef(false);
  useEffect(() => {
    hasWaited.current ||= lesson.ended === null;
    if (hasWaited.current && lesson.name !== undefined && isCompletedByReader(lesson))
      markCompleted(lesson.name);
  }, [lesson]);
  useEffect(() => {
    let isCurrent = true;
    void actions.keepWork().then((work) => {
      if (isCurrent && lesson.name !== undefined && work !== undefined)
        rememberInTab({ fragment: `lesson=${lesson.name}&work=${work}` });
    });
    return () => {
      isCurrent = false;
    };
  }, [actions, lesson]);
  useEffect(() => () => rememberInTab({ fragment: undefined }), []);
}

/** The work must be the reader's own, and no task may be left that only a link has passed. */
function isCompletedByReader({ ended, isFromLink, summary }: LessonView): boolean {
  if (isFromLink || !(ended?.held || ended?.hasSkips) || ended.skippedGoals) return false;
  const { answers = [], goals = [] } = summary ?? {};
  return (
    answers.every(({ chosen }) => chosen !== null) &&
    goals.every(({ result, solution }) => result !== 'notAttempted' || solution !== 'skipped')
  );
}
