import { expect, test } from 'vitest';
import { chooseRevision } from '../../../../src/cli/cluster/recover-revision.ts';

const NOW = Date.UTC(2027, 0, 1);

test.each([
  ['an empty cluster', () => 2],
  ['a survivor of the first recovery', (first) => first + 50],
])('[W15] a second recovery from %s starts above what the first can have written since', (_, highestOf) => {
  const first = chooseRevision(2, undefined, NOW);
  expect(chooseRevision(highestOf(first), undefined, NOW + 60_000)).toBe(first + 60 * 100_000);
});

test.each([
  ['--bump-revision', 7, 10, NOW, 17],
  ['a clock that is not set', 7, undefined, 0, 1_000_000_007],
  ['a source that is ahead of the clock', 1e14, undefined, NOW, 1e14 + 1e9],
])('[W15] the revision follows the source with %s', (_, highest, bump, now, expected) => {
  expect(chooseRevision(highest, bump, now)).toBe(expected);
});

test('a clock that is far ahead is named as the cause', () => {
  expect(() => chooseRevision(7, undefined, Date.UTC(2200, 0, 1))).toThrow('Correct the system clock');
});
