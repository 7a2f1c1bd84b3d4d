// Takes a sandbox lesson as a student does, and grades the resulting work link, for both the generator and the tests.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parseLesson } from '../../src/shared/lessons/parse-lesson.ts';
import type { Json } from './node-process.ts';
import { type CreateBackend, type ReleaseSandbox, withSandbox } from './release-sandbox.ts';
import { type Cli, outputOfViolation, runCli } from './user-files.ts';

export const WORK_SUFFIX = '.work';

/** Returns the link at the end of the lesson. Every second answer is wrong, and each challenge is solved with one hint. */
export function takeLesson(
  name: string,
  file: string,
  create: CreateBackend,
  beforeNext?: (backend: ReleaseSandbox['backend']) => Promise<void>,
): Promise<string> {
  const { nodes, sandbox, steps } = parseLesson(readFileSync(file, 'utf8'));
  assert.ok(sandbox);
  const choices = steps
    .flatMap(({ question }) => question ?? [])
    .map(({ answer, options }, index) => (index % 2 === 0 ? answer : (answer % options.length) + 1));
  const solutions = steps.flatMap(({ challenge }) => (challenge ? [challenge.solution] : []));
  return withSandbox(
    { nodes, kind: sandbox },
    async ({ backend, execute }) => {
      await backend.call('lesson:start', { name });
      for (;;) {
        const prompt = (await backend.call('cluster:view', undefined)).lesson?.stop?.prompt;
        if (prompt?.kind === 'end') return backend.call('link:create', undefined);
        if (prompt?.kind === 'challenge') {
          await backend.call('lesson:hint', undefined);
          for (const line of solutions.shift() ?? []) await execute(line);
        }
        await beforeNext?.(backend);
        await backend.call('lesson:next', prompt?.kind === 'question' ? { choice: choices.shift() } : {});
      }
    },
    create,
  );
}

/** Returns the report of `lesson --link` without the lesson's text, which a release may reword. */
export async function gradeWorkLink(cli: Cli, lesson: string, link: string): Promise<Json> {
  const output = await runCli(cli, 'lesson', lesson, '--link', `#${link}`, '--json').catch(outputOfViolation);
  const wording = ['lesson', 'ask', 'options', 'goal', 'reason'];
  return JSON.parse(output, (field, value) => (wording.includes(field) ? undefined : value));
}
