// The applied values and the client's requests in the view of a sandbox.
import { expect, it } from 'vitest';
import { openSandbox } from './sandbox.ts';

it('reports the values of each state machine, and the older values of a snapshot', async () => {
  const { run, view } = await openSandbox();
  await run('timeout n1, settle, kill n3, set x 1, settle, snapshot n1');
  await run(`set x ${'é'.repeat(40)}, settle, restart n3`);
  expect((await view()).nodes.map(({ status }) => status?.keyspace.preview)).toEqual([
    [['x', `${'é'.repeat(12)}…`]],
    [['x', '1']],
    [],
  ]);
  await run('timeout n1, settle');
  expect((await view()).step?.logs?.map(({ snapshotState }) => snapshotState?.preview)).toEqual([
    [['x', '1']],
    undefined,
    [['x', '1']],
  ]);
});

it('lists a redirect, a lost reply and a retry under one identity', async () => {
  const { run, execute, view } = await openSandbox();
  await run('timeout n1, settle');
  await execute('at n2 incr x');
  await run('retry n1, deliver all, kill n1, drop all, timeout n2, settle, retry n2, undo, retry n2, settle');
  const identity = { clientId: 1, serial: 1 };
  expect((await view()).step?.requests).toMatchObject([
    { nodeId: 2, identity, result: { kind: 'redirect', leaderId: 1 } },
    { nodeId: 1, identity, result: { kind: 'lost' } },
    { nodeId: 2, identity, result: { kind: 'ok', text: '1' } },
  ]);
});

it('does not count a rejected request as a move in a sandbox that forwards', async () => {
  const { execute, view } = await openSandbox(3, true);
  expect((await execute('at n2 set x 1')).ok).toBe(false);
  expect((await view()).step).toMatchObject({ requests: [], moves: { count: 0 } });
});

it('reports the outcome of a write to a deposed leader as unknown', async () => {
  const { run, view } = await openSandbox();
  await run('timeout n1, settle, set x 1, drop all, timeout n2, settle');
  expect((await view()).step?.requests).toMatchObject([{ result: { kind: 'unknown' } }]);
});
