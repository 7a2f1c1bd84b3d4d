import { expect, test } from 'vitest';
import { failoverGapMs } from '../../../../src/addons/benchmarks/failover.ts';

test('the failover gap follows the last reply of the old leader, and excludes earlier and later stalls', () => {
  const times = [
    [0, 1],
    [1, 499], // A stall before the kill.
    [499, 502], // A late reply of the old leader.
    [502, 540], // Retried on the new leader.
    [540, 542],
    [542, 900], // A stall after the failover.
  ] as const;
  const writes = times.map(([startedAt, acknowledgedAt]) => ({ startedAt, acknowledgedAt }));
  expect(failoverGapMs(writes, { killedAt: 500, exitedAt: 510 })).toBe(38);
});
