// The moves of work in version 1 are converted once, and an answer that cannot be placed is not guessed.
import { expect, test } from 'vitest';
import { upgradeLine } from '../../../../src/shared/legacy/console-v1.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { placeWork } from '../../../../src/shared/lessons/place-work.ts';
import { readWork } from '../../../../src/shared/lessons/read-work.ts';
import { encodeWork } from '../../../../src/shared/lessons/work-format.ts';
import { checksumOf } from '../../../../src/shared/link-format.ts';

const lesson = parseLesson(`title: Week
sandbox: paper
earlier-checksums: [abcdef12]
steps:
  - { ask: Which?, options: [Leader, Follower], answer: 1, because: It leads. }
  - { goal: Write., solution: settle, expect: pending }
`);

function linkV1(fields: object): string {
  const work = { version: 'abcdef12', id: 1, answers: {}, goals: {}, current: [], ...fields };
  const payload = Buffer.from(JSON.stringify(work)).toString('base64url');
  return `1.${checksumOf(payload)}.${payload}`;
}

test('old moves are converted, and stay unchanged in the current version', () => {
  const line = " set path 'C:\\\\dir' ";
  const goals = { 2: { moves: [`!${line}`], isSolved: false, hints: 0, solution: 'unseen' } };
  const work = readWork(linkV1({ goals, current: [line] }), 'week', lesson);
  const converted = {
    goals: { 2: { attempts: [{ moves: [{ line: upgradeLine(line), ok: false }] }] } },
    current: [{ line: upgradeLine(line), ok: true }],
  };
  expect(upgradeLine(line)).not.toBe(line);
  for (const each of [work, readWork(encodeWork({ ...work, lesson: 'week' }), 'week', lesson)])
    expect({ ...each, ...placeWork(each.revisions, lesson) }).toMatchObject(converted);
});

test.each([
  [['Follower', 'Leader'], 2],
  [['The leader', 'A follower'], 1],
  [['A follower', 'Leader'], undefined],
])('the first of the options %j is now option %s', (seen, choice) => {
  const answers = { 1: { choice: 1, wasSkipped: false, options: seen.map(checksumOf).join('.') } };
  const work = placeWork(readWork(linkV1({ answers }), 'week', lesson).revisions, lesson);
  expect([work.answers[1]?.choice, work.changedSteps.includes(1)]).toEqual([choice, choice === undefined]);
});
