// The errors of a playground whose worker does not start.
import { afterEach, expect, test, vi } from 'vitest';
import { createWorkerBridge } from '../../../../src/renderer/transport/worker-bridge.ts';
import type { PlaygroundData } from '../../../../src/shared/playground-page.ts';

const nativeNow = Date.now;
afterEach(() => {
  Date.now = nativeNow;
  vi.unstubAllGlobals();
});

test.each([
  ['is blocked by an exception', null, /Content Security Policy/],
  ['is blocked by an event', {}, /Content Security Policy/],
  ['has a script error', { message: 'SyntaxError' }, /^SyntaxError. Reload/],
])('calls report a worker that %s', async (_, event, reason) => {
  vi.stubGlobal('URL', { createObjectURL: () => 'blob:worker' });
  vi.stubGlobal('document', new EventTarget());
  vi.stubGlobal('location', { hash: '' });
  vi.stubGlobal(
    'Worker',
    class {
      onerror = (_event: object): void => {};
      postMessage = vi.fn();
      constructor() {
        if (event === null) throw new Error('denied');
        queueMicrotask(() => this.onerror(event));
      }
    },
  );
  const bridge = createWorkerBridge({ worker: '' } as PlaygroundData);
  await expect(bridge.call('app:info', undefined)).rejects.toThrow(reason);
  await expect(bridge.call('cluster:view', undefined)).rejects.toThrow(reason);
});
