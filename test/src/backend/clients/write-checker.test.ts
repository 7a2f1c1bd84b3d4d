// A write checker leaves the keys of others, does not write for ever, and calls only that a stop what was one.
import { afterEach, expect, test, vi } from 'vitest';
import { WriteChecker, type WriteCheckerClient } from '../../../../src/backend/clients/write-checker.ts';
import { waitUntil } from '../../../support/wait-until.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Writes until the next one is acknowledged. */
async function writing(): Promise<WriteChecker> {
  const client = {
    get: async () => null,
    set: async () => ({ receipt: { nodeId: 1, term: 1 } }),
  } as unknown as WriteCheckerClient;
  const checker = new WriteChecker({ client, prefix: 'lesson:' });
  checker.start();
  await waitUntil('a write', () => checker.acknowledged > 0);
  return checker;
}

test('only keys that it has written itself are removed, and others are not written', async () => {
  const found = {
    'lesson:00001': 'write 1',
    'lesson:00002': 'mine',
    'lesson:maths': 'write 3',
    'lesson:4': 'write 4',
  };
  const deleted: unknown[] = [];
  const written: string[] = [];
  const client = {
    async *scan() {
      for (const [key, value] of Object.entries(found)) yield { key, value };
    },
    get: async () => null,
    set: async (key: string) => {
      written.push(key);
      return { receipt: { nodeId: 1, term: 1 } };
    },
    txn: async ({ success }: { success: { key: string }[] }) =>
      void deleted.push(...success.map(({ key }) => key)),
  } as unknown as WriteCheckerClient;
  const checker = new WriteChecker({ client, prefix: 'lesson:' });
  await checker.removeKeys();
  expect(deleted).toEqual(['lesson:00001']);
  checker.start();
  await checker.stop();
  expect(written.slice(0, 2)).toEqual(['lesson:00001', 'lesson:00003']);
});

test('rests when its reader is away', async () => {
  const checker = await writing();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  let goOn = () => {};
  const reading = checker.restDuring(() => new Promise<void>((resolve) => (goOn = resolve)));
  vi.advanceTimersByTime(59_000);
  expect(checker.isWriting).toBe(true);
  vi.advanceTimersByTime(2_000);
  expect(checker.isWriting).toBe(false);
  goOn();
  await reading;
  expect(checker.isWriting).toBe(true);
  await checker.stop();
});

test('started twice, it writes no more than once', () => {
  const set = vi.fn(() => new Promise(() => {}));
  const client = { set } as unknown as WriteCheckerClient;
  const checker = new WriteChecker({ client, prefix: 'lesson:' });
  checker.start();
  const { length } = set.mock.calls;
  checker.start();
  expect(set).toHaveBeenCalledTimes(length);
});
