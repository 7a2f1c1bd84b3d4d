import { expect, test } from 'vitest';
import { trimObservations } from '../../../../src/analysis/incident/observations.ts';
import { type FaultObservation, OBSERVATIONS_MAX } from '../../../../src/analysis/model/fault-result.ts';

test('an incident keeps its elections and their cause however many events follow', () => {
  const first: FaultObservation[] = [
    { kind: 'steppedDown', nodeId: 2, at: 0 },
    { kind: 'leaderElected', nodeId: 1, at: 1, term: 2 },
    { kind: 'leaderElected', nodeId: 1, at: 2, term: 3 },
  ];
  let kept = first;
  for (let at = 3; at <= 200; at++) kept = trimObservations([...kept, { kind: 'resumed', nodeId: 3, at }]);
  expect(kept).toHaveLength(OBSERVATIONS_MAX);
  expect(kept.slice(0, 3)).toEqual(first);
  expect(kept.at(-1)?.at).toBe(200);
});
