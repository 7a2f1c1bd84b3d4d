// A teacher corrects a goal after a student has made moves for it.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { WorkRecord } from '../../../../src/backend/lessons/work-record.ts';
import { inGradingSandbox } from '../../../../src/cli/panel/grading-sandbox.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { placeWork } from '../../../../src/shared/lessons/place-work.ts';
import { readWork } from '../../../../src/shared/lessons/read-work.ts';
import { encodeWork } from '../../../../src/shared/lessons/work-format.ts';
import { encode } from '../../../../src/shared/link-format.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { lessonOf } from '../../shared/lessons/sample-work.ts';

const lessonWith = (expectations, goal = {}) =>
  lessonOf([
    { do: ['timeout n1', 'settle'] },
    { goal: 'Do it.', solution: ['timeout n2', 'settle'], expect: expectations, ...goal },
  ]);
const check = (lesson, goals) => inGradingSandbox(lesson, (host) => host.checkGoals(lesson, goals));

function revisionsOn(lesson, lines, isSolved = false) {
  const record = new WorkRecord(lesson);
  const moves = lines.map((line) => ({ line, ok: true }));
  record.addMoves(2, moves, isSolved, lesson.steps[1].challenge.goal);
  return record.revisions;
}

async function grade(lesson, revisions) {
  const [result] = await check(lesson, placeWork(revisions, lesson).goals);
  return result;
}

const FAULTY = lessonWith(['n2 leads', 'n3 leads']);
const ROUNDS = [1, 2, 3].flatMap((id) => [
  [`timeout n${id}`, 'settle'],
  [`at $leader set x ${id}`, 'settle'],
]);
const CORRECTIONS = [['n2 leads'], ['n3 stores x = 2'], ['n3 leads', 'n1 stores x = 1'], ['answer OK']];

test.each(seedsFrom(SEED, 4 * VOLUME))(
  'an earlier attempt is graded as if the student had stopped at any move (QUORUMLAB_SEED=%i)',
  async (seed) => {
    const random = new Random(seed);
    const pick = (items) => items[Math.floor(random.next() * items.length)];
    let leader = 'n1';
    const lines = [1, 2, 3, 4].flatMap(() => {
      const [first, second] = pick(ROUNDS.filter(([line]) => line !== `timeout ${leader}`));
      if (first.startsWith('timeout')) leader = first.slice(-2);
      return [first.replace('$leader', leader), second];
    });
    const corrected = lessonWith(CORRECTIONS[seed % CORRECTIONS.length]);
    let expected = { result: 'needsReview', moves: lines };
    for (let count = lines.length; count > 0; count--) {
      const { result, moves } = await grade(corrected, revisionsOn(corrected, lines.slice(0, count)));
      expect(['reached', 'notReached']).toContain(result);
      if (result === 'reached') expected = { result, moves };
    }
    expect(await grade(corrected, revisionsOn(FAULTY, lines))).toMatchObject(expected);
  },
);

const PASSING = ['timeout n2', 'settle', 'timeout n1', 'settle'];

const SETUP = { do: ['timeout n1', 'settle'] };
const GOAL = {
  goal: 'Store x on n1.',
  allow: ['timeout', 'settle', 'write', 'kill'],
  hints: ['Write it.'],
  solution: ['at n1 set x 1', 'settle'],
  expect: ['n1 stores x = 1'],
};
const fileWith = (goal = {}, setup = SETUP, settings = {}) =>
  parseLesson(
    JSON.stringify({
      title: 'Quiz',
      format: 2,
      sandbox: 'paper',
      steps: [setup, { ...GOAL, ...goal }],
      ...settings,
    }),
  );
