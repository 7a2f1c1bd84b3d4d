import { expect, test } from 'vitest';
import { type Observation, parseExpectation } from '../../../../src/shared/lessons/expectation.ts';

/** Returns half-second samples around commands that run from 2 s to 2.1 s, during the fifth sample. */
function observe(rates: readonly number[]): Observation {
  const samples = rates.map((writesPerSecond, index) => ({
    at: (index + 1) * 500,
    intervalMs: 500,
    writesPerSecond,
  }));
  return { view: { samples }, since: { from: 2000, at: 2100 } } as unknown as Observation;
}

test.each([
  [[2, 0, 2, 0, 99, 4, 4, 4, 4], true, 'from 1 to 4 writes'],
  [[100, 100, 100, 100, 0, 300, 300, 300, 300], false, 'from 100 to 300 writes'],
  [[0, 0, 0, 0, 0, 0, 0, 0, 0], false, 'from 0 to 0 writes'],
  [[1, 1, 1, 1, 9, 9, 9, 9], null, 'takes about 3 s'],
])('a relative throughput expectation on the rates %j is %s', (rates, holds, description) => {
  const expectation = parseExpectation('over 3 times the throughput');
  if ('error' in expectation) throw new Error(expectation.error);
  expect(expectation.holds(observe(rates))).toBe(holds);
  expect(expectation.instead(observe(rates))).toContain(description);
});
