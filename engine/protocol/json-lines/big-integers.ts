// Converts between JSON and values that contain integers beyond 2^53, which JSON.parse rounds and JSON.stringify rejects.
import { replaceOutsideStrings } from '../bytes/json-source.ts';
import type { JsonValue } from './line.ts';

/** A JSON value in which an integer beyond 2^53 is a bigint. */
export type ExactJson =
  | string
  | number
  | bigint
  | boolean
  | null
  | ExactJson[]
  | { [name: string]: ExactJson };

type Container = Record<string, unknown>;

/** A whole number token of at least 16 digits, which is not part of a fraction or an exponent. */
const LONG_INTEGER = /(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;

function isRounded(value: unknown): boolean {
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
}

function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null;
}

/** Uses a loop, because a stored value may be nested deeper than the stack allows. */
function hasRoundedNumber(value: JsonValue): boolean {
  if (!isContainer(value)) return isRounded(value);
  const pending: Container[] = [value as Container];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    for (const child of Object.values(next)) {
      if (isContainer(child)) pending.push(child);
      else if (isRounded(child)) return true;
    }
  }
  return false;
}

/**
 * Replaces each integer that JSON.parse has rounded with a bigint, in place. `source` returns the text of `parsed`, and is
 * called only if needed.
 */
export function withBigIntegers(parsed: JsonValue, source: () => string | null): ExactJson {
  const text = hasRoundedNumber(parsed) ? source() : null;
  if (text === null) return parsed;
  // A second parse gives the same tree, with the digits of each long integer as a string.
  const digits: unknown = JSON.parse(
    replaceOutsideStrings(text, (part) => part.replace(LONG_INTEGER, '"$&"')),
  );
  const root: { value: ExactJson } = { value: parsed };
  const pending: [Container, Container][] = [[root, { value: digits }]];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const [target, twin] = next;
    for (const [name, child] of Object.entries(target)) {
      const exact = twin[name];
      if (isContainer(child) && isContainer(exact)) pending.push([child, exact]);
      else if (isRounded(child) && typeof exact === 'string') target[name] = BigInt(exact);
    }
  }
  return root.value;
}

/** Like JSON.stringify, but writes a bigint as a number with all its digits. */
export function stringifyBigIntegers(value: object): string {
  const integers: bigint[] = [];
  // The two texts differ exactly where a bigint belongs, so no placeholder can collide with the data.
  const withZeros = JSON.stringify(value, (_name: string, field: unknown) => {
    if (typeof field !== 'bigint') return field;
    integers.push(field);
    return 0;
  });
  const withOnes = JSON.stringify(value, (_name: string, field: unknown) =>
    typeof field === 'bigint' ? 1 : field,
  );
  let next = 0;
  return withZeros.replace(/0/g, (zero: string, at: number) =>
    withOnes[at] === '1' ? String(integers[next++]) : zero,
  );
}
