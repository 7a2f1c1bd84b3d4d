// A student's work in a link: recording it, reopening it, and checking it with `lesson --link`.
import { expect, onTestFinished, test } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { decodeWork, encodeWork } from '../../../../src/shared/lessons/work-format.ts';
import { parseFragment } from '../../../../src/shared/link-format.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';
import { openSandbox } from '../steps/sandbox.ts';

const CHALLENGE = 'challenge-one-vote';
const MOVES = ['timeout n3', 'timeout n2', 'settle'];

/** `kept` stands for the browser's storage. */
async function openPage(fragment = `lesson=${CHALLENGE}`, kept = new Map(), isReload = false) {
  // No lesson of this file fits four nodes, so each start uses a new temporary cluster.
  const { host: own } = await openSandbox(4);
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  const open = (link: string) => {
    const { kind: _, ...target } = parseFragment(link) ?? {};
    return host.call('lesson:start', {
      ...target,
      kept: [...kept.values()].reverse(),
      isReload,
      replace: true,
    });
  };
  const link = () => host.call('link:create', undefined);
  /** Each action is a call, a link or a move. Returns the resulting link. */
  const act = async (...actions: string[]) => {
    for (const line of actions) {
      if (line.startsWith('lesson=')) await open(line);
      else if (line.startsWith('lesson:')) await host.call(line, line === 'lesson:next' ? {} : undefined);
      else await host.call('console:execute', { line });
      const latest = await host.call('lesson:work', { kept: [...kept.values()].reverse() });
      if (latest?.key) kept.set(latest.key, latest.work);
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
    [`lesson=${CHALLENGE}&step=2`, `lesson=${CHALLENGE}`, 'lesson:restart', ...MOVES],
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
    work.revisions[0].tasks[0].work.attempts[0].moves.unshift({ line, ok: true });
    const { code, stdout } = await check(`lesson=a&work=${encodeWork(work)}`);
    expect([code, stdout]).toEqual([1, expect.stringContaining('Invalid moves')]);
    expect(stdout).not.toContain('x\n');
  }
  expect(await check(link, 'figure-8')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('made for the lesson "challenge-one-vote"'),
  });
  expect(await check(link.slice(0, -1))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('truncated'),
  });
});

test('a new page resumes the kept work, with its hints', async () => {
  const kept = new Map();
  const first = await openPage(undefined, kept);
  const link = await first.act('lesson:hint', ...MOVES);
  const reloaded = await openPage(undefined, kept);
  expect([await reloaded.prompt(), await reloaded.act()]).toEqual([await first.prompt(), link]);
});

test('a reload resumes the kept work although the address has an earlier link', async () => {
  const kept = new Map();
  const first = await openPage(undefined, kept);
  const [early, late] = [await first.act('timeout n3'), await first.act('timeout n2')];
  expect(await (await openPage(early, kept, true)).act()).toBe(late);
  expect(await (await openPage(early, kept)).prompt()).toMatchObject({ moves: ['timeout n3'] });
});

test('a reload of a finished lesson returns to its summary, and a new page starts it again', async () => {
  const kept = new Map();
  const first = await openPage(undefined, kept);
  const early = await first.act('lesson:hint');
  await first.act(...MOVES);
  while ((await first.prompt())?.kind !== 'end') await first.act('lesson:next');
  for (const address of [undefined, early])
    expect(await (await openPage(address, kept, true)).prompt()).toMatchObject({ kind: 'end' });
  expect(await (await openPage(undefined, kept)).prompt()).toMatchObject({ kind: 'challenge' });
});

test('Show me in a second tab is recorded, and the challenge says so', async () => {
  const kept = new Map();
  const [first, second] = [await openPage(undefined, kept), await openPage(undefined, kept)];
  await second.act('lesson:solve');
  const link = await first.act(...MOVES);
  expect(await first.prompt()).toMatchObject({ solvedBy: 'reader', isAssisted: true });
  expect((await check(link)).stdout).toContain('Not counted');
});

test("a look at another person's link does not replace the kept work", async () => {
  const foreign = await (await openPage()).act(...MOVES);
  const page = await openPage();
  const own = await page.act('lesson:hint', 'timeout n1');
  expect(await page.act(foreign, `lesson=${CHALLENGE}`)).toBe(own);
});

test.each([`lesson=${CHALLENGE}&step=1&`, `lesson=${CHALLENGE}&ste`, 'lesson=challenge-one'])(
  'the cut link %s is reported as damaged',
  async (link) => {
    expect((await check(link)).stderr).toContain('truncated or damaged');
  },
);

test('moves that break safety without the rule of the challenge do not pass', async () => {
  const link = await (await openPage()).act(...MOVES);
  const work = decodeWork(parseFragment(link)?.work ?? '');
  const lies = [
    'fault n3 sync-lies',
    'partition n2',
    'timeout n1',
    'settle',
    'power-cut n3 --discard',
    'restart n3',
  ];
  const lines = [...lies, 'partition n1 --replace', 'timeout n2', 'settle'];
  work.revisions[0].tasks[0].work.attempts[0].moves = lines.map((line) => ({ line, ok: true }));
  const { code, stdout } = await check(`lesson=a&work=${encodeWork(work)}`);
  expect([code, stdout]).toEqual([1, expect.stringContaining("Raft's own rule too")]);
});

test('a link is read after mail programs have changed it, and is damaged if it is cut anywhere in its work', async () => {
  const link = await (await openPage()).act(...MOVES);
  const wrapped = (separator) => link.replace(/.{40}/g, `$&${separator}`);
  for (const changed of [
    link.replaceAll('&', '&amp;'),
    encodeURIComponent(link),
    wrapped('\r\n> '),
    wrapped('=\n').replace(/=(?!\n)/g, '=3D'),
    `${link}). Thanks!`,
  ])
    expect(parseFragment(changed), changed).toEqual(parseFragment(link));
  for (let end = link.indexOf('&work') + 2; end < link.length; end++)
    expect(() => parseFragment(link.slice(0, end)), link.slice(0, end)).toThrow('damaged');
});

test('a question stays open after going back, until it is answered', async () => {
  const { host, act, prompt } = await openPage('lesson=first-election');
  const isOpen = async () => (await host.call('cluster:view', undefined)).lesson.hasOpenQuestion;
  while ((await prompt())?.kind !== 'question') await act('lesson:next');
  await act('lesson:back');
  expect(await isOpen()).toBe(true);
  await act('lesson:next');
  await host.call('lesson:next', { choice: 1 });
  expect(await isOpen()).toBe(false);
});

test('the opening lesson introduces one part at a time', async () => {
  const hidden = [];
  for (const step of [1, 2, 3, 4, 9]) {
    const { host } = await openPage(`lesson=why-raft&step=${step}`);
    hidden.push((await host.call('cluster:view', undefined)).lesson.stop.hidden[0]);
  }
  expect(hidden).toEqual(['nodes', 'roles', 'logs', 'terms', 'details']);
});
