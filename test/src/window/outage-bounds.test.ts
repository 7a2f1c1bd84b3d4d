import { expect, test } from 'vitest';
import { sleep } from '../../../engine/client/timer.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { OutageBounds } from './outage-bounds.ts';
import { inVirtualTime } from './virtual-time.ts';

/** Writes with these latencies, each after an idle period, and returns the violations of a window without outages. */
function violationsAfter(latenciesMs: number[]): Promise<string[]> {
  return inVirtualTime(1, async () => {
    const violations: string[] = [];
    const window = {
      view: { outages: [], failovers: [] },
      assert: (_property: number, holds: boolean, text: string) => holds || violations.push(text),
    };
    const bounds = new OutageBounds();
    bounds.succeeded(wallClockMs(), 1);
    for (const latencyMs of latenciesMs) {
      await sleep(5000);
      const reply = sleep(latencyMs).then(() => {
        bounds.acknowledged();
        return true;
      });
      await bounds.follow(window, reply, 0);
    }
    bounds.check(window);
    return violations;
  });
}

test('accepts "No outage" for slow writes with an idle period between them', async () => {
  expect(await violationsAfter([2000, 2000])).toEqual([]);
});

test.each([[[2000]], [[5, 2000]], [[2000, 2000, 5, 2000]]])(
  'rejects "No outage" after waits of %j ms',
  async (waitsMs) => {
    expect(await violationsAfter(waitsMs)).toContain(
      'no write was acknowledged for 2000 ms, but no outage is reported',
    );
  },
);

/** Runs `scenario` in Slow, and returns the violations of a window that reports one outage from its start. */
function violationsOfOutage(outageMs: number, scenario): Promise<string[]> {
  return inVirtualTime(1, async () => {
    const violations: string[] = [];
    const bounds = new OutageBounds();
    bounds.succeeded(wallClockMs(), 1);
    await sleep(10_000);
    const from = wallClockMs();
    const verdict = { availability: { kind: 'gap', totalMs: outageMs } };
    const window = {
      view: {
        outages: [{ from, to: from + outageMs }],
        failovers: [],
        faultResult: { startedAt: from, verdict },
      },
      assert: (_property: number, holds: boolean, text: string) => holds || violations.push(text),
    };
    await scenario(bounds, (reply) => bounds.follow(window, reply, 400));
    bounds.check(window);
    return violations;
  });
}

test.each([
  { sessionAtMs: 3200, outageMs: 3200, isAccepted: true },
  { sessionAtMs: 3200, outageMs: 2600, isAccepted: false },
  { sessionAtMs: 800, outageMs: 800, isAccepted: false },
  { sessionAtMs: null, outageMs: 3200, isAccepted: false },
])(
  'for a wait of 4 s with a session at $sessionAtMs ms, accepts an outage of $outageMs ms: $isAccepted',
  async ({ sessionAtMs, outageMs, isAccepted }) => {
    const violations = await violationsOfOutage(outageMs, (bounds, follow) => {
      if (sessionAtMs !== null) setTimeout(() => bounds.sessionOpened(), sessionAtMs);
      return follow(sleep(4000).then(() => true));
    });
    expect(violations).toEqual(
      isAccepted
        ? []
        : [
            `writes waited for 4000 ms, but outages cover ${outageMs} ms`,
            expect.stringContaining(`the verdict is ${outageMs} ms`),
          ],
    );
  },
);

test.each([
  { write: 'the write that timed out', sentAtMs: 1000, replies: 1, isAccepted: true },
  { write: 'a second write', sentAtMs: 1000, replies: 2, isAccepted: false },
  { write: 'a write after the timeout', sentAtMs: 2100, replies: 1, isAccepted: false },
  { write: 'a write of the console', writer: 'console', sentAtMs: 1000, replies: 1, isAccepted: false },
])(
  'accepts the reply to $write inside an outage: $isAccepted',
  async ({ writer = 'load', sentAtMs, replies, isAccepted }) => {
    const violations = await violationsOfOutage(5000, async (bounds) => {
      const sentAt = wallClockMs() + sentAtMs;
      await sleep(2000);
      bounds.observe({ workload: { unknown: 1 }, nodes: [] });
      await sleep(1500);
      for (let count = 0; count < replies; count++) bounds.acknowledged(writer, sentAt);
    });
    expect(violations).toEqual(
      isAccepted ? [] : ['a write succeeded from 3500 to 3500 ms of an outage of 5000 ms'],
    );
  },
);

test.each([
  { replies: 'a discarded reply', unknown: 1, isAccepted: true },
  { replies: 'no timeout', unknown: 0, isAccepted: false },
])(
  'after $replies, accepts a write of the witness before the next reply: $isAccepted',
  async ({ unknown, isAccepted }) => {
    const violations = await violationsOfOutage(1700, async (bounds) => {
      const startedAt = wallClockMs();
      await sleep(300);
      bounds.observe({ workload: { unknown }, nodes: [] });
      bounds.acknowledged('load', startedAt);
      await sleep(700);
      bounds.succeeded(startedAt + 600, 2);
      await sleep(700);
      bounds.acknowledged('load', startedAt + 900);
    });
    expect(violations).toEqual(
      isAccepted ? [] : ['a write succeeded from 600 to 1000 ms of an outage of 1700 ms'],
    );
  },
);
