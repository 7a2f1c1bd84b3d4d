import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { SILENT_LOG } from '../../../../engine/platform/log.ts';
import { ClientPort } from '../../../../engine/replica/requests/client-port.ts';

function unused(): never {
  throw new Error('no client sends anything');
}

test('a stream of new connections postpones the driver for a bounded time', () => {
  const port = new ClientPort({
    clock: PROCESS_CLOCK,
    log: SILENT_LOG,
    serve: unused,
    serveHttp: unused,
    onClosed: () => {},
  });
  const acceptAt = (now: number) => {
    port.accept(Object.assign(new PassThrough(), { destroySoon: () => {} }));
    return port.isAccepting(now);
  };
  expect(port.isAccepting(0)).toBe(false);
  expect([0, 6, 12, 18, 24, 30].map(acceptAt)).toEqual([true, true, false, true, true, false]);
  expect(acceptAt(31)).toBe(true);
  expect(port.isAccepting(32)).toBe(false);
  port.close();
});
