import { expect, test } from 'vitest';
import { LineQueue } from '../../../../src/renderer/actions/line-queue.ts';

/** Begun lines, each with its way to end it. */
function openQueue() {
  const begun = new Map<string, () => void>();
  const run = (line: string) => new Promise<void>((resolve) => begun.set(line, resolve));
  const queue = new LineQueue(run, () => {});
  const end = async (line: string) => {
    begun.get(line)?.();
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { queue, end, begun: () => [...begun.keys()] };
}

test("what is typed about the cluster does not wait behind a key's command that hangs", () => {
  const { queue, begun } = openQueue();
  queue.submit('set a 1');
  queue.submit('get a');
  for (const line of ['heal', 'KILL leader', 'restart n1', 'fault n1 clear', 'unwatch', 'clear'])
    queue.submit(line);
  expect(begun()).toEqual([
    'set a 1',
    'heal',
    'KILL leader',
    'restart n1',
    'fault n1 clear',
    'unwatch',
    'clear',
  ]);
  expect(queue.waiting).toBe(1);
});

test("keys' commands and the lines of a paste keep their order", async () => {
  const { queue, end, begun } = openQueue();
  queue.submit('set a 1');
  queue.add(['kill leader', 'get a']);
  expect(begun()).toEqual(['set a 1']);
  await end('set a 1');
  expect(begun()).toEqual(['set a 1', 'kill leader']);
  await end('kill leader');
  await end('get a');
  expect(queue).toMatchObject({ waiting: 0 });
});
