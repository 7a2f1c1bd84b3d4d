// Ends the live lesson, also while the window replays one of its earlier steps.
import { usePanel } from '../../hooks/panel-context.tsx';

/** Returns a function that resolves to true if the lesson was ended. */
export function useEndLesson(): () => Promise<boolean> {
  const { tape, actions } = usePanel();
  return () => {
    tape.live();
    return actions.endLesson();
  };
}
