// Builds checks of the shape of a value from a recording. Unknown fields are allowed.

import { isRecord } from '../model/message-body.ts';

type Check = (value: unknown) => boolean;

export function shape(fields: Record<string, Check>): Check {
  return (value) => isRecord(value) && Object.entries(fields).every(([name, check]) => check(value[name]));
}

export function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every(check);
}

/** Accepts any of the given constants, and any value that passes one of the given checks. */
export function oneOf(...choices: (Check | string | boolean | null | undefined)[]): Check {
  return (value) => choices.some((each) => (typeof each === 'function' ? each(value) : each === value));
}

export const text: Check = (value) => typeof value === 'string';
export const integer: Check = Number.isSafeInteger;
export const time: Check = Number.isFinite;
