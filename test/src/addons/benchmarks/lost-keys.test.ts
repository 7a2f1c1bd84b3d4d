import { expect, test } from 'vitest';
import { benchExitCode } from '../../../../src/addons/benchmarks/cli/bench-report.ts';
import { countLostKeys } from '../../../../src/addons/benchmarks/lost-keys.ts';

const KEYS = Array.from({ length: 250 }, (_, index) => `key-${index}`);

test.each([
  { state: 'intact', item: { value: 'key-249' }, expected: { lost: 0, exitCode: 0 } },
  { state: 'missing', item: { value: null }, expected: { lost: 1, exitCode: 1 } },
  { state: 'changed', item: { value: 'other' }, expected: { lost: 1, exitCode: 1 } },
])('counts lost keys and chooses the exit code when the last key is $state', async ({ item, expected }) => {
  const lost = await countLostKeys(KEYS, async (key) => (key === 'key-249' ? item : { value: key }));
  const exitCode = benchExitCode({ quick: { keys: { kills: 5, acknowledged: KEYS.length, lost } } });
  expect({ lost, exitCode }).toEqual(expected);
});