const EDITS = {
  text: fileWith({ goal: 'Store x everywhere.' }),
  'case of the text': fileWith({ goal: 'Store X on n1.' }),
  introduction: fileWith({ say: 'The value must be 1.' }),
  hints: fileWith({ hints: ['Write 1.'] }),
  expectations: fileWith({ expect: ['n1 stores x = 1', 'no election'] }),
  rule: fileWith({ rule: 'one-vote' }),
  'narrower moves': fileWith({ allow: ['settle', 'write'] }),
  'wider moves': fileWith({ allow: undefined }),
  'commands before it': fileWith({}, { do: [...SETUP.do, 'timeout n1', 'settle'] }),
  cluster: fileWith({}, SETUP, { nodes: 5 }),
  'initial rules': fileWith({}, SETUP, { sandbox: true }),
  'text and rule': fileWith({ goal: 'Break it.', rule: 'one-vote' }),
  'text and expectations': fileWith({ goal: 'Write x.', expect: ['n1 stores x = 1', 'n1 leads'] }),
};
const MISSES = [
  ['at n1 set y 1', 'settle'],
  ['at n1 set x 2', 'settle'],
  ['timeout n1', 'settle'],
];

/** Returns the work after a round trip through a link. Version 3 lacks the fields that describe an attempt's goal. */
function linked(revisions, version) {
  const work = { version: '', lesson: 'quiz', id: 1, current: [], revisions };
  const asVersion3 = (key, value) =>
    key.startsWith('goal') ? undefined : key === 'moves' ? value.map(({ line }) => line) : value;
  const link = version === 4 ? encodeWork(work) : encode(3, JSON.stringify(work, asVersion3));
  return readWork(link, 'quiz', fileWith()).revisions;
}

test.each(seedsFrom(SEED, 2 * VOLUME))(
  'after an edit of any field of a goal, no earlier attempt is "Not reached" (QUORUMLAB_SEED=%i)',
  async (seed) => {
    const random = new Random(seed);
    const pick = (items) => items[Math.floor(random.next() * items.length)];
    const version = 3 + (seed % 2);
    for (const [field, edited] of Object.entries(EDITS)) {
      // Version 3 has no trace of an edit of only the hints.
      if (version === 3 && field === 'hints') continue;
      const isSolved = random.next() < 0.3;
      const lines = [...pick(MISSES), ...(isSolved ? GOAL.solution : pick([['kill n2'], ...MISSES]))];
      const report = await grade(edited, linked(revisionsOn(fileWith(), lines, isSolved), version));
      if (isSolved && report.result === 'reached') continue;
      const attempts = [{ goal: GOAL.goal, moves: lines }];
      expect(report, field).toMatchObject({ result: 'needsReview', attempts });
    }
  },
);

test('the moves for a goal with another text and other expectations can reach the present one', async () => {
  const revisions = revisionsOn(fileWith(), GOAL.solution, true);
  expect(await grade(EDITS['text and expectations'], revisions)).toMatchObject({ result: 'reached' });
});

test.each([
  [4, 'a later step', 'notReached', { steps: [SETUP, GOAL, { say: 'Done.' }] }],
  [3, 'a later step', 'needsReview', { steps: [SETUP, GOAL, { say: 'Done.' }] }],
  [3, 'the title', 'notReached', { title: 'Week 1' }],
])('in version %i, after an edit of %s, a miss is graded as %s', async (version, _, result, settings) => {
  const revisions = linked(revisionsOn(fileWith(), MISSES[0]), version);
  expect(await grade(fileWith({}, SETUP, settings), revisions)).toMatchObject({ result });
});

test('in version 3, a miss needs review after the introduction of its goal was reworded', async () => {
  const revisions = linked(revisionsOn(fileWith({ say: 'The value must be 2.' }), MISSES[1]), 3);
  expect(await grade(EDITS.introduction, revisions)).toMatchObject({ result: 'needsReview' });
});

