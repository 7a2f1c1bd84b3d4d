import { expect, it } from 'vitest';
import { openSandbox } from './sandbox.ts';

async function edited(rule: string, expression: string, script: string) {
  const sandbox = await openSandbox();
  await sandbox.run(`rule ${rule} = "${expression}"`);
  await sandbox.run(script);
  const raftOf = async (id: number) => (await sandbox.view()).nodes[id - 1]?.status?.raft;
  return { ...sandbox, raftOf };
}

it.each([
  ['isCurrentTerm || isVotedFor || isLog', { currentTerm: 1, votedFor: 1, lastIndex: 1 }],
  ['isCurrentTerm || isLog', { currentTerm: 1, votedFor: 0, lastIndex: 1 }],
  ['isVotedFor || isLog', { currentTerm: 0, votedFor: 1, lastIndex: 1 }],
  ['isCurrentTerm || isVotedFor', { currentTerm: 1, votedFor: 1, lastIndex: 0 }],
])('a restart with the persistence %s loses the rest for good', async (expression, state) => {
  const { run, raftOf } = await edited(
    'persistence',
    expression,
    'timeout n1, settle, set x 1, settle, kill n2, restart n2',
  );
  expect(await raftOf(2)).toMatchObject(state);
  await run('rule persistence on, kill n2, restart n2');
  expect(await raftOf(2)).toMatchObject(state);
});

it('entries that a delayed request has deleted do not return at a restart', async () => {
  const script =
    'timeout n1, settle, timeout n1, at n1 set x 1, deliver 11, deliver n2 n1, timeout n1, deliver 14, deliver n1 n2, kill n2, restart n2';
  expect(await (await edited('truncation', 'true', script)).raftOf(2)).toMatchObject({
    lastIndex: 0,
    refetching: null,
  });
});

it('a vote that was kept from an earlier term is not attributed to the current one', async () => {
  const { run } = await edited('vote-reset', 'false', 'timeout n1, settle, timeout n2');
  expect(await run('deliver n2 n3')).toContain('still holds a vote for n1.');
});

it('a commit index beyond the log is a violation, and the node continues', async () => {
  const { view, raftOf } = await edited('follower-commit', 'lastNewIndex + 1', 'timeout n1, settle');
  expect((await view()).step?.violations).toMatchObject([
    {
      rule: 'impossibleState',
      message: expect.stringContaining('commit of 1 beyond'),
      edited: ['follower-commit'],
    },
  ]);
  expect(await raftOf(2)).toMatchObject({ commitIndex: 0 });
});

it('a rule without a switch cannot be turned off', async () => {
  const { ok, lines } = await (await openSandbox()).execute('rule quorum off');
  expect([ok, lines[0]?.text]).toEqual([false, expect.stringContaining('Edit it: rule quorum = "')]);
});
