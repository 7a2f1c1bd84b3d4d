// Named clients and stale reads, on a running cluster and in a sandbox.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { openSandbox } from '../steps/sandbox.ts';
import { allUp, host, leaderId, nodeIds, run, view, watch } from '../watch-backend.ts';

function onCluster(body: (follower: string) => Promise<void>): Promise<void> {
  return inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      await run('load stop');
      await body(`n${nodeIds().find((nodeId) => nodeId !== leaderId())}`);
    } finally {
      await host.close();
    }
  });
}

const fullText = ({ lines }) => lines.map(({ text, suffix = '' }) => text + suffix).join('\n');
const read = async (line: string) => fullText(await host.call('console:execute', { line }));

test("a client's command waits for its own earlier ones, and for no other", () =>
  onCluster(async (follower) => {
    await run(`partition ${follower}`);
    const ended: string[] = [];
    const lines = [`alice: at ${follower} get x`, 'alice: set x 2', 'bob: set x 1', 'bob: get x'];
    const replies = await Promise.all(lines.map((line) => read(line).finally(() => ended.push(line))));
    expect(ended).toEqual([lines[2], lines[3], lines[0], lines[1]]);
    expect([replies[3], await run('get x')]).toEqual(['"1"', '"2"']);
  }));

test('each name has one session of its own', () =>
  onCluster(async () => {
    const indexAfter = async (line: string) => (await host.call('console:execute', { line })).receipt.index;
    const first = await indexAfter('alice: incr n');
    const indexes = [await indexAfter('alice: incr n'), await indexAfter('bob: incr n')];
    // Opening a session takes one entry.
    expect(indexes).toEqual([first + 1, first + 3]);
  }));

test('a reset discards the commands that a client has not sent', () =>
  onCluster(async (follower) => {
    await run(`partition ${follower}`);
    const replies = [read(`alice: at ${follower} get x`), read('alice: set x 1')];
    await sleep(500);
    await run('reset');
    expect((await Promise.all(replies))[1]).toContain('was not sent');
    await allUp();
    expect(await run('alice: get x')).toBe('(nil)');
  }));

test.each([
  ['set x new', true],
  ['bob: delete x', true],
  ['bulk-set y 1 x new', true],
  ['txn if x = other then set y 1 else append x !', true],
  ['txn if x = old then set y 1; get x', false],
  ['txn cas x other new; set y 1', false],
  ['cas x other new', false],
  ['set x new --only-if absent', false],
  ['expire x 1h', true],
  ['expire y 1h', false],
  ['bob: redis msetnx y 1 x new', false],
  ['bob: redis copy x y', false],
  ['bob: redis del y x', true],
  ['set y 1', false],
])('a stale read after %j reports a later write: %s', (line, isNewer) =>
  onCluster(async (follower) => {
    await run('set x old');
    await sleep(500);
    await run(`partition ${follower}`);
    await host.call('console:execute', { line, confirmed: true });
    const newer = isNewer ? '; a later write of this key had been acknowledged' : '';
    for (const client of ['', 'alice: '])
      expect(await read(`${client}at ${follower} get x --stale`)).toBe(
        `"old" (stale read from ${follower}${newer})`,
      );
    expect(await read('at leader get x --stale')).not.toContain('later');
    await sleep(1500);
    expect(view.judgement.broken).toBeNull();
  }),
);

test('in a sandbox, a stale read needs no message and is no violation, also after an undo', async () => {
  const { run, execute, view } = await openSandbox();
  await run('timeout n1, settle, alice: set x 1, settle, kill n1');
  expect(fullText(await execute('bob: at n2 get x --stale'))).toBe(
    '(nil) (stale read from n2; a later write of this key had been acknowledged)',
  );
  expect((await view()).step).toMatchObject({ violations: [], held: [] });
  await run('undo, undo, undo');
  expect(fullText(await execute('get x --stale'))).toBe('(nil) (stale read from n1)');
});

test("in a sandbox, a client's request is sent after the reply to its earlier one", async () => {
  const { run, view, state } = await openSandbox();
  await run('timeout n1, settle, alice: incr n');
  expect(await run('alice: incr n 10')).toContain('Queued behind "alice: incr n"');
  await run('bob: incr n 100, settle');
  expect((await view()).step.finished.map(({ line, text }) => `${line} = ${text}`)).toEqual([
    'alice: incr n = 1',
    'bob: incr n 100 = 101',
    'alice: incr n 10 = 111',
  ]);
  const settled = await state();
  await run('undo, redo');
  expect(await state()).toEqual(settled);
});
