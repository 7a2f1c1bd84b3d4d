import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FOREGROUND_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import { StatusTimer } from '../../../../engine/replica/runtime/status-timer.ts';
import { sampleStatus } from '../../../src/backend/sample-values.ts';

beforeEach(() => void vi.useFakeTimers({ now: 30 }));
afterEach(() => void vi.useRealTimers());

/** The times of the reports up to 1,200 ms, of a node that has done so much by each. */
function timesOfReports(
  intervalMs: number,
  doneBy: (now: number) => { applied?: number; reads?: number },
): number[] {
  const times: number[] = [];
  const timer = new StatusTimer(
    (): NodeStatus => {
      const now = Date.now();
      const { applied = 0, reads = 0 } = doneBy(now);
      const { raft, clients, process, ...rest } = sampleStatus(1);
      times.push(now);
      return {
        ...rest,
        raft: { ...raft, lastApplied: applied },
        clients: { ...clients, readsTotal: reads },
        process: { ...process, uptimeMs: now },
      };
    },
    () => false,
    FOREGROUND_CLOCK,
  );
  timer.set(intervalMs);
  vi.advanceTimersByTime(1170);
  timer.set(0);
  vi.advanceTimersByTime(1000);
  return times;
}

test('up to 2,000 operations a second, a node reports at each multiple of the interval', () => {
  expect(timesOfReports(100, (now) => ({ applied: 2 * now }))).toEqual([
    100, 200, 300, 400, 500, 600, 700, 800, 900, 1000, 1100, 1200,
  ]);
});

test.each(['applied', 'reads'])('with more (%s) four times a second, until the load is over', (what) => {
  expect(timesOfReports(100, (now) => ({ [what]: 3 * Math.min(now, 750) }))).toEqual([
    100, 200, 500, 750, 1000, 1100, 1200,
  ]);
});

test('load does not shorten a long interval', () => {
  expect(timesOfReports(300, (now) => ({ applied: 9 * now }))).toEqual([300, 600, 900, 1200]);
});

test('an idle node reports twice a second, and returns to its interval when it reports activity', () => {
  const times: number[] = [];
  let isIdle = true;
  const timer = new StatusTimer(
    () => {
      times.push(Date.now());
      return null;
    },
    () => isIdle,
    FOREGROUND_CLOCK,
  );
  timer.set(100);
  vi.advanceTimersByTime(1200);
  isIdle = false;
  timer.reportNow();
  vi.advanceTimersByTime(200);
  timer.set(0);
  timer.reportNow();
  expect(times).toEqual([100, 500, 1000, 1230, 1300, 1400]);
});
