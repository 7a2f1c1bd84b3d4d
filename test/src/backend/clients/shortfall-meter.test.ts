// The limit that is reported for one client at 100 operations per second, on a fake clock.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ShortfallMeter } from '../../../../src/backend/clients/shortfall-meter.ts';

let meter: ShortfallMeter;
beforeEach(() => {
  vi.useFakeTimers();
  meter = new ShortfallMeter({ ratePerSecond: 100, clients: 1, valueBytes: 1, writeRatio: 1 });
});
afterEach(() => void vi.useRealTimers());

function run(seconds: number, { latencyMs = 10, idleMs = 0, isAcknowledged = true } = {}) {
  for (let ms = 0; ms < seconds * 1000; ms += latencyMs + idleMs) {
    meter.sent();
    vi.advanceTimersByTime(latencyMs);
    meter.ended(isAcknowledged);
    vi.advanceTimersByTime(idleMs);
    meter.report();
  }
  return meter.report().shortfall;
}

it('reports only a lasting shortfall, until a lasting recovery', () => {
  expect(run(3, { latencyMs: 100 })).toBeUndefined();
  expect(run(1, { latencyMs: 100 })).toEqual({ ratePerSecond: 10, limit: 'latency', latencyMs: 100 });
  expect(run(1)).toBeDefined();
  expect(run(1)).toBeUndefined();
});

it('distinguishes errors, idle clients and a stall', () => {
  run(3, { latencyMs: 100 });
  expect(run(1, { isAcknowledged: false })?.limit).toBe('errors');
  expect(run(4, { idleMs: 90 })?.limit).toBe('pacing');
  meter.sent();
  setInterval(() => meter.report(), 250);
  vi.advanceTimersByTime(4000);
  expect(meter.report().shortfall).toEqual({ ratePerSecond: 0, limit: 'stalled' });
});
