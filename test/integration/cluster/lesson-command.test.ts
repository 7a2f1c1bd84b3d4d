// Lessons on real clusters, from the command line: a short built-in one, and a file that fails.
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { documentedLessons } from '../../src/shared/lessons/documented-lessons.ts';
import { VOLUME } from '../../support/randomised.ts';
import { cli } from './run-cli.ts';
import { runHere } from './run-here.ts';

interface Line {
  event: string;
  at?: number;
  outcome?: { text: string; held: boolean; instead: string | null };
  failures?: number;
}

const linesOf = (stdout: string) =>
  stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);

/** `npm test -- slow` only parses these lessons, and runs one built-in lesson. */
const examples = VOLUME === 1 ? [] : documentedLessons;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lesson-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

describe('quorumlab lesson', () => {
  // `npm run explore -- lessons` takes all of them.
  it('leader-dies is as expected', async () => {
    const { code, stdout } = await cli(['lesson', 'leader-dies', '--json']);
    const lines = linesOf(stdout);
    const failed = lines.filter(({ outcome }) => outcome?.held === false);
    expect(failed).toEqual([]);
    expect(lines.at(-1)).toMatchObject({ event: 'verdict', failures: 0 });
    expect(code).toBe(0);
  });

  it.each(examples)('example %# of the documentation is as expected', async (text) => {
    const file = join(folder, 'mine.lesson.yaml');
    await writeFile(file, text);
    const { code, stdout } = await cli(['lesson', file]);
    expect(stdout).toContain('All checks passed.');
    expect(code).toBe(0);
  });

  it('overwrites neither its lesson, also through a link, nor its tape with its report', async () => {
    const [file, link] = [join(folder, 'mine.yaml'), join(folder, 'link')];
    await writeFile(file, 'title: Mine\nsteps:\n  - expect: n1 is dead within 1s\n');
    await symlink(file, link);
    expect((await runHere(['lesson', file, '--recording', link])).stderr).toContain('is the lesson');
    const both = join(folder, 'both');
    expect((await runHere(['lesson', file, '--recording', both, '--report', both])).stderr).toContain(
      'same file',
    );
  });

  it('ends with 1 and says what was seen instead; its tape holds all that it reports on, and its report is that tape', async () => {
    const [file, tape, page] = ['mine.yaml', 'run.tape.jsonl', 'run.html'].map((name) =>
      join(folder, name),
    ) as [string, string, string];
    await writeFile(file, 'title: Nobody dies\nnodes: 1\nsteps:\n  - expect: n1 is dead within 1s\n');
    const { code, stdout } = await cli(['lesson', file, '--json', '--recording', tape, '--report', page]);
    const { at = 0, outcome } = linesOf(stdout).find((line) => line.outcome) ?? {};
    expect(outcome?.instead).toMatch(/^n1 is running/);
    expect(code).toBe(1);
    const { header, lines } = readTape(await readFile(tape, 'utf8'));
    expect(header.title).toBe('Nobody dies');
    expect(header.startedAt + (lines[0]?.line.t ?? 0)).toBeLessThan(at - 1000);
    const items = lines.map(({ line }) => line as { lesson?: { lesson: object } });
    expect(items.findLast(({ lesson }) => lesson)?.lesson).toMatchObject({
      lesson: { ended: { held: false } },
    });
    expect(await readFile(page, 'utf8')).toContain('<link id="tape"');
  });

  it('repeated, it tells each step apart, and each time why it failed', async () => {
    const file = join(folder, 'again.yaml');
    const step = '  - do: ping\n    expect: $leader leads\n';
    await writeFile(file, `title: x\nnodes: 1\nsteps:\n${step}${step}  - do: kill n9\n`);
    const { code, stdout } = await cli(['lesson', file, '--repeat', '2']);
    expect(stdout.match(/> kill n9\n.*n9/g)).toHaveLength(2);
    expect(stdout).toMatch(/step 1: \$leader leads .* of 2 runs\)\n.*step 2: \$leader leads .* of 2 runs\)/);
    expect(code).toBe(1);
  });

  it('begins nothing when its tape cannot be written', async () => {
    const tape = join(folder, 'missing', 'run.tape.jsonl');
    const { code, stdout, stderr } = await cli(['lesson', 'leader-dies', '--recording', tape]);
    expect(stdout).toBe('');
    expect(stderr).toContain(`cannot write ${tape}`);
    expect(code).toBe(2);
  });

  it('ends with 3 when there is no cluster to take it on', async () => {
    const { code, stderr } = await cli(['lesson', 'leader-dies'], {
      env: { TMPDIR: join(folder, 'missing') },
    });
    expect(stderr).toMatch(/^error: could not run leader-dies: .*no such file.*\n$/);
    expect(code).toBe(3);
  });

  it('does nothing when a lesson is named beside --all', async () => {
    const { code, stdout, stderr } = await runHere(['lesson', './mine.yaml', '--all']);
    expect(stderr).toContain('cannot be combined with a lesson name (./mine.yaml)');
    expect([code, stdout]).toEqual([2, '']);
  });

  it('does nothing with a file that makes no sense', async () => {
    const file = join(folder, 'wrong.yaml');
    await writeFile(file, 'title: x\nsteps:\n  - do: kil leader\n');
    const { code, stderr } = await runHere(['lesson', file]);
    expect(stderr).toContain('line 3, column 9: Unknown command "kil"');
    expect(code).toBe(2);
  });
});
