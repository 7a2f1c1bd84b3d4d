import { useView } from '../../store/panel-context.tsx';

/** An unsolved challenge allows neither rule switches nor Play. */
export function useIsInChallenge(): boolean {
  return useView(({ lesson }) => {
    const prompt = lesson?.stop?.prompt;
    return prompt?.kind === 'challenge' && prompt.solvedBy === null;
  });
}
