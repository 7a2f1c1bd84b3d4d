import { isInChallenge } from '../../shared/console/state-obstacle.ts';
import { useView } from './panel-context.tsx';

/** An unsolved challenge allows neither rule switches nor Play. */
export function useIsInChallenge(): boolean {
  return useView(isInChallenge);
}
