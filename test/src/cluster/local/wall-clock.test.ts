import { expect, test, vi } from 'vitest';
import { leadOf, risingClock } from '../../../../src/cluster/local/wall-clock.ts';

test('the clock follows a machine that slept, and never goes back', () => {
  let timeOfDay = Date.now();
  const clock = risingClock(() => timeOfDay);
  const before = clock();
  const awake = before + 3_600_000;
  timeOfDay = awake;
  expect(clock()).toBeCloseTo(awake, -2);
  timeOfDay = before - 3_600_000;
  expect(clock()).toBeGreaterThanOrEqual(awake);
});

test.each([-60_000, -800, -20, 20, 800])(
  'after a step of %i ms, what nodes tell fits the clock again',
  (stepMs) => {
    let [steadyMs, setMs] = [1000.4, 0];
    vi.spyOn(performance, 'now').mockImplementation(() => steadyMs);
    const timeOfDay = () => Math.floor(performance.timeOrigin + steadyMs + setMs);
    const clock = risingClock(timeOfDay);
    const lead = leadOf(clock, timeOfDay);
    expect(lead()).toBe(0);
    setMs = stepMs;
    const leads = new Set<number>();
    for (; steadyMs < 1010; steadyMs += 0.7) {
      leads.add(lead());
      expect(Math.abs(timeOfDay() + lead() - clock())).toBeLessThanOrEqual(2);
    }
    expect(leads.size).toBe(1);
  },
);
