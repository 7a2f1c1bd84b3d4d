// The deliveries that Play shows together.
import { expect, test } from 'vitest';
import { openSandbox } from './sandbox.ts';

test('the messages of a broadcast are concurrent, except one that cannot be delivered', async () => {
  const { run, view } = await openSandbox(5);
  await run('pause n5, timeout n1');
  expect((await view()).step?.moves?.concurrent).toBe(3);
  await run('play 3');
  const requests = (await view()).step?.held.filter(({ type }) => type === 'RequestVote');
  expect(requests?.map(({ to }) => to)).toEqual([5]);
});
