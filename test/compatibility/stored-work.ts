// Writes and resumes the lesson work that the app and the playground keep in localStorage.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { lessonNames } from '../../src/backend/lessons/lesson-files.ts';
import { openWork } from '../../src/backend/lessons/open-work.ts';
import type { Lesson } from '../../src/shared/lessons/lesson.ts';
import { parseLesson } from '../../src/shared/lessons/parse-lesson.ts';
import { placeWork } from '../../src/shared/lessons/place-work.ts';
import { readWork } from '../../src/shared/lessons/read-work.ts';
import type { StoredWork } from '../../src/shared/lessons/work-format.ts';
import { takeLesson } from './lesson-work.ts';
import { backendOf, type CreateBackend, importRelease, withSandbox } from './release-sandbox.ts';

export const STORAGE_FILE = 'stored-work.local-storage.json';

/** A window that is not a playground. */
export const APP_DOCUMENT = { querySelector: () => null };

/** The work by step, in the form that every release has pinned. */
interface LessonWork extends Pick<StoredWork, 'id' | 'current' | 'stop'> {
  answers: Record<string, object>;
  goals: Record<string, object>;
}

function byStep({ id, current, stop, revisions }: StoredWork, lesson: Lesson): LessonWork {
  const placed = placeWork(revisions, lesson);
  const answers = Object.entries(placed.answers).map(([step, { choice, wasSkipped }]) => [
    step,
    { choice, wasSkipped },
  ]);
  const goals = Object.entries(placed.goals).map(([step, { attempts, hints, solution }]) => {
    const [{ moves, isSolved } = { moves: [], isSolved: false }] = attempts;
    return [step, { moves, isSolved, hints, solution }];
  });
  return { id, answers: Object.fromEntries(answers), goals: Object.fromEntries(goals), current, stop };
}

export interface ExpectedStorage {
  completed: readonly string[];
  /** The work that the release restored, by lesson name. */
  work: Record<string, LessonWork>;
}

type Release = typeof import('../../src/renderer/store/lesson-progress.ts') &
  typeof import('../../src/backend/lessons/work-record.ts') &
  typeof import('../../src/shared/lessons/parse-lesson.ts') &
  typeof import('../../src/shared/lessons/describe-lesson.ts') &
  typeof import('../../src/shared/lessons/work-format.ts');

/** Returns a localStorage that reads and writes `items`. */
export function storageOver(items: Record<string, string>): object {
  return {
    getItem: (key: string) => items[key] ?? null,
    setItem: (key: string, value: string) => {
      items[key] = value;
    },
  };
}

/** Starts a sandbox lesson with the stored records, and returns the work and the stop with which it continues. */
export function resumeLesson(
  name: string,
  lesson: Lesson,
  kept: string[],
  create?: CreateBackend,
): Promise<LessonWork> {
  return withSandbox(
    { nodes: lesson.nodes, kind: lesson.sandbox || true },
    async ({ backend }) => {
      await backend.call('lesson:start', { name, kept });
      return byStep(readWork((await backend.call('lesson:work', undefined)).work, name, lesson), lesson);
    },
    create,
  );
}

const builtInLessons = new Map<string, Lesson>();

/** Parses each lesson only once, because every old record is compared with all of them. */
function builtInLesson(name: string): Lesson {
  const lesson = builtInLessons.get(name) ?? parseLesson(readFileSync(`lessons/${name}.lesson.yaml`, 'utf8'));
  builtInLessons.set(name, lesson);
  return lesson;
}

/** Returns the work with which a real-time lesson opens. It consists of answers, so the lesson need not run. */
export async function openAnswers(
  name: string,
  lesson: Lesson,
  kept: string[],
): Promise<LessonWork | undefined> {
  const others = async () =>
    (await lessonNames('lessons')).filter((each) => each !== name).map(builtInLesson);
  const [own] = (await openWork({ lesson, name, key: `#${name}` }, { kept }, others)).stored;
  return own && byStep(own, lesson);
}

/** Stores work on every built-in lesson of a release from 0.12.0 on in the global localStorage. */
export async function storeWork(checkout: string): Promise<ExpectedStorage> {
  const create = await backendOf(checkout);
  const release = await importRelease<Release>(
    checkout,
    'src/renderer/store/lesson-progress.ts',
    'src/backend/lessons/work-record.ts',
    'src/shared/lessons/parse-lesson.ts',
    'src/shared/lessons/describe-lesson.ts',
    'src/shared/lessons/work-format.ts',
  );
  Object.assign(globalThis, { document: APP_DOCUMENT });
  const completed: string[] = [];
  const work: ExpectedStorage['work'] = {};
  for (const file of readdirSync(join(checkout, 'lessons')).filter((each) => each.endsWith('.lesson.yaml'))) {
    const name = file.replace('.lesson.yaml', '');
    const path = join(checkout, 'lessons', file);
    const lesson = release.parseLesson(readFileSync(path, 'utf8'));
    if (lesson.sandbox) {
      // The last record precedes the end of the lesson, so the lesson resumes.
      await takeLesson(name, path, create, async (backend) =>
        release.keepWork(await backend.call('lesson:work', undefined)),
      );
    } else {
      storeAnswers(release, name, lesson);
      release.markCompleted(name);
      completed.push(name);
    }
    const kept = release.keptWork();
    const restored = lesson.sandbox
      ? await resumeLesson(name, lesson, kept, create)
      : await openAnswers(name, lesson, kept);
    if (restored !== undefined) work[name] = restored;
  }
  return { completed, work };
}

/** The work on a real-time lesson consists of its answers, so the lesson need not run. */
function storeAnswers(release: Release, name: string, lesson: Lesson): void {
  const record = new release.WorkRecord(lesson);
  for (const [index, { question }] of lesson.steps.entries()) {
    if (question) record.addAnswer(index + 1, question.answer);
  }
  if (record.revisions.length === 0) return;
  const key = `#${name}`;
  const { version } = release.describeLesson(lesson);
  const work = { version, lesson: name, id: 1, current: [], key, revisions: [...record.revisions] };
  release.keepWork({ key, work: release.encodeWork(work) });
}
