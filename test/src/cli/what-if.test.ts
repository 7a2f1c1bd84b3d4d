import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseLesson } from '../../../src/shared/lessons/parse-lesson.ts';
import { runHere } from '../../integration/cluster/run-here.ts';
import { openSandbox } from '../backend/steps/sandbox.ts';

test('a finding exits with 1, and its lesson passes', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'what-if-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, 'found.lesson.yaml');
  const { code, stdout } = await runHere(['what-if', 'election-restriction', '--json', '--out', file]);
  const { verdict, nodes, steps, lines } = JSON.parse(stdout);
  expect([code, verdict, steps.at(-1).move]).toEqual([1, 'unsafe', lines.length]);
  if (process.platform !== 'win32') expect((await stat(file)).mode & 0o777).toBe(0o600);
  const text = await readFile(file, 'utf8');
  expect(text).toMatch(/say: n\d wins term .*violates committedEntryLost/s);
  const { host } = await openSandbox(nodes);
  expect(await host.rehearse(parseLesson(text), () => {})).toMatchObject({ held: true });
});

test.each([
  [['one-vot'], 'one-vote, consistency-check'],
  [['one-vote', 'votedFor == me'], 'column 13'],
  [['one-vote', ''], 'Inputs: votedFor'],
  [['one-vote', 'off'], 'omit the expression'],
  [['quorum'], 'Half is enough'],
  [['read-confirmation', 'true'], 'Editable rules'],
])('what-if %j exits with 2', async (args, message) => {
  expect(await runHere(['what-if', ...args])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});
