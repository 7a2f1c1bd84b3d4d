// An answer follows its question and its option through a teacher's edits, or is not placed at all.
import { expect, test } from 'vitest';
import { gradeAnswers } from '../../../../src/backend/lessons/grade-answers.ts';
import { describeLesson, revisionWith } from '../../../../src/shared/lessons/describe-lesson.ts';
import { goalChecksum } from '../../../../src/shared/lessons/goal-checksum.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { placeWork } from '../../../../src/shared/lessons/place-work.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';
import { decodeWork, encodeWork } from '../../../../src/shared/lessons/work-format.ts';
import { ask, lessonOf, workOn } from './sample-work.ts';

const goal = (text, check) => ({ goal: text, solution: 'settle', expect: check });
const VOTES = 'How many of five nodes elect a leader?';
const COUNTS = ['Two votes', 'Three votes', 'Five votes'];
const LEADERS = 'Can two leaders be elected in one term?';
const [votes, leaders] = [ask(VOTES, COUNTS), ask(LEADERS, ['Yes', 'No'])];
const SOLVED = { attempts: [{ moves: [{ line: 'timeout n1', ok: true }], isSolved: true, at: 5 }] };

function edit(choices, before, after, goals = {}) {
  const { revisions } = decodeWork(encodeWork(workOn(lessonOf(before), choices, goals)));
  return placeWork(revisions, lessonOf(after));
}
const choicesOf = ({ answers }) =>
  Object.fromEntries(Object.entries(answers).map(([step, { choice }]) => [step, choice]));

test.each([
  ['a corrected key', [ask(VOTES, COUNTS, 3), leaders], { 1: 2, 2: 2 }],
  ['another distractor', [ask(VOTES, COUNTS.with(0, 'It depends')), leaders], { 1: 2, 2: 2 }],
  ['an added option', [ask(VOTES, ['None', ...COUNTS]), leaders], { 1: 3, 2: 2 }],
  ['reordered options', [ask(VOTES, COUNTS), ask(LEADERS, ['No', 'Yes'])], { 1: 2, 2: 1 }],
  ['a new style', [ask(VOTES, ['three  votes.', 'five votes.', 'two votes.']), leaders], { 1: 1, 2: 2 }],
  ['an inserted question', [ask('Is the log persistent?', ['Yes', 'No']), votes, leaders], { 2: 2, 3: 2 }],
  ['swapped questions', [ask(LEADERS, ['No', 'Yes']), votes], { 1: 1, 2: 2 }],
  ['later commands and checks', [votes, { ...leaders, do: 'kill n1', expect: 'no leader' }], { 1: 2, 2: 2 }],
])('the answers survive %s', (_edit, after, choices) => {
  const work = edit({ 1: 2, 2: 2 }, [votes, leaders], after);
  expect([choicesOf(work), work.unplaced, work.changedSteps]).toEqual([choices, [], []]);
});

test.each([
  ['another question with the same options', [ask('Which quorum does a read need?', COUNTS)]],
  ['a replaced choice', [ask(VOTES, COUNTS.with(1, 'Four votes'))]],
  ['a removed choice', [ask(VOTES, COUNTS.toSpliced(1, 1))]],
  ['two changed options', [ask(VOTES, ['One vote', 'Three votes', 'All votes'])]],
  ['a change to several answers', [ask(VOTES, COUNTS, [2, 3])]],
  ['a duplicate of the question', [votes, votes]],
  ['a text before it', [{ ...votes, say: 'Two nodes are learners.' }]],
])('after %s, the question is asked again', (_edit, after) => {
  const work = edit({ 1: 2 }, [votes], after);
  expect(work).toMatchObject({
    changedSteps: after.map((_, index) => index + 1),
    unplaced: [{ text: VOTES }],
  });
  expect(choicesOf(work)).toEqual({});
});

test.each([
  ['keeps the answer', [], { 2: 2 }],
  ['asks again if a fault selects a client', ['lose-reply alice'], {}],
])('giving a command to another client %s', (_result, faults, choices) => {
  const lessonWith = (line) =>
    parseLesson(JSON.stringify({ title: 'Quiz', format: 3, steps: [{ do: [...faults, line] }, votes] }));
  const { revisions } = workOn(lessonWith('incr x'), { 2: 2 });
  expect(choicesOf(placeWork(revisions, lessonWith('alice: incr x')))).toEqual(choices);
});

