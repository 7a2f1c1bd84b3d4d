// Bounds the memory that JSON.parse needs for one line of a recording or a history.
import { groupDigits } from '../../../engine/protocol/bytes/group-digits.ts';
import { ParseBudget } from '../../../engine/protocol/bytes/json-source.ts';

const VALUES_MAX = 5_000_000;
/** An object, a list or a field needs several times the memory of a number. */
const STRUCTURE_WEIGHT = 4;

export const TOO_MANY_VALUES = `the line exceeds the limit of ${groupDigits(VALUES_MAX)} JSON values (each object, list and field counts as ${STRUCTURE_WEIGHT + 1}). Write a hash in place of a large value`;

/** `text` may be invalid JSON. */
export function hasTooManyValues(text: string): boolean {
  if (text.length * STRUCTURE_WEIGHT <= VALUES_MAX) return false;
  const limits = { valuesMax: VALUES_MAX, containerValues: STRUCTURE_WEIGHT, longNamesMax: Infinity };
  return new ParseBudget(0, limits).refusal(text) !== null;
}
