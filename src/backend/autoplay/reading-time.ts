// How long autoplay shows a stop of a lesson.
import { tallyWords } from '../../analysis/model/lesson-text.ts';
import type { LessonPrompt, LessonStop, LessonTally } from '../../analysis/model/lesson-view.ts';

/** 200 words per minute. */
const WORD_MS = 300;
/** The time to look at the nodes and the charts, or to consider a question. */
const LOOK_MS = 5000;
/** In a sandbox, the window animates the moves before it shows the text. */
const MOVE_MS = 1500;

export function readingTimeMs(
  { happened, prompt, details }: LessonStop,
  tally: LessonTally | undefined,
  isSandbox: boolean,
): number {
  const texts = [happened ?? '', ...textsOf(prompt), tally === undefined ? '' : tallyWords(tally)];
  const words = texts.join(' ').match(/\S+/g)?.length ?? 0;
  const moves = isSandbox ? details.filter(({ kind }) => kind === 'did').length : 0;
  return LOOK_MS + words * WORD_MS + moves * MOVE_MS;
}

function textsOf(prompt: LessonPrompt): readonly string[] {
  switch (prompt.kind) {
    case 'next':
    case 'note':
      return [prompt.text ?? ''];
    case 'question':
      return [prompt.ask, ...prompt.options];
    case 'answer':
      return [prompt.because];
    case 'challenge':
      return [prompt.goal];
    case 'comparison':
      return prompt.moves;
    case 'running':
    case 'end':
      return [];
  }
}
