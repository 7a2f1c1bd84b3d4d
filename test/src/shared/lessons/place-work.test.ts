// An answer follows its question and its option through a teacher's edits, or is not placed at all.
import { expect, test } from 'vitest';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { placeWork, storeWork } from '../../../../src/shared/lessons/place-work.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';
import { decodeWork, encodeWork } from '../../../../src/shared/link-format.ts';

const ask = (text, options, answer = 1) => ({ ask: text, options, answer, because: 'See the paper.' });
const goal = (text, check) => ({ goal: text, solution: 'settle', expect: check });
const lessonOf = (steps) =>
  parseLesson(JSON.stringify({ title: 'Quiz', format: 2, sandbox: 'paper', steps }));
const VOTES = 'How many of five nodes elect a leader?';
const COUNTS = ['Two votes', 'Three votes', 'Five votes'];
const LEADERS = 'Can two leaders be elected in one term?';
const [votes, leaders] = [ask(VOTES, COUNTS), ask(LEADERS, ['Yes', 'No'])];
const SOLVED = { moves: [{ line: 'timeout n1', ok: true }], isSolved: true, hints: 1, solution: 'unseen' };

function workOf(choices, goals = {}) {
  const answers = Object.fromEntries(
    Object.entries(choices).map(([step, choice]) => [step, { choice, wasSkipped: false }]),
  );
  return { id: 1, answers, goals, unplaced: [], changedSteps: [], current: [], stop: 2 };
}

const edit = (work, before, after) =>
  placeWork(decodeWork(encodeWork(storeWork(work, 'quiz', lessonOf(before)))), lessonOf(after));
const choicesOf = ({ answers }) =>
  Object.fromEntries(Object.entries(answers).map(([step, { choice }]) => [step, choice]));

test.each([
  ['a corrected key', [ask(VOTES, COUNTS, 3), leaders], { 1: 2, 2: 2 }],
  ['a typo in the question', [ask(VOTES.replace('elect', 'elct'), COUNTS), leaders], { 1: 2, 2: 2 }],
  ['a typo in the choice', [ask(VOTES, COUNTS.with(1, 'Thre votes')), leaders], { 1: 2, 2: 2 }],
  ['another distractor', [ask(VOTES, COUNTS.with(0, 'It depends')), leaders], { 1: 2, 2: 2 }],
  ['an added option', [ask(VOTES, ['None', ...COUNTS]), leaders], { 1: 3, 2: 2 }],
  ['reordered options', [ask(VOTES, COUNTS), ask(LEADERS, ['No', 'Yes'])], { 1: 2, 2: 1 }],
  [
    'a moved and corrected choice',
    [ask(VOTES, ['Three votes.', 'Five votes', 'Two votes']), leaders],
    { 1: 1, 2: 2 },
  ],
  ['an inserted question', [ask('Is the log persistent?', ['Yes', 'No']), votes, leaders], { 2: 2, 3: 2 }],
  ['swapped questions', [ask(LEADERS, ['No', 'Yes']), votes], { 1: 1, 2: 2 }],
])('the answers survive %s', (_edit, after, choices) => {
  const work = edit(workOf({ 1: 2, 2: 2 }), [votes, leaders], after);
  expect([choicesOf(work), work.unplaced, work.changedSteps]).toEqual([choices, [], []]);
});

test.each([
  ['another question with the same options', [ask('Which quorum does a read need?', COUNTS)]],
  ['another number in the question', [ask(VOTES.replace('five', 'six'), COUNTS)]],
  ['a negation', [ask(VOTES.replace('elect', 'cannot elect'), COUNTS)]],
  ['a replaced choice', [ask(VOTES, COUNTS.with(1, 'Four votes'))]],
  ['a removed choice', [ask(VOTES, COUNTS.toSpliced(1, 1))]],
  ['two changed options', [ask(VOTES, ['One vote', 'Three votes', 'All votes'])]],
  ['a changed question and option', [ask(`${VOTES}!`, COUNTS.with(0, 'One vote'))]],
  ['a duplicate of the question', [votes, votes]],
  ['two similar questions', [ask(`${VOTES}!`, COUNTS), ask(`${VOTES}?`, COUNTS)]],
])('after %s, the question is asked again until the edit is undone', (_edit, after) => {
  const work = edit(workOf({ 1: 2 }), [votes], after);
  expect(work).toMatchObject({ changedSteps: after.map((_, index) => index + 1), stop: undefined });
  const reopened = edit(work, after, after);
  expect([choicesOf(work), choicesOf(reopened), reopened.changedSteps]).toEqual([{}, {}, work.changedSteps]);
  if (after.length === 1) expect(choicesOf(edit(reopened, after, [votes]))).toEqual({ 1: 2 });
});

