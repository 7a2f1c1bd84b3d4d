// What the end of a lesson offers: its challenge, the next lesson, or the link to hand in.
import { useState } from 'react';
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import type { LessonBrief } from '../../../shared/contract.ts';
import { useActions, useMode } from '../../hooks/panel-context.tsx';
import { pathOf } from './course-paths.ts';
import { useLessons } from './use-lessons.ts';

interface Offers {
  /** False until the list of lessons has loaded. */
  isKnown: boolean;
  following: LessonBrief | undefined;
  challenge: LessonBrief | undefined;
  hasWork: boolean;
  isHomework: boolean;
  isStarting: boolean;
  /** Starts the following lesson, if the end offers one. */
  startFollowing(): Promise<void>;
}

export function useOffers({ name, summary, ended, stop }: LessonView): Offers {
  const actions = useActions();
  const { lessons, isLoaded } = useLessons(ended !== null || stop?.prompt.kind === 'end');
  const [isStarting, setStarting] = useState(false);
  const { answers = [], goals = [] } = summary ?? {};
  const isAdded = lessons.some((each) => each.name === name && each.section.id === 'added');
  // A lesson that fails has not graded its goals, but the link contains the moves.
  const mayHaveUngradedWork = isAdded && ended?.held === false && !ended.hasSkips;
  const hasWork = useMode().host === 'page' && (answers.length + goals.length > 0 || mayHaveUngradedWork);
  const isHomework = hasWork && (isAdded || answers.some(({ correct }) => correct === null));
  const following = followingLesson(lessons, name);
  return {
    isKnown: isLoaded,
    following,
    challenge: lessons.find(({ follows, refusal }) => follows && follows === name && refusal === null),
    hasWork,
    isHomework,
    isStarting,
    async startFollowing() {
      if (following === undefined || isHomework || isStarting) return;
      setStarting(true);
      await actions.startLesson({ name: following.name });
      setStarting(false);
    },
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
