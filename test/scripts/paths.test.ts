import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withUppercaseDrive } from '../../scripts/lib/paths.mjs';

test.each([
  ['c:\\work\\a:b', 'C:\\work\\a:b'],
  ['D:\\work', 'D:\\work'],
  ['\\\\server\\c:', '\\\\server\\c:'],
  ['/home/c:', '/home/c:'],
])('the project root %s becomes %s', (typed, normalized) => {
  expect(withUppercaseDrive(typed)).toBe(normalized);
});

test('no npm script starts a test runner from the directory as it was typed', () => {
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
  expect(Object.values(scripts).filter((line) => /(^|&& )(vitest|playwright) /.test(line))).toEqual([]);
});
