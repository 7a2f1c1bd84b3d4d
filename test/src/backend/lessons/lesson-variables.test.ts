// The moment at which a lesson fills in its variables and opens its views.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createMemoryBackend } from '../../../../src/backend/memory-backend.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { scriptOf } from '../../../../src/shared/lessons/script.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';

const LESSON = `title: Week
format: 2
sandbox: paper
steps:
  - do: [timeout n1, settle]
  - goal: Depose $leader, and make n3 the leader.
    hints: [$leader steps down in a higher term.]
    solution: [timeout n3, settle]
    expect: n3 leads
  - {ask: Does $leader lead?, options: [It does, $former does], answer: 1, because: It won.}
`;

test('a goal and its hints keep the values from the start of the challenge', async () => {
  const lessons = { names: async () => ['week'], read: async () => LESSON };
  const host = await createMemoryBackend({
    lessons,
    sandbox: 'paper',
    system: 'test',
    host: 'browser',
    version: '0',
    runtime: 'test',
  });
  onTestFinished(() => host.close());
  await host.started;
  await host.call('lesson:start', { name: 'week' });
  await host.call('lesson:hint', undefined);
  for (const line of ['timeout n3', 'settle']) await host.call('console:execute', { line });
  expect((await host.call('cluster:view', undefined)).lesson?.stop?.prompt).toMatchObject({
    goal: 'Depose n1, and make n3 the leader.',
    hints: ['n1 steps down in a higher term.'],
    solvedBy: 'reader',
  });
});

test('the report of a link prints no variable', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-variables-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'week.yaml');
  writeFileSync(file, LESSON);
  const { stdout } = await runHere(['lesson', file, '--link', '#lesson=week']);
  expect(stdout).toContain('Goal: Depose n1, and make n3 the leader.');
  expect(stdout).toContain('Question: Does [the current leader] lead?');
});

test('a write is drawn only after the question about it', () => {
  const script = scriptOf(parseLesson(readFileSync('lessons/write-ahead-log.lesson.yaml', 'utf8')));
  const types = script.filter(({ step }) => step === 3).map(({ type }) => type);
  expect(types).toEqual(['ask', 'show', 'act', 'happened', 'answer']);
});
