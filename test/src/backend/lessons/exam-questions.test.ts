// Goals that list their moves, and questions with several right answers.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { stepObstacles } from '../../../../src/renderer/model/cluster/node-requests.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';
import { decodeWork, encodeWork } from '../../../../src/shared/lessons/work-format.ts';
import { modeOf } from '../../../../src/shared/mode.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';
import { openSandbox } from '../steps/sandbox.ts';

const HEAD = 'title: Exam\nsandbox: paper\nsteps:\n';
const GOAL = `${HEAD}- {goal: Elect n2., allow: [timeout, settle, read], solution: [timeout n2, settle], expect: n2 leads}`;
const QUESTION = `${HEAD}- {ask: Which persist?, options: [Term, Role, Vote], answer: [3, 1], because: Figure 2.}`;
const REASON = 'This goal allows only these moves: timeout, settle, read.';

async function start(text) {
  const { host: own } = await openSandbox(3);
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  const view = () => host.call('cluster:view', undefined);
  await host.call('lesson:start', { text, fileName: 'exam.lesson.yaml' });
  if ((await view()).lesson.waitsFor === 'next') await host.call('lesson:next', {});
  const work = async () => decodeWork((await host.call('lesson:work', { kept: [] })).work);
  return { host, view, work, type: (line) => host.call('console:execute', { line }) };
}

async function grade(text, work) {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-exam-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'exam.lesson.yaml');
  writeFileSync(file, text);
  const link = `#lesson=exam&work=${encodeWork(work)}`;
  return JSON.parse((await runHere(['lesson', file, '--link', link, '--json'])).stdout);
}

test('the window and the checker accept only the moves that a goal allows', async () => {
  const { host, view, work, type } = await start(GOAL);
  for (const line of ['set x 1', 'at n1 set x 1', 'kill n1', 'campaign n2'])
    expect(await type(line)).toMatchObject({ ok: false, lines: [{ text: REASON }] });
  const mode = modeOf(await host.call('app:info', undefined), await view());
  expect(stepObstacles(1, mode, await view())).toEqual({ write: REASON, retry: REASON });
  for (const line of ['timeout n1', 'undo', 'timeout n2', 'settle']) expect((await type(line)).ok).toBe(true);
  const solved = await work();
  expect((await type('kill n1')).ok).toBe(true);
  expect((await grade(GOAL, solved)).goals).toMatchObject([{ result: 'reached' }]);
  solved.revisions[0].tasks[0].work.attempts[0].moves.unshift({ line: 'kill n1', ok: true });
  expect((await grade(GOAL, solved)).goals).toMatchObject([
    { result: 'invalid', reason: expect.stringContaining(REASON) },
  ]);
});

test.each([
  [[1, 3], 'correct'],
  [[1], 'wrong'],
  [[1, 2, 3], 'wrong'],
])('the choice %j of the right answers 1 and 3 is %s', async (choice, result) => {
  const { host, work } = await start(QUESTION);
  await expect(host.call('lesson:next', { choice: [1, 4] })).rejects.toThrow('There is no option 4');
  await host.call('lesson:next', { choice });
  expect((await grade(QUESTION, await work())).answers).toMatchObject([
    { chosen: choice, correct: [1, 3], result },
  ]);
});

test.each([
  ['with', QUESTION, 'skipped'],
  ['without', removeSolutions(parseLesson(QUESTION), () => {}), 'unanswered'],
])('a question can be skipped in a lesson %s solutions', async (_, text, result) => {
  const { host, view } = await start(text);
  await host.call('lesson:next', { choice: 'skip' });
  expect((await view()).lesson.stop.prompt.kind === 'answer').toBe(result === 'skipped');
  while ((await view()).lesson.waitsFor === 'next') await host.call('lesson:next', {});
  expect((await view()).lesson.summary.answers).toMatchObject([{ chosen: null, result }]);
});

test.each([
  [GOAL.replace('read', 'set'), '"allow" must be a list'],
  [GOAL.replace('settle, read', 'deliver'), 'the solution cannot use "settle"'],
  [QUESTION.replace('[3, 1]', '[1, 4]'), 'from 1 to 3'],
  [QUESTION.replace('[3, 1]', '[]'), 'from 1 to 3'],
])('an invalid list is rejected (%#)', (text, message) => {
  expect(() => parseLesson(text)).toThrow(message);
});
