// The merge of work does not depend on the order, the grouping or the repetition of its inputs, and loses nothing that counts.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { revisionWith } from '../../../../src/shared/lessons/describe-lesson.ts';
import { mergeWork } from '../../../../src/shared/lessons/merge-work.ts';
import { placeWork } from '../../../../src/shared/lessons/place-work.ts';
import { property } from '../../../support/property.ts';
import { ask, lessonOf } from './sample-work.ts';

const steps = [ask('Which?', ['A', 'B', 'C']), { goal: 'Elect n1.', solution: 'settle', expect: 'n1 leads' }];
const LESSONS = [lessonOf(steps), lessonOf([...steps, { say: 'Done.' }])];
// The few times and moves make ties common.
const at = fc.nat(4);
const optional = (value) => fc.option(value, { nil: undefined });
const moves = fc.array(fc.record({ line: fc.constantFrom('settle', 'timeout n1'), ok: fc.boolean() }), {
  maxLength: 2,
});
const revision = fc
  .record({
    lesson: fc.constantFrom(...LESSONS),
    question: fc.record({
      answer: optional(
        fc.record({ choice: fc.constantFrom(1, 2, 3), texts: fc.constant([]), at, isFinal: fc.boolean() }),
      ),
      skippedAt: optional(at),
    }),
    goal: fc.record({
      attempts: fc.array(fc.record({ moves, isSolved: fc.boolean(), at }), { maxLength: 2 }),
      hints: fc.nat(3),
      shownAt: optional(at),
    }),
  })
  .map(({ lesson, ...work }) => revisionWith(lesson, (_, kind) => work[kind]));
const revisions = fc.array(revision, { minLength: 1, maxLength: 4 });

test('the result is the same in any order and grouping, and after any repetition', () => {
  const holds = ([a, b, c]) => {
    const merged = mergeWork([...a, ...b, ...c]);
    expect(mergeWork([...a, ...b, ...c].reverse())).toEqual(merged);
    expect(mergeWork([...mergeWork([...c, ...a]), ...mergeWork(b)])).toEqual(merged);
    expect(mergeWork([...b, ...merged, ...merged])).toEqual(merged);
  };
  property(fc.tuple(revisions, revisions, revisions), holds, { runs: 300 });
});

test('solutions, hints and a shown solution survive', () => {
  const holds = (all) => {
    const goals = all.map(({ tasks }) => tasks[1].work);
    const { attempts, hints, solution } = placeWork(mergeWork(all), LESSONS[0]).goals[2];
    for (const solved of goals.flatMap((goal) => goal.attempts).filter(({ isSolved }) => isSolved))
      expect(attempts).toContainEqual(expect.objectContaining(solved));
    expect(hints).toBe(Math.max(...goals.map((goal) => goal.hints)));
    expect(solution).toBe(goals.some(({ shownAt }) => shownAt !== undefined) ? 'shown' : 'unseen');
  };
  property(revisions, holds, { runs: 200 });
});

test.each([
  ['with', true, 1],
  ['without', false, 3],
])('on a page %s solutions, the right one of three answers counts', (_, isFinal, counted) => {
  const answers = [2, 3, 1].map((choice) =>
    revisionWith(LESSONS[choice % 2], (step) =>
      step === 1 ? { answer: { choice, texts: [], at: choice, isFinal } } : undefined,
    ),
  );
  expect(placeWork(mergeWork(answers), LESSONS[0]).answers[1].choice).toBe(counted);
});
