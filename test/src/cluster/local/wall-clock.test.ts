import { expect, onTestFinished, test, vi } from 'vitest';
import { readClocks } from '../../../../engine/node/process/clock-reading.ts';
import { ManagedNode } from '../../../../src/cluster/local/managed-node.ts';
import { leadOf, nodeLeadOf, risingClock, wallClockMs } from '../../../../src/cluster/local/wall-clock.ts';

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

test.each([
  ['a suspend', 3_600_000, 3_600_000],
  ['a step forward', 800, 807],
  ['a step back', -60_000, -60_009],
  ['a change of only the node’s clock', 0, 11],
])('a node’s times match the parent’s clock before and after %s', (_name, parentStepMs, nodeStepMs) => {
  let steadyMs = 1000.4;
  let parentErrorMs = 0;
  let nodeErrorMs = -15;
  vi.spyOn(performance, 'now').mockImplementation(() => steadyMs);
  vi.spyOn(process.hrtime, 'bigint').mockImplementation(() => BigInt(Math.round(steadyMs * 1e6)));
  const clock = risingClock(() => Math.floor(performance.timeOrigin + steadyMs + parentErrorMs));
  const nodeTime = () => Math.floor(performance.timeOrigin + steadyMs + nodeErrorMs);
  const lead = nodeLeadOf(clock);
  const leads = new Set<number>();
  for (let report = 0; report < 20; report++) {
    if (report === 10) {
      parentErrorMs += parentStepMs;
      nodeErrorMs += nodeStepMs;
    }
    const sent = { at: nodeTime(), expectedAt: clock(), reading: readClocks(nodeTime) };
    steadyMs += 40.7;
    leads.add(lead(sent.reading).leadMs);
    expect(Math.abs(sent.at + lead(sent.reading).leadMs - sent.expectedAt)).toBeLessThanOrEqual(1);
  }
  expect(leads.size).toBeLessThanOrEqual(2);
});

test('a reading is ignored if it is missing, or if its monotonic clock is not shared', () => {
  const lead = nodeLeadOf(() => Date.now());
  expect(lead(undefined)).toEqual({ leadMs: 0 });
  expect(lead({ monotonicMs: Number.MAX_SAFE_INTEGER, wallOffsetMs: 0 })).toEqual({ leadMs: 0 });
});

test('a measurement covers a delayed report, but not the time before a step of the clock', () => {
  vi.useFakeTimers({ now: 1000 });
  onTestFinished(() => void vi.useRealTimers());
  const lead = nodeLeadOf(Date.now);
  const reading = readClocks(Date.now);
  vi.advanceTimersByTime(5000);
  expect(lead(reading).measuredSince).toBe(1000);
  vi.setSystemTime(60_000);
  expect(lead(reading).measuredSince).toBe(60_000);
  vi.setSystemTime(90_000);
  expect(lead(readClocks(Date.now)).measuredSince).toBe(90_000);
});

/** Returns a status, events and log entries in which every time is `at`. */
function reportsAt(at: unknown) {
  const stepsAt = (time: unknown) => ({
    received: time,
    synced: time,
    committed: time,
    applied: time,
    followers: [{ id: 2, sent: time, acknowledged: time }],
  });
  return {
    status: { at },
    events: [
      { at, event: { type: 'roleChanged' } },
      { at, event: { type: 'messages', messages: [{ at }], entries: stepsAt([[1, 1, at]]) } },
    ],
    entries: [{ life: stepsAt(at) }],
  };
}

test.each([-800, 800])(
  'the reports of a node whose clock is off by %i ms have the parent’s times',
  async (errorMs) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const at = wallClockMs() + 100;
    const { status, events, entries } = reportsAt(at + errorMs);
    const clock = readClocks(() => wallClockMs() + errorMs);
    const launch = vi.fn(({ listener }) => ({
      send: ({ requestId }) => listener.onMessage({ type: 'entries', requestId, entries, clock }),
    }));
    const address = { host: 'memory', port: 0 };
    const settings = { nodeId: 1, dataDir: '', client: address, peer: address };
    const listener = { onProcess: vi.fn(), onStatus: vi.fn(), onEvents: vi.fn() };
    const node = new ManagedNode({ settings, logPath: '', launcher: { launch }, listener });
    const started = node.start(settings);
    const { onMessage } = launch.mock.calls[0][0].listener;
    onMessage({ type: 'ready', pid: 0 });
    await started;
    vi.advanceTimersByTime(5000);
    onMessage({ type: 'status', status, clock });
    onMessage({ type: 'events', events, clock });

    const expected = reportsAt(expect.closeTo(at, -1));
    expect(listener.onStatus).toHaveBeenCalledWith({ ...expected.status, isClockMeasured: true });
    expect(listener.onEvents).toHaveBeenCalledWith(
      expected.events.map((each) => ({ ...each, isClockMeasured: true })),
    );
    expect((await node.readEntries(1, 1)).entries).toEqual(expected.entries);
  },
);
