// The lesson work that an earlier release kept in localStorage is restored in the present built-in lessons.
// If a changed lesson fails here, add its former checksum to its `earlier-checksums`.
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { isCompleted, keptWork, useUnsavedWork } from '../../src/renderer/store/lesson-progress.ts';
import { parseLesson } from '../../src/shared/lessons/parse-lesson.ts';
import { findFixtures, readExpected } from './fixture-files.ts';
import {
  APP_DOCUMENT,
  type ExpectedStorage,
  openAnswers,
  resumeLesson,
  STORAGE_FILE,
  storageOver,
} from './stored-work.ts';

describe.each(findFixtures(STORAGE_FILE))('the localStorage of $release', ({ release, name, path }) => {
  const { completed, work } = readExpected<ExpectedStorage>(release, name);

  beforeEach(() => {
    vi.stubGlobal('localStorage', storageOver(JSON.parse(readFileSync(path, 'utf8'))));
    vi.stubGlobal('document', APP_DOCUMENT);
    useUnsavedWork.setState({ records: null });
  });
  afterEach(() => vi.unstubAllGlobals());

  test('keeps its completed lessons', () => {
    // The first releases stored titles.
    expect(completed.filter((mark) => !isCompleted({ name: mark, title: mark }))).toEqual([]);
  });

  test.each(Object.entries(work))('restores the work on %s', async (lessonName, expected) => {
    const lesson = parseLesson(readFileSync(`lessons/${lessonName}.lesson.yaml`, 'utf8'));
    const kept = keptWork();
    const restored = lesson.sandbox
      ? await resumeLesson(lessonName, lesson, kept)
      : await openAnswers(lessonName, lesson, kept);
    // Version 1 had the checksums of the options in each answer, and version 2 the results of placing the work.
    const withoutOptions = JSON.stringify(expected, (field, value) =>
      ['options', 'unplaced', 'changedSteps'].includes(field) ? undefined : value,
    );
    expect(restored).toMatchObject(JSON.parse(withoutOptions));
  });
});
