import { afterEach, expect, test, vi } from 'vitest';
import { whenAskedToStop } from '../../../../src/cli/common/stop-signals.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

test('a Ctrl-C that npm passes on too is one, and a later one insists', () => {
  const on = vi.spyOn(process, 'on').mockReturnThis();
  const now = vi.spyOn(performance, 'now');
  const calls: string[] = [];
  whenAskedToStop(
    () => calls.push('stop'),
    () => calls.push('insist'),
  );
  const listener = on.mock.calls.find(([signal]) => signal === 'SIGINT')?.[1];
  const callsAt = (ms: number) => {
    now.mockReturnValue(ms);
    listener?.('SIGINT');
    return calls.join();
  };
  expect([0, 20, 2000].map(callsAt)).toEqual(['stop', 'stop', 'stop,insist']);
});

test('Ctrl-Break requests a stop', () => {
  const on = vi.spyOn(process, 'on').mockReturnThis();
  const stop = vi.fn();
  whenAskedToStop(stop);
  on.mock.calls.find(([signal]) => signal === 'SIGBREAK')?.[1]('SIGBREAK');
  expect(stop).toHaveBeenCalledWith('SIGBREAK');
});
