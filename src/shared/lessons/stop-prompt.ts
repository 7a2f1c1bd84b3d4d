// Chooses what a lesson shows to its reader at a stop, or when expectations are unmet.
import type { LessonStall } from '../../analysis/model/cluster-view.ts';
import type { LessonPrompt } from '../../analysis/model/lesson-view.ts';
import type { Outcome, RunMemory } from './run-types.ts';
import { isAboutNext, type Script } from './script.ts';

/** `asked` is the last question, and `fill` replaces the variables in a text. */
export function promptAt(
  script: Script,
  position: number,
  asked: RunMemory['asked'],
  fill: (text: string) => string,
): LessonPrompt {
  const instruction = script[position];
  if (instruction?.type === 'end') return { kind: 'end' };
  if (instruction?.type === 'say')
    return { kind: isAboutNext(script, position) ? 'next' : 'note', text: fill(instruction.text) };
  if (asked !== null) {
    const { ask, options, multiple, answer: correct, because } = asked.question;
    if (instruction?.type === 'ask') return { kind: 'question', ask, options, ...(multiple && { multiple }) };
    if (instruction?.type === 'answer')
      return correct === null
        ? { kind: 'note', text: `This page does not show the answer to "${ask}"` }
        : { kind: 'answer', ask, options, chosen: null, correct, because: fill(because) };
  }
  return { kind: 'next', text: null };
}

export function stallOf(outcomes: readonly Outcome[], isWaiting: boolean): LessonStall {
  const unmet = outcomes.flatMap(({ text, held, instead }) => (held ? [] : { text, instead: instead ?? '' }));
  return { kind: 'expectations', isWaiting, unmet };
}
