// Describes the error that ended a run.
import { Violation } from './checkers/checker.ts';
import { TIME_PER_TICK } from './plan.ts';

export interface FoundViolation {
  checker: string;
  rule: string;
  message: string;
  step: number;
  tick: number;
}

export function violationOf(error: unknown, step: number, time: number): FoundViolation {
  const at = { step, tick: Math.round(time / TIME_PER_TICK) };
  if (error instanceof Violation) {
    const { checker, rule, message } = error;
    return { checker, rule, message, ...at };
  }
  // An assertion of the core, or a fault of the simulator itself: the first line of the stack locates it.
  const where = error instanceof Error ? (error.stack?.split('\n')[1]?.trim() ?? '') : '';
  const message = error instanceof Error ? `${error.message} (${where})` : String(error);
  return { checker: 'assertion', rule: '', message, ...at };
}
