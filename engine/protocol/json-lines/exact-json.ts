// Converts between JSON text and values without changing any number, as JSON.parse and JSON.stringify would.
import { isDecimalOrCopy, JsonDecimal } from '../bytes/json-decimal.ts';
import { isSameNumber, parseKeepingNumbers } from '../bytes/json-number.ts';
import { hasRiskyNumber } from '../operations/json-value.ts';

/** A JSON value in which an integer beyond 2^53 is a bigint, and any other number that a double would round a JsonDecimal. */
export type ExactJson =
  | string
  | number
  | bigint
  | JsonDecimal
  | boolean
  | null
  | ExactJson[]
  | { [name: string]: ExactJson };

type Container = Record<string, unknown>;

function exactNumber(text: string): number | bigint | JsonDecimal {
  const double = Number(text);
  if (Math.abs(double) > Number.MAX_SAFE_INTEGER && /^-?\d+$/.test(text)) return BigInt(text);
  return Number.isFinite(double) && isSameNumber(text, String(double)) ? double : new JsonDecimal(text);
}

/** Parses valid JSON. Uses a loop, because a stored value may be nested deeper than the stack allows. */
export function parseExactJson(json: string): ExactJson {
  if (!hasRiskyNumber(json)) return JSON.parse(json);
  const { tree, numbers } = parseKeepingNumbers(json);
  const root = { tree };
  const pending: Container[] = [root];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    for (const [name, child] of Object.entries(next)) {
      if (typeof child === 'number') next[name] = exactNumber(numbers[child] ?? '');
      else if (typeof child === 'object' && child !== null) pending.push(child as Container);
    }
  }
  return root.tree as ExactJson;
}

/** Returns the digits of a number that JSON.stringify would reject or change, or null for any other value. */
export function exactDigits(value: unknown): string | null {
  if (typeof value === 'bigint') return String(value);
  return isDecimalOrCopy(value) ? value.text : null;
}

/** Like JSON.stringify, but writes a bigint or a JsonDecimal as a number with all its digits. */
export function stringifyExactJson(value: object): string {
  const numbers: string[] = [];
  // The two texts differ exactly where such a number belongs, so no placeholder can collide with the data.
  const withZeros = JSON.stringify(value, (_name: string, field: unknown) => {
    const digits = exactDigits(field);
    if (digits === null) return field;
    numbers.push(digits);
    return 0;
  });
  const withOnes = JSON.stringify(value, (_name: string, field: unknown) =>
    exactDigits(field) === null ? field : 1,
  );
  let next = 0;
  return withZeros.replace(/0/g, (zero: string, at: number) =>
    withOnes[at] === '1' ? String(numbers[next++]) : zero,
  );
}
