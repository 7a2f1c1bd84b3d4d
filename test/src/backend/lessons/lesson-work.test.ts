// A student's work in a link: recording it, reopening it, and checking it with `lesson --link`.
import { expect, onTestFinished, test } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { decodeWork, encodeWork, parseFragment } from '../../../../src/shared/link-format.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';
import { openSandbox } from '../steps/sandbox.ts';

const CHALLENGE = 'challenge-one-vote';
const MOVES = ['timeout n3', 'timeout n2', 'settle'];

async function openPage(fragment = `lesson=${CHALLENGE}`) {
  // No lesson of this file fits four nodes, so each start uses a new temporary cluster.
  const { host: own } = await openSandbox(4);
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  const open = (link: string) => {
    const { kind: _, ...target } = parseFragment(link) ?? {};
    return host.call('lesson:start', { ...target, replace: true });
  };
  const link = () => host.call('link:create', undefined);
  /** Each action is a call, a link or a move. Returns the resulting link. */
  const act = async (...actions: string[]) => {
    for (const line of actions) {
      if (line.startsWith('lesson=')) await open(line);
      else if (line.startsWith('lesson:')) await host.call(line, line === 'lesson:next' ? {} : undefined);
      else await host.call('console:execute', { line });
    }
    return link();
  };
  await open(fragment);
  return { host, act, prompt: async () => (await host.call('cluster:view', undefined)).lesson?.stop?.prompt };
}

const check = (link: string, name = CHALLENGE, ...flags: string[]) =>
  runHere(['lesson', `lessons/${name}.lesson.yaml`, '--link', `file:///page.html#${link}`, ...flags]);

test.each([
  [[], { result: 'notAttempted' }],
  [['timeout n1'], { result: 'notReached' }],
  [['lesson:hint', ...MOVES], { result: 'reached', hints: 1, moves: MOVES }],
  [[...MOVES, 'lesson:next', 'kill n1'], { result: 'reached', solution: 'unseen' }],
  [[...MOVES, 'lesson:back', 'lesson:solve'], { result: 'reached', solution: 'shownAfter' }],
  [['lesson:solve'], { result: 'notAttempted', solution: 'shown' }],
  [['lesson:solve', 'lesson:restart', ...MOVES], { result: 'assisted' }],
  [
    [`lesson=${CHALLENGE}&step=2`, `lesson=${CHALLENGE}`, ...MOVES],
    { result: 'assisted', solution: 'skipped' },
  ],
])('the link after %j restores the work and is reported as %j', async (actions, goal) => {
  const student = await openPage();
  const link = await student.act(...actions);
  const teacher = await openPage(link);
  expect([await teacher.prompt(), await teacher.act()]).toEqual([await student.prompt(), link]);
  const { code, stdout } = await check(link, CHALLENGE, '--json');
  expect([code, JSON.parse(stdout).goals]).toMatchObject([goal.result === 'reached' ? 0 : 1, [goal]]);
});

test("an earlier link does not erase help, and another student's link does not inherit it", async () => {
  const { act } = await openPage();
  const earlier = await act('timeout n3');
  const link = await act('lesson:hint', 'lesson:solve', earlier, 'timeout n2', 'settle');
  expect((await check(link)).stdout).toContain('Not counted: 3 moves, 1 hint, Show me used');
  const other = await (await openPage()).act(...MOVES);
  expect(await act(other)).toBe(other);
});

test('the first answer is reported and restored, and a lesson without goals is no pass', async () => {
  const { host, act, prompt } = await openPage('lesson=first-election');
  while ((await prompt())?.kind !== 'question') await act('lesson:next');
  await host.call('lesson:next', { choice: 1 });
  await act('lesson:back');
  await host.call('lesson:next', { choice: 2 });
  const link = await act();
  const { code, stdout } = await check(link, 'first-election', '--json');
  expect([code, JSON.parse(stdout).answers[0].chosen]).toEqual([1, 1]);
  expect(await (await openPage(link)).prompt()).toMatchObject({ chosen: 1 });
});

test.each([
  ['no leader', 1],
  ['n1 has term 1', 0],
])('the goal "%s" gets %i warnings that it holds before any move', async (goal, count) => {
  const { host } = await openSandbox(3);
  const lesson = parseLesson(
    `{ title: T, about: A, sandbox: paper, steps: [{ goal: G, solution: timeout n1, expect: ${goal} }] }`,
  );
  const kinds: string[] = [];
  await host.rehearse(
    lesson,
    () => {},
    ({ kind }) => kinds.push(kind),
  );
  expect(kinds).toEqual(Array(count).fill('warning'));
});

test('forbidden moves, another lesson and a truncated link are rejected', async () => {
  const link = await (await openPage()).act(...MOVES);
  for (const line of ['rule election-restriction off', 'reset', 'x\n\x1b[2J']) {
    const work = decodeWork(parseFragment(link)?.work ?? '');
    work.goals[2]?.moves.unshift({ line, ok: true });
    const { code, stdout } = await check(`lesson=a&work=${encodeWork(work)}`);
    expect([code, stdout]).toEqual([1, expect.stringContaining('Invalid moves')]);
    expect(stdout).not.toContain('x\n');
  }
  expect(await check(link, 'figure-8')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('another version'),
  });
  expect(await check(link.slice(0, -1))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('truncated'),
  });
});
