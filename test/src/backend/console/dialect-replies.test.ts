// Redis, etcdctl and JSON lines against running nodes.
import { expect, test } from 'vitest';
import { openSandbox } from '../steps/sandbox.ts';

test('the lines get their replies, and a link reproduces their moves', async () => {
  const [sender, receiver] = [await openSandbox(), await openSandbox()];
  await sender.run('rule forwarding on, timeout n1, settle');
  for (const [line, reply] of [
    ['at leader put u {"a": 1,  "b": 2}', 'OK'],
    ['strlen u', '17'],
    ['mset a 1 b 2', 'OK, 2 keys'],
    ['{"command": "incr", "key": "a", "by": 4}', '5'],
    ['exists a b c', '2'],
    ['type c', 'none'],
    ['pttl a', '-1'],
    ['pttl c', '-2'],
    ['expireat a 4000000000', 'OK'],
    ['expiretime a', '4000000000'],
    ['keys [ab]', expect.stringMatching(/^a\W+b\W+2 keys$/)],
    ['getdel b', expect.stringContaining('delete b: OK')],
    ['expire a 0', 'OK'],
    ['at n2 dbsize', '1'],
    ['scan 0', expect.stringContaining('run "scan" to list all keys')],
  ] as const) {
    expect((await sender.execute(line)).ok, line).toBe(true);
    await sender.run('settle');
    expect.soft((await sender.view()).step?.finished?.at(-1)?.text, line).toEqual(reply);
  }
  const link = (await sender.host.call('link:create', undefined)).replace('sandbox=', '');
  await receiver.host.call('sandbox:load', { link });
  expect(await receiver.state()).toEqual(await sender.state());
});
