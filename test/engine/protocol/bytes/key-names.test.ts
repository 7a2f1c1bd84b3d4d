import { expect, test } from 'vitest';
import { refusalToParse } from '../../../../engine/protocol/bytes/json-source.ts';
import { HASHED_CHARS_MAX, KeyNames } from '../../../../engine/protocol/bytes/key-names.ts';

const LONG = 'k'.repeat(2 * HASHED_CHARS_MAX);

test('names are short enough to be hashed, and equal for equal keys only', () => {
  const names = new KeyNames();
  const keys = ['', ' 0 0', LONG, `${LONG}a`, `${LONG}b`, `a${LONG}`, LONG.slice(HASHED_CHARS_MAX)];
  const given = keys.map((key) => names.of(key));
  expect(new Set(given).size).toBe(keys.length);
  expect(keys.map((key) => names.of(key))).toEqual(given);
  expect(Math.max(...given.map(({ length }) => length))).toBe(HASHED_CHARS_MAX);
});

test('many long names of members are refused, many long strings are not', () => {
  expect(refusalToParse(`{${`"${LONG}" :0,`.repeat(101)}}`)).toContain('100 field names');
  expect(refusalToParse(`[${`"${LONG}",`.repeat(101)}]`)).toBeNull();
});
