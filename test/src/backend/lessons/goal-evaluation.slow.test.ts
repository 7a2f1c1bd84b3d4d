// The check of a lesson, the window and the grader agree on whether moves reach a goal.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { createMemoryBackend } from '../../../../src/backend/memory-backend.ts';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { inGradingSandbox } from '../../../../src/cli/panel/grading-sandbox.ts';
import { EXPECTATIONS, parseExpectation } from '../../../../src/shared/lessons/expectation.ts';
import { LESSON_FORMAT } from '../../../../src/shared/lessons/lesson.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { placeWork } from '../../../../src/shared/lessons/place-work.ts';
import { readWork } from '../../../../src/shared/lessons/read-work.ts';
import { sampleText } from '../../../../src/shared/lessons/texts.ts';
import { parseFragment } from '../../../../src/shared/link-format.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';

/** Opens the lesson as a student does. */
async function open(text) {
  const lessons = { names: async () => ['week'], read: async () => text };
  const options = { lessons, system: 'test', host: 'browser', version: '0', runtime: 'test' };
  const own = await createMemoryBackend({ ...options, sandbox: true });
  await own.started;
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  await host.call('lesson:start', { name: 'week' });
  const prompt = async () => (await host.call('cluster:view', undefined)).lesson.stop.prompt;
  return {
    prompt,
    async continueToGoal() {
      while ((await prompt()).solvedBy !== null) await host.call('lesson:next', { choice: 1 });
    },
    /** Stops when the window ends the attempt. */
    async play(lines) {
      for (const line of lines)
        if ((await prompt()).solvedBy === null) await host.call('console:execute', { line, confirmed: true });
      return prompt();
    },
    async grades() {
      const lesson = parseLesson(text);
      const { work } = parseFragment(await host.call('link:create', undefined));
      const { goals } = placeWork(readWork(work, 'week', lesson).revisions, lesson);
      const results = await inGradingSandbox(lesson, (grader) => grader.checkGoals(lesson, goals));
      return results.map(({ result }) => result);
    },
  };
}

/** Returns the verdicts of the lesson's check, the window and the grader on the solutions. */
async function verdictsOn(text) {
  const lesson = parseLesson(text);
  const { held } = await inGradingSandbox(lesson, (host) => host.rehearse(lesson, () => {}));
  const student = await open(text);
  const solvedBy = [];
  for (const { solution } of lesson.steps.flatMap(({ challenge }) => challenge ?? [])) {
    await student.continueToGoal();
    solvedBy.push((await student.play(solution)).solvedBy);
  }
  return { held, solvedBy, grades: await student.grades() };
}

function allReached(count) {
  return { held: true, solvedBy: Array(count).fill('reader'), grades: Array(count).fill('reached') };
}

const BUILT_IN = readdirSync('lessons')
  .filter((name) => name.endsWith('.lesson.yaml'))
  .map((name) => ({ name, text: readFileSync(`lessons/${name}`, 'utf8') }))
  .map((file) => ({ ...file, count: parseLesson(file.text).steps.filter((step) => step.challenge).length }))
  .filter(({ count }) => count > 0);

test.each(BUILT_IN)('the solution of $name is graded as reached', async ({ text, count }) => {
  expect(await verdictsOn(text)).toEqual(allReached(count));
});

const elect = (node) => [`timeout ${node}`, 'settle'];
const WRITE = ['at n1 set x 1', 'settle'];
/** The followers learn the commit index. */
const HEARTBEAT = ['timeout n1', 'settle'];
const fileOf = (steps, format = LESSON_FORMAT, sandbox: 'paper' | true = 'paper') =>
  JSON.stringify({ title: 'Week', format, sandbox, steps });

/** Each goal starts with n1 as the leader. `term` is its term. */
const goalsIn = (term) => [
  { solution: elect('n2'), expect: ['new leader', 'a leader', 'n2 leads', '$former follows'] },
  {
    solution: elect('n2'),
    expect: [`n2 has term ${term + 1}`, 'n3 voted for n2', 'n2 leads', 'term rises by 1', 'no alarm'],
  },
  { solution: ['kill n1'], expect: ['no leader', '$dead is dead'] },
  {
    solution: [...WRITE, ...HEARTBEAT],
    expect: ['no election', 'all level', 'n3 stores x = 1', 'keys equal', 'linearizable', 'no violation'],
  },
  { solution: WRITE, expect: [`n1 n2 have log ${term}`, 'n1 has commit index 1', 'nothing pending'] },
  { solution: [...WRITE, 'at n1 get x', 'settle'], expect: ['answer 1', 'n1 has committed over 0 entries'] },
  { solution: ['at n1 set x 1'], expect: ['pending', 'n1 sends AppendEntries to n2'] },
  { solution: ['at n2 set x 1'], expect: ['refused'] },
  { solution: [...WRITE, 'snapshot n1'], expect: ['n1 has snapshot index 1', 'n1 has 1 snapshot'] },
  {
    solution: WRITE,
    expect: ['n1 stores x = 1', 'n1 has 0 failed snapshots', 'n1 has 0 received snapshots'],
  },
  { solution: WRITE, expect: ['n1 stores x = 1', 'n1 has voters n1 n2 n3', 'n1 has no learners'] },
  { solution: ['fill n1', ...WRITE], expect: ['alarm noSpace on n1'] },
  {
    solution: [...WRITE, ...WRITE, ...WRITE, 'kill n3', 'corrupt n3', 'restart n3'],
    expect: ['damage found'],
  },
  { rule: 'one-vote', solution: ['timeout n3', 'timeout n2', 'settle'], expect: ['violates oneLeaderATerm'] },
];

