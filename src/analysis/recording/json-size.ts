// Bounds the memory that JSON.parse needs for one line of a recording or a history.

const VALUES_MAX = 5_000_000;
/** An object, a list or a field needs several times the memory of a number. */
const STRUCTURE_WEIGHT = 4;

/** It is a function because the first formatted number loads ICU's data, which would delay every launch. */
export function tooManyValuesText(): string {
  return `the line exceeds the limit of ${VALUES_MAX.toLocaleString('en-US')} JSON values (each object, list and field counts as ${STRUCTURE_WEIGHT + 1}). Write a hash in place of a large value`;
}

/** `text` may be invalid JSON. */
export function hasTooManyValues(text: string): boolean {
  if (text.length * STRUCTURE_WEIGHT <= VALUES_MAX) return false;
  let [values, isInString] = [0, false];
  for (let at = 0; at < text.length && values <= VALUES_MAX; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === '\\' ? 1 : 0;
    else if (character === ',') values += 1;
    else if (character === '{' || character === '[' || character === ':') values += STRUCTURE_WEIGHT;
  }
  return values > VALUES_MAX;
}
