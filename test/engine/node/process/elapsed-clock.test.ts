import { expect, test } from 'vitest';
import { createElapsedClock } from '../../../../engine/node/process/elapsed-clock.ts';

test('[K7] time passes while the machine sleeps, and not when its clock is set', () => {
  const sources = { running: 5, wall: 1_700_000_000_000, uptime: 90_000 };
  const pass = (ms: number, asleep: boolean) => {
    sources.running += asleep ? 0 : ms;
    sources.wall += ms;
    sources.uptime += ms;
  };
  const elapsed = createElapsedClock({
    running: () => sources.running,
    wall: () => sources.wall,
    uptime: () => sources.uptime,
  });
  pass(1000, false);
  expect(elapsed()).toBe(1005);
  sources.wall += 3_600_000;
  expect(elapsed()).toBe(1005);
  pass(60_000, true);
  expect(elapsed()).toBe(59_005); // two seconds less: the uptime is not exact
  sources.wall -= 7_200_000;
  pass(10, false);
  expect(elapsed()).toBe(59_015);
});
