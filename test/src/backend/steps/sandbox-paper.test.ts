// The behavior of a paper sandbox that Figure 2 does not describe.
import { expect, it } from 'vitest';
import { openSandbox, type Sandbox } from './sandbox.ts';

async function openWithEntry(): Promise<Sandbox> {
  const sandbox = await openSandbox(3, 'paper');
  await sandbox.run('timeout n1, settle, set x 1, settle');
  return sandbox;
}

async function lastIndexes({ view }: Sandbox): Promise<(number | undefined)[]> {
  return (await view()).nodes.map(({ status }) => status?.raft.lastIndex);
}

it('confirms a read only with a reply to a request that was sent after the read arrived', async () => {
  const { run, view } = await openWithEntry();
  await run('timeout n1, deliver all, get x, deliver n2 n1, deliver n3 n1');
  expect((await view()).step?.pending).toHaveLength(1);
  await run('deliver n1 n2, deliver n2 n1');
  expect((await view()).step?.pending).toHaveLength(0);
});

it.each([
  ['paper', 'leader', 'became the leader'],
  [true, 'candidate', 'ignored the reply'],
] as const)(
  'with sandbox: %s, a vote after the rejection of an old request leaves a %s',
  async (kind, role, text) => {
    const { run, view } = await openSandbox(3, kind);
    expect(await run('timeout n1, timeout n1, deliver 3, deliver 1, deliver 6, deliver 5')).toContain(text);
    expect((await view()).nodes[0]?.status?.raft.role).toBe(role);
  },
);

it('replicates a log whose terms decrease', async () => {
  const sandbox = await openSandbox(3, 'paper');
  await sandbox.run('rule consistency-check off, timeout n1, settle, set x 1, set x 2, drop all');
  await sandbox.run('timeout n2, deliver all, deliver all, at n2 set x 3, drop all');
  await sandbox.run('timeout n1, deliver all, deliver all, drop n1 n3, settle');
  expect((await sandbox.view()).nodes[1]?.status?.raft.logTerms).toEqual([
    [1, 2],
    [2, 1],
  ]);
  await sandbox.run('timeout n2, settle');
  expect(await lastIndexes(sandbox)).toEqual([2, 2, 2]);
});

it('does not forward a read to the leader', async () => {
  const { execute, view } = await openWithEntry();
  await execute('at n2 get x');
  expect((await view()).step).toMatchObject({ held: [], pending: [] });
});

it('resends entries that a follower acknowledged and then lost', async () => {
  const sandbox = await openWithEntry();
  await sandbox.run(
    'rule fsync-before-reply off, set x 2, set x 3, deliver all, power-cut n2, restart n2, settle',
  );
  expect(await lastIndexes(sandbox)).toEqual([3, 1, 3]);
  await sandbox.run('timeout n1, settle');
  expect(await lastIndexes(sandbox)).toEqual([3, 3, 3]);
});

it.each([1, 8])('sends a snapshot to a follower that missed %i heartbeats', async (count) => {
  const sandbox = await openWithEntry();
  await sandbox.run(
    `kill n3, set x 2, settle, ${'timeout n1, settle, '.repeat(count)}snapshot n1, set x 3, settle`,
  );
  await sandbox.run('restart n3, timeout n1, settle');
  expect(await lastIndexes(sandbox)).toEqual([3, 3, 3]);
});

it.each([
  ['on', 'off'],
  ['off', 'on'],
])('repeats lost requests when pipelining changes from %s to %s', async (before, after) => {
  const sandbox = await openWithEntry();
  await sandbox.run(
    `rule pipelining ${before}, set x 2, set x 3, drop all, rule pipelining ${after}, timeout n1, settle`,
  );
  expect(await lastIndexes(sandbox)).toEqual([3, 3, 3]);
});
