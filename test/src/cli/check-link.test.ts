// lesson --link with several links, edited options, another name and too many moves.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseLesson } from '../../../src/shared/lessons/parse-lesson.ts';
import { encodeWork } from '../../../src/shared/lessons/work-format.ts';
import { runHere } from '../../integration/cluster/run-here.ts';
import { workOn } from '../shared/lessons/sample-work.ts';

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
  const work = { ...workOn(lesson, { 1: choice }), lesson: name, id: choice, current };
  return `page.html#lesson=${name}&work=${encodeWork(work)}`;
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
  ['lines', [`${right}\n${wrong}\n${right}`], ['correct', 'wrong', 'correct'], 1],
  ['flags', [right, wrong], ['correct', 'wrong'], 1],
  ['wrapped mail', [`${right} ${wrong}`.replace(/.{13}/g, '$&\n> ')], ['correct', 'wrong'], 1],
  ['a list with a plain link', [`page.html#lesson=quiz\n${right}`], ['unanswered', 'correct'], 1],
  ['a list with a truncated link', [`${wrong.slice(0, -9)}\n${right}`], ['USAGE', 'correct'], 2],
])('the links in %s have one result each', async (_, texts, results, exitCode) => {
  const { stdout, code } = await grade(texts, '--json');
  const lines = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(lines.map(({ error, answers }) => error?.code ?? answers[0].result)).toEqual(results);
  expect(code).toBe(exitCode);
});

test('a class list has a label for each link, and names the links with the same work', async () => {
  const changed = `#lesson=quiz&work=${encodeWork({ ...workOn(parseLesson(QUIZ), { 1: 1 }), id: 7, continues: [1] })}`;
  const list = `Ann,${right}\nBob\x1b[2J,${wrong}\nEve,${right}\nMallory,${changed}`;
  const results = (await grade([list], '--json')).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(results.map(({ number, sameWorkAs }) => [number, sameWorkAs])).toEqual([
    [1, [3, 4]],
    [2, undefined],
    [3, [1, 4]],
    [4, [1, 3]],
  ]);
  const { stdout } = await grade([list]);
  expect(stdout).toContain(
    'Link 3 of 4 (Eve)\nHolds the same work, or a part of it, as link 1 (Ann), link 4 (Mallory).',
  );
  expect(stdout).not.toContain('\x1b[2J');
});

test.each([
  [['Follower', 'Leader'], 'Wrong: Follower'],
  [['leader.', 'Follower'], 'Correct: Leader'],
  [['Candidate', 'Follower'], 'Needs review'],
])('the first of the options %j is graded as "%s"', async (options, verdict) => {
  const { stdout } = await grade([link(1, options)]);
  expect(stdout).toContain(verdict);
  expect(stdout.includes('the answer "Candidate" to "Which?" is not graded')).toBe(
    verdict === 'Needs review',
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
