// Retries, snapshots and membership changes in a sandbox. The built-in lessons cover their usual course.
import { expect, it } from 'vitest';
import { openSandbox, type Sandbox } from './sandbox.ts';

const ELECT = 'timeout n1, settle';

async function read({ run, view }: Sandbox, key: string): Promise<string | undefined> {
  await run(`get ${key}, settle`);
  return (await view()).step?.finished?.at(-1)?.text;
}

it('deduplicates a retry through a follower, and after a snapshot and a restart', async () => {
  const sandbox = await openSandbox();
  await sandbox.run(
    `rule forwarding on, ${ELECT}, incr x, incr x, settle, retry n2, settle, snapshot n1, restart n1, ${ELECT}`,
  );
  await sandbox.run('retry, settle');
  expect(await read(sandbox, 'x')).toBe('2');
});

it('does not report a stale read after the retry of a write that was overwritten', async () => {
  const sandbox = await openSandbox();
  await sandbox.run(
    `rule forwarding on, ${ELECT}, at n2 set x first, set x second, deliver n1 n3, deliver n3 n1, settle`,
  );
  await sandbox.run('retry, settle');
  expect(await read(sandbox, 'x')).toBe('"first"');
  expect((await sandbox.view()).step?.violations).toEqual([]);
});

it('has no write to retry after a rejected write or an undo', async () => {
  const { run, execute } = await openSandbox();
  await run('rule forwarding on');
  await execute('at n1 set x 1');
  await expect(run('retry n1')).rejects.toThrow('no write to retry');
  await expect(run(`${ELECT}, set x 1, undo, retry`)).rejects.toThrow('no write to retry');
});

it.each(['restart n1', 'power-cut n1, restart n1'])(
  'keeps the entries around a snapshot that were written without fsync: %s',
  async (restart) => {
    const { run, view } = await openSandbox();
    await run(`rule fsync-before-reply off, ${ELECT}, set x 1, settle, set x 2, snapshot n1, ${restart}`);
    expect((await view()).nodes[0]?.status?.raft).toMatchObject({ lastIncludedIndex: 1, lastIndex: 2 });
  },
);

it('discards unsynced entries when it installs a snapshot', async () => {
  const { run, view } = await openSandbox();
  await run(`rule fsync-before-reply off, ${ELECT}, set x 1, settle, kill n3, set x 2, set x 3, settle`);
  await run('snapshot n1, set x 4, restart n3, settle, restart n3');
  expect((await view()).nodes[2]?.status?.raft).toMatchObject({ lastIncludedIndex: 3, lastIndex: 4 });
});

it('starts no node for a rejected member, and removes an added node on undo', async () => {
  const { run, view } = await openSandbox();
  const count = async () => (await view()).nodes.length;
  await expect(run(`${ELECT}, member add`)).rejects.toThrow('has not committed an entry');
  expect(await count()).toBe(3);
  await run('set x 1, settle, member add');
  expect(await count()).toBe(4);
  await run('undo');
  expect(await count()).toBe(3);
});

it('replays a promotion, a removal and an election in which the new voter wins', async () => {
  const { run, view, state } = await openSandbox();
  await run(`${ELECT}, set x 1, settle, snapshot n1, member add, settle, member promote n4, settle`);
  await run('member remove n2, settle, kill n1, timeout n4, settle, set x 2, settle');
  const before = await state();
  await run('undo, redo');
  expect(await state()).toEqual(before);
  const { nodes, step } = await view();
  expect(nodes[3]?.status?.raft).toMatchObject({
    role: 'leader',
    commitIndex: 7,
    configuration: { voters: [1, 3, 4] },
  });
  expect(step?.violations).toEqual([]);
});

it("makes moves of the window's membership calls, and saves them for the initial nodes", async () => {
  const { host, run } = await openSandbox();
  await run(`${ELECT}, set x 1, settle`);
  expect(await host.call('command', { command: { type: 'memberAdd', nodeId: null } })).toMatchObject({
    isPending: true,
  });
  await expect(run('member promote n4')).rejects.toThrow('in progress');
  expect(await host.call('lesson:draft', undefined)).toMatch(/nodes: 3\n.*member add n4/s);
});

it('names the moves that a leader needs before it accepts a membership change', async () => {
  const { run } = await openSandbox();
  await expect(run(`${ELECT}, member add`)).rejects.toThrow('Write a value and settle first');
  await run('rule heartbeat-messages on, rule pipelining on, set x 1, settle, member add, settle, kill n2');
  await expect(run('member promote n4')).rejects.toThrow('Time out n1 and settle first');
  await run('timeout n1, settle, member promote n4');
});
