// Converts a lesson in format 1 to the current syntax and initial rules, and back.
import { legacyKind, type SandboxKind } from '../../../engine/protocol/control/stepping.ts';
import type { Lesson, Step } from '../lessons/lesson.ts';
import { upgradeLine } from './console-v1.ts';

export function upgradeLesson(lesson: Lesson): Lesson {
  const steps = lesson.steps.map((step) => {
    const written = { do: step.do, solution: step.challenge?.solution ?? [] };
    const lines = { do: written.do.map(upgradeLine), solution: written.solution.map(upgradeLine) };
    return { ...withLines(step, lines), written };
  });
  return { ...lesson, sandbox: lesson.sandbox && legacyKind(lesson.sandbox), steps };
}

/** Returns the lesson with the lines of its file, on which the checksums of work depend. */
export function asWritten(lesson: Lesson): Lesson {
  if (lesson.format !== 1) return lesson;
  const steps = lesson.steps.map(({ written, ...step }) => (written ? withLines(step, written) : step));
  return { ...lesson, sandbox: lesson.sandbox && sandboxInFormat1(lesson.sandbox), steps };
}

/** Returns the value of `sandbox` that selects the same switches in format 1. */
export function sandboxInFormat1(kind: SandboxKind): SandboxKind {
  return legacyKind(kind) === 'legacy-paper' ? 'paper' : true;
}

function withLines(step: Step, lines: NonNullable<Step['written']>): Step {
  const challenge = step.challenge && { ...step.challenge, solution: lines.solution };
  return { ...step, do: lines.do, ...(challenge && { challenge }) };
}
