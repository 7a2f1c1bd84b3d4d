// Between the panel's own cluster and another one: where the calls of the window go.
import { expect, test, vi } from 'vitest';
import type { WindowHost } from '../../../src/backend/backend.ts';
import { createSwitchableHost } from '../../../src/backend/switchable-backend.ts';

function fakeHost({ attached = null }: { attached?: object | null } = {}) {
  const call = vi.fn(async () => undefined);
  const close = vi.fn(async () => {});
  const host = { info: { attached }, call, onBatch: () => () => {}, close, killNow: () => {} };
  return { call, close, host: host as unknown as WindowHost };
}

test('what was permitted for another cluster is not done to the own one', async () => {
  const [own, other] = [fakeHost(), fakeHost({ attached: {} })];
  const host = createSwitchableHost({ own: own.host, attach: async () => other.host });
  const erase = () =>
    host.call('keys:delete', { filter: '', after: null, revision: 9, permitted: 'theirs' } as never);
  await host.call('cluster:attach', { target: '127.0.0.1:7001' });
  await erase();
  expect(other.call).toHaveBeenCalledTimes(1);
  await host.call('cluster:detach', undefined);
  await expect(erase()).rejects.toThrow('the window switched clusters');
  expect(own.call).not.toHaveBeenCalled();
});

test('what was permitted for the cluster that the panel was opened for is done there', async () => {
  const own = fakeHost({ attached: { id: 'theirs' } });
  const host = createSwitchableHost({ own: own.host, attach: async () => own.host });
  await host.call('node:lead', { nodeId: 2, probeKey: null, permitted: 'theirs' });
  expect(own.call).toHaveBeenCalledTimes(1);
});

test('a cluster that answers after somebody gave it up is left at once', async () => {
  const [own, slow] = [fakeHost(), fakeHost()];
  let answer = (_: WindowHost) => {};
  const attach = () =>
    new Promise<WindowHost>((resolve) => {
      answer = resolve;
    });
  const host = createSwitchableHost({ own: own.host, attach });
  const onSwitched = vi.fn();
  host.onSwitched?.(onSwitched);
  const attaching = host.call('cluster:attach', { target: '127.0.0.1:7001' });
  await host.call('cluster:attach', undefined);
  answer(slow.host);
  await expect(attaching).rejects.toThrow('was canceled');
  expect([onSwitched.mock.calls.length, slow.close.mock.calls.length]).toEqual([0, 1]);
});
