import { expect, onTestFinished, test } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { logsOf as nodeLogsOf } from '../../../../src/drawings/logs/node-logs.ts';
import { type PossibleVotes, possibleVotes } from '../../../../src/renderer/features/log/possible-votes.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';

const FIGURE_7 = '1114455666 111445566 1114 11144556666 111445566677 1114444 11122233333'
  .split(' ')
  .map((log) => [...log].join(' '))
  .join(' | ');

async function logsOf({ view }: Pick<Sandbox, 'view'>): Promise<string | undefined> {
  return (await view()).step?.logs
    ?.map(({ entries }) => entries.map(({ term }) => term).join(' ') || '-')
    .join(' | ');
}

test.each(['paper', true] as const)(
  'logs leaves the documented state in a sandbox of kind %s',
  async (kind) => {
    const { run, view } = await openSandbox(3, kind);
    await run('timeout n1, settle, set x 1, kill n2, rule pre-vote on, rule election-restriction = "false"');
    const before = (await view()).step;
    await run('logs 1 1 2 | 1 1 | 1 3');
    const { nodes, step } = await view();
    expect(nodes.map(({ status }) => status?.raft)).toMatchObject(
      [1, 2, 3].map((votedFor) => ({
        role: 'follower',
        currentTerm: 5,
        votedFor,
        leaderId: 0,
        commitIndex: 0,
      })),
    );
    expect(step?.logs?.map(({ entries }) => entries.map(({ command }) => command).join(' '))).toEqual([
      'k1←1 k2←1 k3←2',
      'k1←1 k2←1',
      'k1←1 k2←3',
    ]);
    expect(step).toMatchObject({
      held: [],
      requests: [],
      violations: [],
      rules: before?.rules,
      edits: before?.edits,
      moves: { count: 7, timeMs: 0 },
    });
    await run('rule election-restriction on, timeout n3');
    expect((await view()).step?.held.map(({ id }) => id)).toEqual([1, 2]);
    await run('settle, set x 2, settle, get k2, settle');
    expect((await view()).step).toMatchObject({
      violations: [],
      requests: [
        { identity: { clientId: 1 }, result: { kind: 'ok' } },
        { result: { text: expect.stringContaining('3') } },
      ],
    });
  },
);

test('logs can be undone and redone, and impossible logs change nothing', async () => {
  const { run, state } = await openSandbox();
  await run('timeout n1, settle, set x 1');
  const before = await state();
  await expect(run('logs 1 | 2 | 3')).rejects.toThrow(/impossible.*term 3/);
  await expect(run('logs 1 | 1 | 1 | 1')).rejects.toThrow('"sandbox 4"');
  expect(await state()).toEqual(before);
  await run('logs [1] [1,2] | []');
  const after = await state();
  await run('undo');
  expect(await state()).toEqual(before);
  await run('redo');
  expect(await state()).toEqual(after);
});

test('the logs of Figure 7 replace a smaller sandbox and keep its rules', async () => {
  const host = createSwitchableHost({
    own: (await openSandbox()).host,
    attach: () => Promise.reject(new Error('The test does not attach.')),
  });
  onTestFinished(() => host.close());
  for (const line of ['sandbox 3', 'rule one-vote off', `logs ${FIGURE_7}`])
    expect(await host.call('console:execute', { line })).toMatchObject({ ok: true });
  const view = () => host.call('cluster:view', undefined);
  expect(await logsOf({ view })).toBe(FIGURE_7);
  expect((await view()).step).toMatchObject({ rules: { 'one-vote': false }, violations: [] });
  expect(await host.call('console:execute', { line: 'logs 1 | 1 | 1' })).toMatchObject({ ok: false });
  expect(await logsOf({ view })).toBe(FIGURE_7);
  await host.call('console:execute', { line: 'logs 1 | 1 | 1 --discard' });
  expect(await logsOf({ view })).toBe('1 | 1 | 1');
});

test.each(['on', 'off', '= "lastLogIndex >= myLastIndex"'])(
  'the predicted votes are those of an election with the restriction %s',
  async (rule) => {
    const { run, view } = await openSandbox();
    await run(`logs 1 1 2 | 1 1 | 1 3, rule election-restriction ${rule}`);
    const start = await view();
    const actual: PossibleVotes[] = [];
    for (const nodeId of [1, 2, 3]) {
      await run(`timeout n${nodeId}, deliver all, deliver all`);
      const { nodes } = await view();
      const voters = nodes.flatMap(({ status }) => (status?.raft.votedFor === nodeId ? status.nodeId : []));
      actual.push({ nodeId, voters, canWin: nodes[nodeId - 1]?.status?.raft.role === 'leader' });
      await run('drop all');
    }
    expect(possibleVotes(start, nodeLogsOf(start))).toEqual(actual);
  },
);
