// Loads the built-in lessons, in the order of the course.
import { useEffect, useState } from 'react';
import type { LessonBrief } from '../../../shared/contract.ts';
import { useActions } from '../../hooks/panel-context.tsx';

interface LessonsState {
  lessons: readonly LessonBrief[];
  error: string | null;
}

export function useLessons(): LessonsState {
  const actions = useActions();
  const [state, setState] = useState<LessonsState>({ lessons: [], error: null });
  useEffect(() => {
    actions.lessons().then(
      (lessons) => setState({ lessons, error: null }),
      (error: Error) => setState({ lessons: [], error: error.message }),
    );
  }, [actions]);
  return state;
}
