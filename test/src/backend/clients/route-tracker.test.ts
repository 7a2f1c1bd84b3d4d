import { expect, onTestFinished, test, vi } from 'vitest';
import { RouteTracker } from '../../../../src/backend/clients/route-tracker.ts';

test('clients are waiting only while a request is unacknowledged', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const tracker = new RouteTracker();
  tracker.acknowledged(1);
  vi.advanceTimersByTime(5000);
  tracker.sent();
  expect(tracker.report().route).toEqual({ nodeId: 1, isWaiting: false });
  vi.advanceTimersByTime(500);
  tracker.sent();
  expect(tracker.report().route).toEqual({ nodeId: 1, isWaiting: true });
  tracker.acknowledged(2);
  expect(tracker.report().route).toEqual({ nodeId: 2, isWaiting: false });
});
