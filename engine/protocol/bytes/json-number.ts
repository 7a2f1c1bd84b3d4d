// Reads the numbers of JSON text as exact decimals, which JSON.parse would round to doubles.
import { replaceOutsideStrings } from './json-source.ts';
import { parseJson } from './parse-json.ts';

const NUMBER = /-?\d[\d.eE+-]*/g;
/** Larger exponents may have been rounded. */
const EXACT_EXPONENT_MAX = 1e15;

/** Returns a JSON number as `sign` times 0.`digits` times 10^`exponent`, without zeros at either end of the digits. */
export function normalised(text: string): { sign: number; digits: string; exponent: number } {
  const [mantissa = '', power = '0'] = text.toLowerCase().split('e');
  const [whole = '', fraction = ''] = mantissa.replace('-', '').split('.');
  const all = whole + fraction;
  const first = all.search(/[1-9]/);
  if (first < 0) return { sign: 0, digits: '', exponent: 0 };
  let end = all.length;
  while (all[end - 1] === '0') end--;
  const exponent = whole.length - first + Number(power);
  return { sign: text.startsWith('-') ? -1 : 1, digits: all.slice(first, end), exponent };
}

/** Returns whether two JSON numbers have the same value. Beyond EXACT_EXPONENT_MAX, they must also have the same text. */
export function isSameNumber(left: string, right: string): boolean {
  if (left === right) return true;
  const a = normalised(left);
  const b = normalised(right);
  const isExact = Math.abs(a.exponent) <= EXACT_EXPONENT_MAX;
  return isExact && a.sign === b.sign && a.exponent === b.exponent && a.digits === b.digits;
}

/** Parses JSON into a `tree` in which each number is an index into `numbers`. Invalid JSON gives an undefined tree. */
export function parseKeepingNumbers(json: string): { tree: unknown; numbers: string[] } {
  const numbers: string[] = [];
  const indexOf = (number: string): string => String(numbers.push(number) - 1);
  return { tree: parseJson(replaceOutsideStrings(json, (part) => part.replace(NUMBER, indexOf))), numbers };
}
