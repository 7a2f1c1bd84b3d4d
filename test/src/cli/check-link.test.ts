// lesson --link with several links, reordered options and too many moves.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { optionChecksums } from '../../../src/shared/lessons/option-checksums.ts';
import { encodeWork, type LessonWork } from '../../../src/shared/link-format.ts';
import { runHere } from '../../integration/cluster/run-here.ts';

const directory = mkdtempSync(join(tmpdir(), 'check-link-'));
afterAll(() => rmSync(directory, { recursive: true }));
const file = join(directory, 'quiz.yaml');
writeFileSync(
  file,
  `title: Quiz
sandbox: paper
earlier-checksums: [abcdef12]
steps:
  - { ask: Which?, options: [Leader, Follower], answer: 1, because: It leads. }
`,
);

function link(choice: number, options = ['Leader', 'Follower'], current: LessonWork['current'] = []): string {
  const answers = { 1: { choice, wasSkipped: false, options: optionChecksums(options) } };
  return `page.html#lesson=quiz&work=${encodeWork({ version: 'abcdef12', id: 1, answers, goals: {}, current })}`;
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
  [['Follower', 'Leader'], true],
  [['A follower', 'Leader'], true],
  [['The leader', 'Follower'], false],
])('work on the options %j is graded, with a warning: %s', async (options, warns) => {
  for (const flags of [[], ['--json']]) {
    const { stdout } = await grade([link(1, options)], ...flags);
    expect(stdout).toContain('correct');
    expect(stdout.includes('line 5 in another order')).toBe(warns);
  }
});

test('work with too many moves is rejected with the limit', async () => {
  const { stderr } = await grade([link(1, undefined, Array(2001).fill({ line: 'settle', ok: true }))]);
  expect(stderr).toContain('2001 moves, but a sandbox holds at most 2000');
});
