// What a slowed cluster needs more time for.
import { expect, test } from 'vitest';
import { pacedDeadlineMs } from '../../../../src/backend/cluster/timing.ts';

test('a read at one node, which asks the leader, has time enough at every pace', () => {
  const messageMs = (pace: number) => 20 * pace;
  // To the leader, which hears a majority first, and back.
  for (const pace of [2, 20, 50])
    expect(pacedDeadlineMs(3_000, { pace, timeouts: {} })).toBeGreaterThan(3_000 + 4 * messageMs(pace));
  expect(pacedDeadlineMs(3_000, { pace: 1, timeouts: {} })).toBe(3_000);
});