const placedIn = (before, after) => [
  choicesOf(edit(workOf({ 1: 1 }), [ask(before, ['Yes', 'No'])], [ask(after, ['Yes', 'No'])])),
  choicesOf(edit(workOf({ 1: 1 }), [ask('Which?', [before, 'Other'])], [ask('Which?', [after, 'Other'])])),
];

test.each([
  ['Can a leader commit an entry of an earlier term?', 'Can a follower commit an entry of an earlier term?'],
  ['Can a leader commit an entry?', 'Can a partitioned leader commit an entry?'],
  ['Does n1 vote for n2?', 'Does n2 vote for n1?'],
  ['Before the fsync', 'After the fsync'],
  ['A majority', 'A minority'],
  ['It is safe', 'It is unsafe'],
  ['A quorum is left', 'No quorum is left'],
  ['One of them', 'None of them'],
  ['It is now up', 'It is not up'],
  ['Node A', 'Node B'],
  ['A, B, C', 'B, A, C'],
  ['n1, n2 and n3', 'n1 and n3'],
  ['term >= 3', 'term > 3'],
  ['term = 3', 'term != 3'],
  ['1.5 s', '15 s'],
  ['Index 1', 'Index -1'],
  ['领导者会提交该条目', '领导者不会提交该条目'],
])('"%s" is replaced by "%s", as a question and as a chosen option', (before, after) => {
  expect(placedIn(before, after)).toEqual([{}, {}]);
});

test.each([
  ['Teh entry is comited', 'The entry is committed.'],
  ['Does follower recieve it it', 'Does a follower receive it?'],
  ['The commit index', 'The `commitIndex`'],
  ['It cant vote', 'It can’t vote'],
  ['Der Anfuhrer wechselt', 'Der Anführer wechselt'],
])('"%s" is corrected to "%s", as a question and as a chosen option', (before, after) => {
  expect(placedIn(before, after)).toEqual([{ 1: 1 }, { 1: 1 }]);
});

test('a repeated question keeps each answer if its typo is corrected', () => {
  const typo = ask(VOTES.replace('elect', 'elct'), COUNTS);
  for (const second of [typo, votes])
    expect(choicesOf(edit(workOf({ 1: 1, 2: 3 }), [typo, second], [votes, votes]))).toEqual({ 1: 1, 2: 3 });
});

test('the work on a lesson of the greatest length fits into a link', () => {
  const steps = Array.from({ length: 800 }, (_, index) => ask(`${'问'.repeat(50)}${index}`, ['是', '否']));
  const choices = Object.fromEntries(steps.map((_, index) => [index + 1, 2]));
  expect(choicesOf(edit(workOf(choices), steps, steps))).toEqual(choices);
});

test('an answer does not move to a similar question that the reader left open', () => {
  const similar = ask(VOTES.replace('elect', 'select'), COUNTS);
  expect(choicesOf(edit(workOf({ 1: 2 }), [votes, similar], [similar]))).toEqual({});
});

test('identical questions keep their own answers, and each of several choices follows its option', () => {
  const after = [leaders, votes, votes];
  expect(choicesOf(edit(workOf({ 1: 1, 2: 3 }), [votes, votes], after))).toEqual({ 2: 1, 3: 3 });
  expect(choicesOf(edit(workOf({ 1: [1, 2] }), [votes], [ask(VOTES, COUNTS.toReversed())]))).toEqual({
    1: [2, 3],
  });
});

test.each([
  ['its text', [goal('Make n1 the leader.', 'n1 leads')], { 1: SOLVED }],
  ['its expectation', [goal('Elect n1.', 'n1 has term 1')], { 1: { ...SOLVED, isSolved: false } }],
  ['its step', [leaders, goal('Elect n1.', 'n1 leads')], { 2: { ...SOLVED, isSolved: false } }],
  ['everything', [goal('Elect n2.', 'n2 leads')], {}],
])('a goal after a change of %s', (_edit, after, goals) => {
  expect(edit(workOf({}, { 1: SOLVED }), [goal('Elect n1.', 'n1 leads')], after).goals).toEqual(goals);
});

test('work is the same with and without solutions, so it reveals none', () => {
  const lesson = lessonOf([votes, goal('Elect n1.', 'n1 leads')]);
  const handout = parseLesson(removeSolutions(lesson, () => {}));
  const work = workOf({ 1: 3 }, { 2: SOLVED });
  expect(storeWork(work, 'quiz', handout)).toEqual(storeWork(work, 'quiz', lesson));
});