test.each([
  [3, true, 'needsReview'],
  [3, false, 'needsReview'],
  [4, true, 'notReached'],
])(
  'in version %i, a miss of "new leader" (solved: %s) is graded as %s',
  async (version, isSolved, result) => {
    const lesson = lessonWith(['new leader']);
    const revisions = linked(revisionsOn(lesson, MISSES[0], isSolved), version);
    expect(await grade(lesson, revisions)).toMatchObject({ result });
  },
);

test.each([
  ['new leader', MISSES[0], 'needsReview'],
  ['new leader', ['timeout n2', 'settle'], 'reached'],
  ['n2 leads', MISSES[0], 'notReached'],
])('an attempt of 0.14.0 at "%s" with %j is graded as %s', async (condition, lines, result) => {
  const lesson = lessonWith([condition]);
  const stored = JSON.stringify(revisionsOn(lesson, lines, true), (key, value) =>
    key === 'evaluation' ? undefined : value,
  );
  expect(await grade(lesson, JSON.parse(stored))).toMatchObject({ result });
});

test('an edited goal reports its change to a reader who has not solved it', async () => {
  const record = new WorkRecord(EDITS.text);
  record.absorb(revisionsOn(fileWith(), MISSES[0]));
  await record.verify(check);
  expect(record.isGoalChanged(2)).toBe(true);
});

test('the reader can replace a solution that only an earlier release has accepted', async () => {
  const lesson = lessonWith(['new leader']);
  const record = new WorkRecord(lesson);
  record.absorb(linked(revisionsOn(lesson, MISSES[0], true), 3));
  await record.verify(check);
  expect(record.isGoalChanged(2)).toBe(true);
  const moves = ['timeout n2', 'settle'].map((line) => ({ line, ok: true }));
  record.addMoves(2, moves, true, 'Do it.');
  expect(await grade(lesson, record.revisions)).toMatchObject({ result: 'reached' });
});

test('an attempt of version 3 counts if its window failed to notice the goal', async () => {
  const revisions = linked(revisionsOn(fileWith(), [...GOAL.solution, 'kill n1']), 3);
  expect(await grade(fileWith(), revisions)).toMatchObject({ result: 'reached', moves: GOAL.solution });
});

test('an edit of the solution from which a goal starts is an edit of that goal', async () => {
  const after = (solution) => fileWith({}, { goal: 'Elect n1.', solution, expect: 'n1 leads' });
  const revisions = revisionsOn(after(SETUP.do), MISSES[0]);
  const edited = after([...SETUP.do, 'kill n2']);
  const [, { result }] = await check(edited, placeWork(revisions, edited).goals);
  expect(result).toBe('needsReview');
});

test('a violation that needs the rule to be off is found before the last move', async () => {
  const text = readFileSync('lessons/challenge-one-vote.lesson.yaml', 'utf8');
  const corrected = parseLesson(text);
  const steps = corrected.steps.map((step) => (step.challenge ? { ...step, expect: ['n1 leads'] } : step));
  const moves = ['timeout n3', 'timeout n2', 'settle'];
  const revisions = revisionsOn({ ...corrected, steps }, [...moves, 'kill n3', 'kill n2']);
  expect(await grade(corrected, revisions)).toMatchObject({ result: 'reached', moves });
});

test('a move that fails after the goal was reached does not count', async () => {
  const revisions = revisionsOn(FAULTY, [...PASSING, 'kill n9']);
  expect(await grade(lessonWith(['n2 leads']), revisions)).toMatchObject({ result: 'reached' });
});

test.each([false, true])(
  'the window keeps the moves up to the goal as the solution (solved: %s)',
  async (isSolved) => {
    const corrected = lessonWith(['n2 leads']);
    let revisions = revisionsOn(FAULTY, PASSING, isSolved);
    for (const _visit of [1, 2]) {
      const record = new WorkRecord(corrected);
      record.absorb(revisions);
      await record.verify(check);
      expect(record.solution(2).moves.map(({ line }) => line)).toEqual(['timeout n2', 'settle']);
      revisions = record.revisions;
    }
  },
);
