import { expect, test } from 'vitest';
import { combineRounds } from '../../../../src/addons/benchmarks/volume.ts';

test('medians do not hide an election or a rejection in a single round', () => {
  const rounds = [
    { terms: 1, refused: 0, bytesPerSecond: 30, p99Ms: 5 },
    { terms: 3, refused: 7, bytesPerSecond: 1, p99Ms: 900 },
    { terms: 1, refused: 0, bytesPerSecond: 20, p99Ms: 6 },
  ];
  expect(combineRounds(rounds)).toEqual({ terms: 3, refused: 7, bytesPerSecond: 20, p99Ms: 6 });
  expect(combineRounds(rounds.map((round) => ({ ...round, terms: null }))).terms).toBeNull();
});