test('the generated goals have every kind of condition that can hold while time is stopped', () => {
  const conditions = goalsIn(1).flatMap((goal) =>
    goal.expect.map((text) => parseExpectation(sampleText(text))),
  );
  const unused = EXPECTATIONS.filter(
    ({ pattern, needsClient }) =>
      !needsClient && !conditions.some(({ condition }) => pattern.test(condition)),
  );
  expect(unused.map(({ example }) => example)).toEqual([
    'over 200 writes per second',
    'over 3 times the throughput',
    'takes at least 200ms',
    'fsync over 100ms on 1 node',
    'lag over 200ms on 1 node',
    'write latency over 100ms',
    'drops in 1 direction',
    'alice receives OK within 5s',
    'alice fails within 5s',
    'alice waits for 1s',
  ]);
});

test.each(seedsFrom(SEED, VOLUME).flatMap((seed) => goalsIn(1).map((_, index) => [index, seed])))(
  'the solution of generated goal %i is graded as reached (QUORUMLAB_SEED=%i)',
  async (index, seed) => {
    const random = new Random(seed + index);
    const leaders = [[], ['n2'], ['n3'], ['n2', 'n3']][Math.floor(random.next() * 4)];
    const lines = [...leaders, 'n1'].flatMap(elect);
    const setup = random.next() < 0.5 ? [{ do: lines }] : lines.map((line) => ({ do: line }));
    const goal = { goal: 'Do it.', ...goalsIn(leaders.length + 1)[index] };
    expect(await verdictsOn(fileOf([...setup, goal]))).toEqual(allReached(1));
  },
);

async function atGoal(goal, setup = elect('n1')) {
  const student = await open(fileOf([{ do: setup }, { goal: 'Do it.', solution: 'settle', ...goal }]));
  await student.continueToGoal();
  return student;
}

test.each([
  [3, null],
  [4, 'reader'],
])('in format %i, a refusal before the last move leaves the goal solved by %s', async (format, solvedBy) => {
  const goal = { goal: 'Do it.', solution: 'settle', expect: ['n2 leads', 'refused'] };
  const student = await open(fileOf([{ do: elect('n1') }, goal], format));
  await student.continueToGoal();
  const moves = ['timeout n2', 'deliver n2 n1', 'at n1 set x new', 'settle'];
  expect((await student.play(moves)).solvedBy).toBe(solvedBy);
  expect(await student.grades()).toEqual([solvedBy ? 'reached' : 'notReached']);
});

const REFUSE_THEN_ELECT = {
  goal: 'Do it.',
  solution: ['at n1 set x 1', ...elect('n2')],
  expect: ['n2 leads', 'refused'],
};

test.each(['paper', true] as const)(
  'with sandbox %s, a solution can begin with its refusal',
  async (sandbox) => {
    expect(await verdictsOn(fileOf([REFUSE_THEN_ELECT], 4, sandbox))).toEqual(allReached(1));
  },
);

test.each([
  [3, []],
  [4, ['at n1 set x 1']],
])('in format %i, a rejection that changes nothing leaves the moves %j', async (format, moves) => {
  const student = await open(fileOf([REFUSE_THEN_ELECT], format, true));
  await student.continueToGoal();
  expect(await student.play(['at n1 set x 1'])).toMatchObject({
    moves,
    checks: [{ held: false }, { held: format === 4 }],
  });
});

test('an election that was undone does not count', async () => {
  const student = await atGoal({ expect: ['no election', 'n1 stores x = 1'] });
  expect((await student.play(['timeout n2', 'undo', ...WRITE])).solvedBy).toBe('reader');
});

test('an election in the previous step is not a new leader', async () => {
  const student = await atGoal({ expect: 'new leader' });
  expect((await student.play(WRITE)).checks).toMatchObject([{ instead: 'n1 is still the leader' }]);
  expect(await student.grades()).toEqual(['notReached']);
});

test('damage that an earlier step found does not count after an undo', async () => {
  const setup = [...elect('n1'), ...WRITE, ...WRITE, ...WRITE, 'kill n3', 'corrupt n3', 'restart n3'];
  const student = await atGoal({ expect: 'damage found' }, setup);
  expect((await student.play(['kill n2', 'undo', 'kill n2'])).checks).toMatchObject([{ held: false }]);
});

test('an unmet condition describes the latest key command, or the variable without a node', async () => {
  const student = await atGoal({ expect: ['answer 2', '$former is dead'] });
  const insteadAfter = async (lines) => (await student.play(lines)).checks[0].instead;
  expect(await insteadAfter([])).toBe('no key command has been sent');
  expect(await insteadAfter([...WRITE, 'at n1 get x'])).toBe('at n1 get x has no reply yet');
  expect(await insteadAfter(['settle', 'timeout n1', 'settle'])).toBe('at n1 get x returned "1"');
  expect(await insteadAfter(['at n2 get x', 'kill n3'])).toMatch(/^at n2 get x failed/);
  expect((await student.prompt()).checks[1]).toMatchObject({
    text: 'the former leader is dead',
    instead: 'there is no former leader yet',
  });
});
