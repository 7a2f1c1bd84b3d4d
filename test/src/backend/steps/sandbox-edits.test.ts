import { expect, it } from 'vitest';
import { ruleLine } from '../../../../src/shared/console/commands/rule.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { draftSandboxLesson } from '../../../../src/shared/lessons/draft-sandbox-lesson.ts';
import { decodeSandbox, encodeSandbox } from '../../../../src/shared/link-format.ts';
import { openSandbox } from './sandbox.ts';

it('keeps an edit of several lines through undo, links and lessons', async () => {
  const { run, view, state } = await openSandbox();
  const expression = '// "one" \\n ≥\n\tvotedFor == 0';
  const command = { type: 'rule', rule: 'one-vote', isOn: true, expression } as const;
  const moves = [{ line: ruleLine(command), ok: true }];
  const line = decodeSandbox(encodeSandbox({ kind: 'paper', nodes: 3, moves })).moves[0]?.line ?? '';
  expect(parseConsoleLine(line)).toEqual({ ok: true, command });
  await run(`rule one-vote off, ${line}`);
  expect(draftSandboxLesson(moves, await view(), 'paper').steps[0].do).toContain(line);
  for (const discard of ['rule one-vote on', 'rule one-vote off', 'sandbox reset']) {
    await run(discard);
    expect((await state()).step.edits).toBeUndefined();
    await run('undo');
    expect((await state()).step).toMatchObject({
      rules: { 'one-vote': true },
      edits: { 'one-vote': expression },
    });
  }
});

it.each([
  ['rule one-vote = "N > 1"', 'Inputs: votedFor, candidateId.'],
  ['rule pre-vote = "true"', 'can only be turned on or off'],
  ['rule one-vote = votedFor == 0', 'in quotes'],
  ['rule one-vote="votedFor == 0"', 'Put spaces around ='],
])('rejects %s', (line, message) => {
  expect(parseConsoleLine(line)).toEqual({ ok: false, message: expect.stringContaining(message) });
});

it.each([
  ['one-vote', 'votedFor == candidateId', 'rejected the vote request of n1', '0 == 1'],
  ['election-restriction', 'lastLogIndex > myLastIndex', 'rejected the vote request of n1', '0 > 0'],
  ['consistency-check', 'prevLogTerm > 0', 'rejected the AppendEntries', '0 > 0'],
  ['current-term-commit', 'termAt(N) > currentTerm', 'n1 did not commit it', '1 > 1'],
])('explains a rejection by an edited %s', async (rule, expression, action, values) => {
  const { run, view } = await openSandbox();
  const write = rule === 'current-term-commit' ? ', set x 1, settle' : '';
  expect(await run(`rule ${rule} = "${expression}", timeout n1, settle${write}`)).toContain(
    `${action}. Edited rule: ${expression} is false (${values}). The paper's rule returns true. Rule: Edited: `,
  );
  const { step } = await view();
  expect(step?.held).toEqual([]);
  expect(step?.outcomes.flatMap(({ decisions = [] }) => decisions)).toContainEqual({
    rule,
    conditions: [{ expression, values, result: false }],
    result: false,
    paperResult: true,
  });
});

it('attributes a violation only to the edit that changed a decision', async () => {
  const { run, view } = await openSandbox();
  await run('rule one-vote = "votedFor == 0", rule election-restriction = "lastLogTerm >= myLastTerm"');
  const text = await run(
    'timeout n1, settle, set x 1, settle, partition n3, set x 2, settle, heal, timeout n3, settle',
  );
  expect(text).toContain('Edited: election-restriction');
  expect(text).not.toContain('Turned off');
  expect((await view()).step?.violations[0]?.allowedBy).toEqual(['election-restriction']);
});

it('ends a settle in which the leader retries forever', async () => {
  const { run, view } = await openSandbox(7, true);
  await run('rule consistency-check = "false", rule leader-noop on, timeout n1, settle');
  const { step } = await view();
  expect(step?.held).not.toEqual([]);
  expect(step?.outcomes.length).toBeLessThan(1020);
});
