// lesson --link with several links, edited options, another name and too many moves.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseLesson } from '../../../src/shared/lessons/parse-lesson.ts';
import { storeWork } from '../../../src/shared/lessons/place-work.ts';
import { encodeWork } from '../../../src/shared/link-format.ts';
import { runHere } from '../../integration/cluster/run-here.ts';

const directory = mkdtempSync(join(tmpdir(), 'check-link-'));
afterAll(() => rmSync(directory, { recursive: true }));
const file = join(directory, 'quiz.yaml');
const QUIZ = `title: Quiz
sandbox: paper
steps:
  - { ask: Which?, options: [Leader, Follower], answer: 1, because: It leads. }
`;
writeFileSync(file, QUIZ);

/** Returns the link of a student who saw `options`. */
function link(choice: number, options = ['Leader', 'Follower'], current = [], name = 'quiz'): string {
  const lesson = parseLesson(QUIZ.replace('Leader, Follower', options.join()));
  const work = {
    id: 1,
    answers: { 1: { choice, wasSkipped: false } },
    goals: {},
    unplaced: [],
    changedSteps: [],
    current,
  };
  return `page.html#lesson=${name}&work=${encodeWork(storeWork(work, name, lesson))}`;
}

const grade = (texts: string[], ...flags: string[]) =>
  runHere(['lesson', file, ...texts.flatMap((text) => ['--link', text]), ...flags]);
const [right, wrong] = [link(1), link(2)];

test.each([
  ['Markdown', `[${right}](${right})`],
  ['a shortened label', `[${right.slice(0, 24)}…](${right})`],
  ['a truncated quotation', `${right}\n> ${right.slice(0, 70)}`],
])('a link repeated in %s has one result', async (_, text) => {
  expect(await grade([text])).toEqual(await grade([right]));
});

test('"-" reads links from standard input', async () => {
  const piped = await runHere(['lesson', file, '--link', '-'], { input: `${right}\r\n${wrong}\r\n` });
  expect(piped).toEqual(await grade([right, wrong]));
});

test.each([
  ['lines', [`${right}\n${wrong}\n${right}`], ['correct', 'wrong'], 1],
  ['flags', [right, wrong], ['correct', 'wrong'], 1],
  ['wrapped mail', [`${right} ${wrong}`.replace(/.{13}/g, '$&\n> ')], ['correct', 'wrong'], 1],
  ['a list with a plain link', [`page.html#lesson=quiz\n${right}`], ['unanswered', 'correct'], 1],
  ['a list with a truncated link', [`${wrong.slice(0, -9)}\n${right}`], ['USAGE', 'correct'], 2],
])('distinct links in %s have one result each', async (_, texts, results, exitCode) => {
  const { stdout, code } = await grade(texts, '--json');
  const lines = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(lines.map(({ error, answers }) => error?.code ?? answers[0].result)).toEqual(results);
  expect(code).toBe(exitCode);
});

test.each([
  [['Follower', 'Leader'], 'Wrong: Follower'],
  [['Leeder', 'Follower'], 'Correct: Leader'],
  [['Candidate', 'Follower'], 'Not answered'],
])('the first of the options %j is graded as "%s"', async (options, verdict) => {
  const { stdout } = await grade([link(1, options)]);
  expect(stdout).toContain(verdict);
  expect(stdout.includes('the answer "Candidate" to "Which?" is not graded')).toBe(
    verdict === 'Not answered',
  );
});

test('the link of another lesson is graded, with a warning, only if the lessons have the same steps', async () => {
  const { stdout } = await grade([link(1, undefined, [], 'copy')], '--json');
  expect(JSON.parse(stdout)).toMatchObject({
    answers: [{ result: 'correct' }],
    warnings: [expect.stringContaining('made for the lesson "copy"')],
  });
  expect(await grade([link(1, ['Yes', 'No'], [], 'copy')])).toMatchObject({ code: 2, stdout: '' });
});

test('work with too many moves is rejected with the limit', async () => {
  const { stderr } = await grade([link(1, undefined, Array(2001).fill({ line: 'settle', ok: true }))]);
  expect(stderr).toContain('2001 moves, but a sandbox holds at most 2000');
});
