// A lesson without its solutions: writing it, taking it, and grading the work against the complete file.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';
import { openSandbox } from '../steps/sandbox.ts';

const LESSON = `title: Homework # secret
sandbox: paper
earlier-checksums: [secret]
steps:
  - goal: Elect two leaders.
    rule: one-vote
    solution: [timeout n3, timeout n2, settle]
    expect: &secret [violates oneLeaderATerm]
  - do: logs 1 | 1 | 1
  - goal: Elect n1.
    solution: [timeout n1, settle]
    expect: n1 leads
  - ask: Which?
    options: [1.50, 007, null]
    answer: [1, 3]
    because: secret
`;
const handout = (text = LESSON): string => removeSolutions(parseLesson(text), () => {});

test('the handout keeps the question and nothing that solves the lesson', () => {
  expect(handout()).not.toMatch(/secret|timeout|settle|answer/);
  expect(parseLesson(handout()).steps[3]?.question).toMatchObject({
    options: ['1.50', '007', 'null'],
    multiple: true,
  });
});

const TWO_CONDITIONS = `title: Conditions
sandbox: paper
steps:
  - goal: Replace a node.
    solution: [kill n3, timeout n2, settle]
    expect: [n3 is dead, n2 leads]
`;

test.each([
  ['the complete lesson', TWO_CONDITIONS, true],
  ['a handout', handout(TWO_CONDITIONS), false],
  ['a handout that allows it', handout(`conditions: true\n${TWO_CONDITIONS}`), true],
])('whether %s names the conditions of a goal', async (_, text, isNamed) => {
  const { host: own } = await openSandbox(3);
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  const seen = [];
  const after = async (call, argument) => {
    await host.call(call, argument);
    seen.push((await host.call('cluster:view', undefined)).lesson);
    return seen.at(-1);
  };
  const move = async (line) => (await after('console:execute', { line })).stop.prompt;
  await after('lesson:start', { text });
  await after('lesson:next', {});
  expect((await move('kill n3')).checks.map(({ held }) => held)).toEqual(isNamed ? [true, false] : []);
  await after('lesson:solve', undefined);
  expect((await after('lesson:next', {})).summary.goals).toMatchObject([{ result: 'notReached' }]);
  await after('lesson:back', { step: 1 });
  await move('kill n3');
  expect((await move('timeout n2')).solvedBy).toBeNull();
  expect((await move('settle')).solvedBy).toBe('reader');
  expect(/n3 is dead|n2 leads/.test(JSON.stringify(seen))).toBe(isNamed);
});

test.each(['say: Next', 'expect: a leader'])('a check after a goal needs a reset, not "%s"', (step) => {
  expect(() => handout(LESSON.replace(/do: logs.*/, step))).toThrow(
    /goal in line 5.*"sandbox reset" or "logs"/,
  );
});

test.each([
  [['lesson:solve'], 'notAttempted'],
  [
    ['lesson:solve', 'lesson:back', 'timeout n3', 'timeout n2', 'settle', 'lesson:next', 'lesson:next'],
    'reached',
  ],
])('after %j, the complete lesson grades the first goal as %s', async (actions, result) => {
  const { host: own } = await openSandbox(4);
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  await host.call('lesson:start', { text: handout() });
  for (const line of [
    'lesson:next',
    ...actions,
    'timeout n1',
    'deliver n1 n2',
    'deliver n2 n1',
    'lesson:next',
  ]) {
    if (line.startsWith('lesson:')) await host.call(line, line === 'lesson:next' ? {} : undefined);
    else await host.call('console:execute', { line });
  }
  await host.call('lesson:next', { choice: [1, 3] });
  await host.call('lesson:next', {});
  const { lesson } = await host.call('cluster:view', undefined);
  expect(lesson?.ended).toEqual({
    held: true,
    why: null,
    skippedGoals: result === 'reached' ? undefined : 1,
  });
  const saved = await host.call('lesson:work', { kept: [] });
  const directory = mkdtempSync(join(tmpdir(), 'homework-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'week.yaml');
  writeFileSync(file, LESSON.replace(' # secret', ''));
  const { stdout } = await runHere(['lesson', file, '--json', '--link', `#lesson=week&work=${saved?.work}`]);
  expect(JSON.parse(stdout)).toMatchObject({
    answers: [{ result: 'correct' }],
    goals: [{ result, solution: 'unseen' }, { result: 'reached' }],
  });
});

test.each([
  ['Continue', Array(6).fill('lesson:next')],
  ['Summary', ['lesson:summary']],
])('after one answer is corrected, %s keeps the later goal and answer', async (_, calls) => {
  const { host: own } = await openSandbox(3);
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  const question = '  - {ask: Which?, options: [A, B], answer: 1, because: A.}\n';
  const goal = '  - {goal: Elect n1., solution: [timeout n1, settle], expect: n1 leads}\n';
  await host.call('lesson:start', {
    text: handout(`title: Week\nsandbox: paper\nsteps:\n${question}${goal}${question}`),
  });
  const view = async () => (await host.call('cluster:view', undefined)).lesson;
  const answer = async (choice: number) => {
    while ((await view()).waitsFor === 'next') await host.call('lesson:next', {});
    await host.call('lesson:next', { choice });
    while ((await view()).waitsFor === 'next') await host.call('lesson:next', {});
  };
  await answer(2);
  await expect(host.call('lesson:summary', undefined)).rejects.toThrow('no summary');
  for (const line of ['timeout n1', 'settle']) await host.call('console:execute', { line });
  await answer(2);
  await host.call('lesson:back', { step: 1 });
  await answer(1);
  for (const call of calls) await host.call(call, call === 'lesson:next' ? {} : undefined);
  expect(await view()).toMatchObject({
    ended: { held: true },
    summary: { answers: [{ chosen: 1 }, { chosen: 2 }], goals: [{ result: 'reached' }] },
  });
});
