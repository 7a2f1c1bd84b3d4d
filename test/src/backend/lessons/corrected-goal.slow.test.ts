// A teacher corrects the expectations of a goal after a student has made moves for it.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { WorkRecord } from '../../../../src/backend/lessons/work-record.ts';
import { inGradingSandbox } from '../../../../src/cli/panel/grading-sandbox.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { placeWork } from '../../../../src/shared/lessons/place-work.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { lessonOf, workOn } from '../../shared/lessons/sample-work.ts';

const lessonWith = (expectations, goal = {}) =>
  lessonOf([
    { do: ['timeout n1', 'settle'] },
    { goal: 'Do it.', solution: ['timeout n2', 'settle'], expect: expectations, ...goal },
  ]);
const check = (lesson, goals) => inGradingSandbox(lesson, (host) => host.checkGoals(lesson, goals));

function revisionsOn(lesson, lines, isSolved = false) {
  const attempts = [{ moves: lines.map((line) => ({ line, ok: true })), isSolved, at: 1000 }];
  return workOn(lesson, {}, { 2: { attempts } }).revisions;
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

test('an unsolved attempt is not reached if only other parts of the lesson were edited', async () => {
  const revisions = revisionsOn(lessonWith(['n3 leads'], { goal: 'Do that.' }), PASSING);
  expect(await grade(lessonWith(['n3 leads']), revisions)).toMatchObject({ result: 'notReached' });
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
