// What a task of the node's program said, however late its streams bring it.
import { PassThrough } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { finishTask } from '../../../../src/cluster/local/node-task.ts';

afterEach(() => {
  vi.useRealTimers();
});

it('the line of a task that ended seconds ago is not lost', async () => {
  vi.useFakeTimers();
  const out = new PassThrough();
  const finished = finishTask({ out, error: null }, (onExit) => onExit(0));
  await vi.advanceTimersByTimeAsync(5000);
  out.write('{"index":7}\n');
  expect(await finished).toBe('{"index":7}\n');
});

it('nor is it when the host takes the listeners off at the exit, as Electron does', async () => {
  const [out, error] = [new PassThrough(), new PassThrough()];
  const take = (code: number) =>
    finishTask({ out, error }, (onExit) => {
      onExit(code);
      for (const stream of [out, error]) stream.removeAllListeners();
    });
  const finished = take(0);
  setImmediate(() => out.write('{"index":7}\n'));
  expect(await finished).toBe('{"index":7}\n');
  const failed = take(1);
  setImmediate(() => error.write('the log is empty\n'));
  await expect(failed).rejects.toThrow('the log is empty');
});

it('a task that failed is told by its last words', async () => {
  const error = new PassThrough();
  const finished = finishTask({ out: null, error }, (onExit) => onExit(1));
  error.end('the log is empty\n');
  await expect(finished).rejects.toThrow('the log is empty');
});
