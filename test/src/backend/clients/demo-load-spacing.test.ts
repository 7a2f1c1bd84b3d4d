// The timing of the demo load's writes, with a fake clock and clients that are acknowledged immediately.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Client } from '../../../../engine/client/client-api.ts';
import { DemoLoad } from '../../../../src/backend/clients/demo-load.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function start() {
  const times: number[] = [];
  const client = {
    set: async () => {
      times.push(performance.now());
      return { receipt: { nodeId: 1, term: 1 } };
    },
    close: () => undefined,
  } as unknown as Client;
  const load = new DemoLoad({
    marker: { read: () => null, write: () => undefined },
    isNewCluster: true,
    cluster: () => ({ clusterId: 'test', addresses: ['127.0.0.1:1'] }),
    dial: () => expect.unreachable(),
    client: () => client,
    observe: (real) => {
      real.close();
      return client;
    },
    random: () => 0,
    onStatus: () => undefined,
  });
  load.setWindowVisible('w', true);
  load.reportHealth(true);
  /** Returns the number of writes in the next second, and the number of instants at which they were sent. */
  const nextSecond = async (isHealthy: boolean) => {
    load.reportHealth(isHealthy);
    times.length = 0;
    await vi.advanceTimersByTimeAsync(1000);
    return { writes: times.length, groups: new Set(times).size };
  };
  return { load, times, nextSecond };
}

it('groups its writes only after the cluster has been healthy for two seconds, at the same rate', async () => {
  const { nextSecond } = start();
  expect(await nextSecond(true)).toEqual({ writes: 100, groups: 20 });
  expect(await nextSecond(false)).toEqual({ writes: 100, groups: 50 });
  expect(await nextSecond(true)).toEqual({ writes: 100, groups: 50 });
  expect(await nextSecond(true)).toEqual({ writes: 100, groups: 20 });
});

it('writes shortly before a command runs, and keeps the order of commands', async () => {
  const { load, times } = start();
  const silences = new Map<string, number>();
  const run = (name: string) =>
    load.withEvenWrites(async () => silences.set(name, performance.now() - (times.at(-1) ?? 0)));
  await vi.advanceTimersByTimeAsync(95);
  await Promise.all([run('kill'), run('heal'), vi.advanceTimersByTimeAsync(100)]);
  expect([...silences.keys()]).toEqual(['kill', 'heal']);
  expect(silences.get('kill')).toBeLessThanOrEqual(20);
});

it('rejects a waiting command when the app closes', async () => {
  const { load } = start();
  const rejection = expect(load.withEvenWrites(async () => 'done')).rejects.toThrow('closing');
  load.setPaused('closing', true);
  await Promise.all([rejection, vi.advanceTimersByTimeAsync(100)]);
});
