// Work in version 2 has no scenarios, so in an edited lesson only a question with a text of its own keeps its answer.
import { expect, test } from 'vitest';
import { gradeAnswers } from '../../../../src/backend/lessons/grade-answers.ts';
import { describeLesson } from '../../../../src/shared/lessons/describe-lesson.ts';
import { placeWork } from '../../../../src/shared/lessons/place-work.ts';
import { readWork } from '../../../../src/shared/lessons/read-work.ts';
import { checksumOf, encode } from '../../../../src/shared/link-format.ts';
import { ask, lessonOf } from '../lessons/sample-work.ts';

const OPTIONS = ['Yes', 'No'];
const oneDown = [{ do: ['sandbox reset', 'kill n3'] }, ask('A leader?', OPTIONS, 1)];
const twoDown = [{ do: ['sandbox reset', 'kill n2', 'kill n3'] }, ask('A leader?', OPTIONS, 2)];
const unique = ask('A term?', OPTIONS, 1);
const task = (text, choice) => ({
  kind: 'question',
  text,
  parts: OPTIONS.map(checksumOf),
  answer: { choice, wasSkipped: false, texts: [OPTIONS[choice - 1]] },
});
const LINK = encode(
  2,
  JSON.stringify({
    version: describeLesson(lessonOf([...oneDown, ...twoDown, unique])).revision.script,
    lesson: 'quiz',
    id: 1,
    tasks: [task('A leader?', 1), task('A leader?', 2), task('A term?', 2)],
    unplaced: [task('A vote?', 1)],
    current: [],
  }),
);

test.each([
  ['no edit', [...oneDown, ...twoDown, unique], ['correct', 'correct', 'wrong']],
  [
    'a new style',
    [...oneDown, ...twoDown, ask('A term', ['no.', 'Yes'], 2)],
    ['correct', 'correct', 'wrong'],
  ],
  [
    'swapped scenarios',
    [...twoDown, ...oneDown, { ...unique, answer: 2 }],
    ['needsReview', 'needsReview', 'correct'],
  ],
  ['an undone edit', [ask('A vote?', OPTIONS, 1)], ['correct']],
])('the grades after %s', (_, steps, results) => {
  const lesson = lessonOf(steps);
  const work = placeWork(readWork(LINK, 'quiz', lesson).revisions, lesson);
  expect(gradeAnswers(lesson, work).map(({ result }) => result)).toEqual(results);
});
