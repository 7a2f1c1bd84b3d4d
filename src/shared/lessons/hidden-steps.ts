// Decides which steps of a lesson run while a cause is hidden.
import { parseConsoleLine } from '../console/grammar.ts';
import type { Lesson, Step } from './lesson.ts';

/** The first format that has the key `hidden`. */
const HIDDEN_FORMAT_MIN = 4;

export function hasHiddenStep({ steps }: Pick<Lesson, 'steps'>): boolean {
  return steps.some(({ hidden }) => hidden);
}

/** Returns the hidden steps, and those after them up to the question that reveals the cause. */
export function concealedSteps(steps: readonly Step[]): Step[] {
  let isConcealed = false;
  return steps.filter(({ hidden, question }) => {
    // A step's question precedes its commands.
    isConcealed = hidden === true || (isConcealed && question === null);
    return isConcealed;
  });
}

/** Returns the first misuse of `hidden` with the position of its step, or null. */
export function hiddenStepError({
  format,
  sandbox,
  steps,
}: Lesson): { position: number; message: string } | null {
  const first = steps.findIndex(({ hidden }) => hidden);
  if (first < 0) return null;
  if (format < HIDDEN_FORMAT_MIN)
    return { position: first, message: `"hidden" needs "format: ${HIDDEN_FORMAT_MIN}"` };
  if (sandbox) return { position: first, message: '"hidden" works only on real nodes. Remove "sandbox"' };
  const idle = steps.findIndex((step) => step.hidden && step.do.length === 0);
  if (idle >= 0) return { position: idle, message: 'a hidden step needs "do", with the commands to hide' };
  const stepping = steps.findIndex((step) => step.do.some(switchesStepMode));
  if (stepping >= 0)
    return { position: stepping, message: 'a lesson with a hidden step cannot use step mode' };
  const last = steps.findLastIndex(({ hidden }) => hidden);
  if (steps.slice(last + 1).some(({ question }) => question !== null)) return null;
  return { position: last, message: 'a hidden step needs a later step with "ask", which reveals its cause' };
}

function switchesStepMode(line: string): boolean {
  const parsed = parseConsoleLine(line);
  return parsed.ok && parsed.command?.type === 'step';
}
