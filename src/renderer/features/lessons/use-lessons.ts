// Loads the built-in lessons, in the order of the course.
import { useEffect } from 'react';
import type { LessonBrief } from '../../../shared/contract.ts';
import { useActions, useStateOf, useStoreOf } from '../../hooks/panel-context.tsx';
import type { StateDefinition } from '../../store/stores.ts';

interface LessonsState {
  lessons: readonly LessonBrief[];
  error: string | null;
  isLoaded: boolean;
}

const LESSONS_STATE: StateDefinition<LessonsState> = {
  initial: { lessons: [], error: null, isLoaded: false },
};

/** Returns the list that was loaded last, until the current one arrives. */
export function useLessons(isNeeded = true): LessonsState {
  const actions = useActions();
  const store = useStoreOf(LESSONS_STATE);
  useEffect(() => {
    if (!isNeeded) return;
    actions.lessons().then(
      (lessons) => store.setState({ lessons, error: null, isLoaded: true }),
      (error: Error) => store.setState({ lessons: [], error: error.message, isLoaded: true }),
    );
  }, [actions, store, isNeeded]);
  return useStateOf(LESSONS_STATE, (state) => state);
}
