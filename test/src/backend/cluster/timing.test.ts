// What a slowed cluster needs more time for.
import { expect, test } from 'vitest';
import { pacedDeadlineMs, timingSettings } from '../../../../src/backend/cluster/timing.ts';
import { newTiming } from '../../../../src/backend/lessons/perform-lesson.ts';

test('only a lesson multiplies the grace period', () => {
  const slow = { pace: 20, timeouts: {} };
  const lesson = { pace: null, timeouts: {} };
  const inLesson = newTiming(lesson, slow) ?? slow;
  expect(timingSettings(slow, 1).leaderPatienceMs).toBe(850);
  expect(timingSettings(inLesson, 1).leaderPatienceMs).toBe(17_000);
  expect(newTiming(lesson, inLesson)).toBeNull();
  expect(newTiming(lesson, { pace: 1, timeouts: {} })).toBeNull();
});

test('a read at one node, which asks the leader, has time enough at every pace', () => {
  const messageMs = (pace: number) => 20 * pace;
  // To the leader, which hears a majority first, and back.
  for (const pace of [2, 20, 50])
    expect(pacedDeadlineMs(3_000, { pace, timeouts: {} })).toBeGreaterThan(3_000 + 4 * messageMs(pace));
  expect(pacedDeadlineMs(3_000, { pace: 1, timeouts: {} })).toBe(3_000);
});
