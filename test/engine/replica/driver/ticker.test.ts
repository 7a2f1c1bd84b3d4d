import { expect, test } from 'vitest';
import type { Clock } from '../../../../engine/platform/clock.ts';
import { Ticker } from '../../../../engine/replica/driver/ticker.ts';

function started(idleTicks: () => number) {
  let now = 0;
  let timer: { at: number; run: () => void } | null = null;
  const after = (ms: number, run: () => void) => {
    timer = { at: now + ms, run };
    return () => {
      timer = null;
    };
  };
  const ticks: string[] = [];
  const ticker = new Ticker({
    clock: { now: () => now, after } as Clock,
    intervalMs: 10,
    idleTicks,
    tick: (count, missed) => ticks.push(`${count} at ${now}${missed > 0 ? `, ${missed} missed` : ''}`),
  });
  ticker.start();
  return {
    ticker,
    ticks,
    timerAt: () => timer?.at,
    fire(at = timer?.at ?? 0) {
      now = at;
      timer?.run();
    },
    input(at: number) {
      now = at;
      ticker.catchUp();
      ticker.plan();
    },
  };
}

test('it sleeps for the idle ticks, and at least one', () => {
  const plans = [5, -3, 7, 1];
  const { ticks, fire } = started(() => plans.shift() ?? 1);
  for (let fired = 0; fired < 4; fired++) fire();
  expect(ticks).toEqual(['1 at 10', '5 at 60', '1 at 70', '7 at 140']);
});

test('[R6] an input gets the elapsed ticks first, and postpones the timer', () => {
  const { ticks, fire, input, timerAt } = started(() => 7);
  fire();
  for (const at of [15, 52, 101]) input(at);
  expect(ticks).toEqual(['1 at 10', '4 at 52', '5 at 101']);
  expect(timerAt()).toBe(170);
});

test('a change of the core brings the timer forward', () => {
  let idleTicks = 7;
  const { fire, input, timerAt } = started(() => idleTicks);
  fire();
  idleTicks = 0;
  input(12);
  expect(timerAt()).toBe(20);
});

test('a paused process gets one tick more than planned, and continues from there', () => {
  const plans = [7, 1, 1];
  const { ticks, fire } = started(() => plans.shift() ?? 1);
  for (const at of [10, 5003, 9000, undefined]) fire(at);
  expect(ticks).toEqual(['1 at 10', '8 at 5003, 491 missed', '2 at 9000, 397 missed', '1 at 9010']);
});

test('a timer that fires early is set again, and a stopped ticker delivers nothing', () => {
  const { ticker, ticks, fire, input, timerAt } = started(() => 1);
  fire(9.5);
  expect(timerAt()).toBe(10.5);
  ticker.stop();
  input(100);
  expect([ticks, timerAt()]).toEqual([[], undefined]);
});
