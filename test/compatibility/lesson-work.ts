// Takes a sandbox lesson as a student does, and grades the resulting work link, for both the generator and the tests.
import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Choice } from '../../src/analysis/model/choice.ts';
import { asWritten } from '../../src/shared/legacy/lesson-v1.ts';
import { parseLesson } from '../../src/shared/lessons/parse-lesson.ts';
import type { Json } from './node-process.ts';
import { type CreateBackend, type ReleaseSandbox, withSandbox } from './release-sandbox.ts';
import { type Cli, outputOfViolation, runCli } from './user-files.ts';

export const WORK_SUFFIX = '.work';

/** Marks the fixtures of a lesson that is not built in. */
export const CUSTOM_PREFIX = 'custom-';

const FIXTURE_NAME = new RegExp(`^sandbox-(?:${CUSTOM_PREFIX})?(.*)\\.yaml$`);

export interface ExamAttempt {
  hasSolutions: boolean;
  /** The student's actions at successive questions. */
  answers: (Choice | 'back')[];
  /** The moves at the goal. Without any, the student skips it. */
  moves: string[];
}

const EXAM_MOVES = ['timeout n2', 'deliver n2 n3', 'deliver n3 n2', 'set x 1', 'settle'];

/** The attempts at exam.lesson.yaml. A handout is the lesson on a page without solutions. */
export const EXAM_ATTEMPTS: Record<string, ExamAttempt> = {
  complete: { hasSolutions: true, answers: [[1, 3], [2, 3], 2], moves: EXAM_MOVES },
  handout: { hasSolutions: false, answers: [[1, 3], [2], 3], moves: EXAM_MOVES },
  'handout-changed-answer': { hasSolutions: false, answers: [[1], 'back', [1, 3], [2], 2], moves: [] },
};

/** Returns the link at the end of an attempt at the lesson "exam" of the backend. */
export function takeExam({ answers, moves }: ExamAttempt, create: CreateBackend): Promise<string> {
  const remaining = [...answers];
  const take = async ({ backend, execute }: ReleaseSandbox): Promise<string> => {
    const promptKind = async () => (await backend.call('cluster:view', undefined)).lesson?.stop?.prompt?.kind;
    await backend.call('lesson:start', { name: 'exam' });
    for (let kind = await promptKind(); kind !== 'end'; kind = await promptKind()) {
      const choice = kind === 'question' ? remaining.shift() : undefined;
      if (kind === 'challenge') for (const line of moves) assert.equal(await execute(line), null);
      if (choice === 'back') {
        do await backend.call('lesson:back', undefined);
        while ((await promptKind()) !== 'question');
      } else if (kind === 'challenge' && moves.length === 0) await backend.call('lesson:solve', undefined);
      else await backend.call('lesson:next', { choice });
    }
    assert.deepEqual(remaining, []);
    return backend.call('link:create', undefined);
  };
  return withSandbox({ nodes: 3, kind: 'paper' }, take, create);
}

/** Returns the link at the end of the lesson. Every second answer is wrong, and each challenge is solved with one hint. */
export function takeLesson(
  name: string,
  file: string,
  create: CreateBackend,
  beforeNext?: (backend: ReleaseSandbox['backend']) => Promise<void>,
): Promise<string> {
  const { nodes, sandbox, steps } = asWritten(parseLesson(readFileSync(file, 'utf8')));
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

/**
 * Returns the report of `lesson --link` without the lesson's text, which a release may reword. A link names its lesson,
 * so a fixture is graded under the file name that the student's lesson had.
 */
export async function gradeWorkLink(cli: Cli, lesson: string, link: string): Promise<Json> {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-grading-'));
  const file = join(directory, basename(lesson).replace(FIXTURE_NAME, '$1.lesson.yaml'));
  copyFileSync(lesson, file);
  const output = await runCli(cli, 'lesson', file, '--link', `#${link}`, '--json')
    .catch(outputOfViolation)
    .finally(() => rmSync(directory, { recursive: true }));
  const wording = ['lesson', 'ask', 'options', 'goal', 'reason'];
  return JSON.parse(output, (field, value) => (wording.includes(field) ? undefined : value));
}