test('a question that the reader has left open is not reported as changed', () => {
  expect(edit({ 1: 2 }, [votes, leaders], [ask('Why?', COUNTS), leaders]).changedSteps).toEqual([1]);
});

const placedIn = (before, after) => [
  choicesOf(edit({ 1: 1 }, [ask(before, ['Yes', 'No'])], [ask(after, ['Yes', 'No'])])),
  choicesOf(edit({ 1: 1 }, [ask('Which?', [before, 'Other'])], [ask('Which?', [after, 'Other'])])),
];

test.each([
  ['Entries 1 to 3', 'Entries 1, 3'],
  ['The last entry', 'The lost entry'],
  ['Grant it if !voted', 'Grant it if voted'],
  ['The log 1 1 2', 'The log 11 2'],
  ['term >= 3', 'term > 3'],
  ['1.5 s', '15 s'],
  ['Index 1', 'Index -1'],
  ['领导者会提交该条目', '领导者不会提交该条目'],
])('"%s" is replaced by "%s", as a question and as a chosen option', (before, after) => {
  expect(placedIn(before, after)).toEqual([{}, {}]);
});

test.each([
  ['the entry is  committed', 'The entry is committed.'],
  ['n1,n2', 'n1, n2?'],
  ['term>3', 'term > 3'],
  ['Anfu\u0308hrer', 'Anführer'],
])('"%s" equals "%s", as a question and as a chosen option', (before, after) => {
  expect(placedIn(before, after)).toEqual([{ 1: 1 }, { 1: 1 }]);
});

test('options that differ only in case or punctuation stay apart', () => {
  const before = [ask('Which?', ['n', 'n!', 'N'])];
  expect(choicesOf(edit({ 1: 2 }, before, [ask('Which?', ['n!', 'N', 'n'])]))).toEqual({ 1: 1 });
  expect(choicesOf(edit({ 1: 2 }, before, [ask('Which?', ['N', 'n'])]))).toEqual({});
});

test.each([
  ['commands', { do: ['sandbox reset', 'kill n3'] }, { do: ['sandbox reset', 'kill n2', 'kill n3'] }],
  ['texts', { say: 'It is on 2 of 5 nodes.' }, { say: 'It is on 3 of 5 nodes.' }],
])('questions with the same text follow the %s of their scenarios', (_, first, second) => {
  const intro = { say: 'Welcome.' };
  const before = [intro, first, leaders, second, leaders];
  const choices = { 3: 1, 5: 2 };
  expect(choicesOf(edit(choices, before, [intro, second, leaders, first, leaders]))).toEqual({ 3: 2, 5: 1 });
  expect(choicesOf(edit(choices, before, [second, leaders]))).toEqual({ 2: 2 });
  expect(edit({ 2: 1 }, [first, leaders], [second, leaders])).toMatchObject({
    answers: {},
    changedSteps: [2],
  });
});

test('questions that nothing tells apart keep their answers only in an unchanged lesson', () => {
  const choices = { 1: 1, 2: 3 };
  expect(choicesOf(edit(choices, [votes, votes], [votes, votes]))).toEqual(choices);
  expect(choicesOf(edit(choices, [votes, votes], [leaders, votes, votes]))).toEqual({});
});

test('an answer does not move to a question with the same text and other options', () => {
  const other = ask(VOTES, COUNTS.with(0, 'One vote'));
  expect(choicesOf(edit({ 1: 2 }, [votes, other], [other]))).toEqual({});
  expect(choicesOf(edit({ 1: 2, 2: 3 }, [votes, other], [other, votes]))).toEqual({ 1: 3, 2: 2 });
});

test('each of several choices follows its option', () => {
  const [before, after] = [COUNTS, COUNTS.toReversed()].map((options) => [ask(VOTES, options, [1, 2])]);
  expect(choicesOf(edit({ 1: [1, 2] }, before, after))).toEqual({ 1: [2, 3] });
});

