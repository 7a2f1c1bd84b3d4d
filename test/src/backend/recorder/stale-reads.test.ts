import { expect, test } from 'vitest';
import type { KeyClient } from '../../../../src/backend/console/console-keys.ts';
import { StaleReads } from '../../../../src/backend/recorder/stale-reads.ts';

/** Each word is a write that is acknowledged (`a`) or stays pending (`a?`). A read then returns `value`. */
async function findingsOf(writes: string, value: string | null): Promise<string[]> {
  const found: string[] = [];
  const checker = new StaleReads((message) => found.push(message));
  const result = { error: null, value, revision: value === null ? null : 1, receipt: { nodeId: 1 } };
  const client = (reply: Promise<unknown>) => checker.observe({ run: () => reply } as unknown as KeyClient);
  for (const word of writes.split(' ')) {
    const set = { command: 'set', key: 'x', value: word.replace('?', '') } as const;
    if (word.endsWith('?')) void client(new Promise(() => {})).run(set);
    else await client(Promise.resolve(result)).run(set);
  }
  await client(Promise.resolve(result)).run({ command: 'get', key: 'x' });
  return found;
}

test.each([
  ['a b', 'a', 1],
  ['a', null, 1],
  ['a b', 'b', 0],
  ['a b?', 'a', 0],
  ['a? b', 'a', 0],
  ['a b a', 'a', 0],
  ['a?', null, 0],
])('after the writes %s, a read of %s gives %i findings', async (writes, value, count) => {
  expect(await findingsOf(writes, value)).toHaveLength(count);
});
