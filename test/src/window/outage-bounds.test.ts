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