test.each([
  ['a new distractor', 'Welcome.', ask(VOTES, [...COUNTS, 'None'], 1), 'wrong'],
  ['a new right option', 'Welcome.', ask(VOTES, [...COUNTS, 'None'], 4), 'needsReview'],
  ['an edit of an earlier text', 'Two nodes are learners.', votes, 'needsReview'],
])('after %s, a wrong answer is graded as %4$s', (_, say, question, result) => {
  const after = [{ say }, leaders, question];
  const work = edit({ 3: 2 }, [{ say: 'Welcome.' }, leaders, votes], after);
  expect(gradeAnswers(lessonOf(after), work)[1]).toMatchObject({ chosen: 2, result });
});

test('a right answer has a note after an edit of an earlier text', () => {
  const after = [{ say: 'Two nodes are learners.' }, leaders, votes];
  const work = edit({ 3: 1 }, [{ say: 'Welcome.' }, leaders, votes], after);
  expect(gradeAnswers(lessonOf(after), work)[1]).toMatchObject({
    result: 'correct',
    reason: expect.stringContaining('may have been edited'),
  });
});

test.each([
  ['later', 2000, { 1: 1 }],
  ['earlier', 500, {}],
])(
  'if the latest answer on a handout is gone, a final answer counts only if it is later: %s',
  (_, at, choices) => {
    const edited = lessonOf([ask(VOTES, COUNTS.with(1, 'Four votes'))]);
    const handout = revisionWith(lessonOf([votes]), () => ({
      answer: { choice: 2, texts: [], at: 1000, isFinal: false },
    }));
    const { revisions } = workOn(edited, { 1: 1 }, {}, at);
    expect(choicesOf(placeWork([handout, ...revisions], edited))).toEqual(choices);
  },
);

test('the work on a lesson of the greatest length fits into a link', () => {
  const steps = Array.from({ length: 800 }, (_, index) => ask(`${'问'.repeat(50)}${index}`, ['是', '否']));
  const choices = Object.fromEntries(steps.map((_, index) => [index + 1, 2]));
  expect(choicesOf(edit(choices, steps, steps))).toEqual(choices);
});

test.each([
  ['its text', [goal('Make n1 the leader.', 'n1 leads')], 1],
  ['its expectation', [goal('Elect n1.', 'n1 has term 1')], 1],
  ['its step and scenario', [{ ...leaders, do: 'kill n3' }, goal('Elect n1.', 'n1 leads')], 2],
])('a goal keeps its moves after a change of %s', (_edit, after, step) => {
  const { goals } = edit({}, [goal('Elect n1.', 'n1 leads')], after, { 1: SOLVED });
  expect(goals).toMatchObject({ [step]: { attempts: [{ ...SOLVED.attempts[0], isCurrent: false }] } });
});

test('a replaced goal is marked as changed, and receives the moves as unplaced ones', () => {
  const { goals } = edit({}, [goal('Elect n1.', 'n1 leads')], [goal('Elect n2.', 'n2 leads')], { 1: SOLVED });
  expect(goals).toMatchObject({
    1: { attempts: [{ isUnplaced: true, goalText: 'Elect n1.' }], isChanged: true },
  });
});

test.each(['sandbox reset', 'logs 1 | 1 | 1'])(
  'a goal after "%s" has the same checksum without solutions',
  (reset) => {
    const first = { ...goal('Elect n1.', 'n1 leads'), rule: 'one-vote' };
    const lesson = lessonOf([
      first,
      { do: reset },
      { ...goal('Stop $former.', '$former is dead'), hints: ['Kill it.'] },
    ]);
    expect(goalChecksum(parseLesson(removeSolutions(lesson, () => {})), 3)).toBe(goalChecksum(lesson, 3));
  },
);

test('a lesson has the same description with and without solutions, so work reveals none', () => {
  const lesson = lessonOf([ask(VOTES, COUNTS, [1, 2]), goal('Elect n1.', 'n1 leads')]);
  expect(describeLesson(parseLesson(removeSolutions(lesson, () => {})))).toEqual(describeLesson(lesson));
});
