// A student's link from an earlier release keeps its grade, against the present built-in lesson and against the file of that release.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runHere } from '../integration/cluster/run-here.ts';
import { findFixtures, fixturePath, readExpected } from './fixture-files.ts';
import { CUSTOM_PREFIX, gradeWorkLink, WORK_SUFFIX } from './lesson-work.ts';

test.each(findFixtures(WORK_SUFFIX))('$name of $release keeps its grade', async ({ release, name, path }) => {
  const link = readFileSync(path, 'utf8').trim();
  // The name is work-LESSON or work-LESSON--VARIANT.
  const lesson = name.replace(/^work-|--.*/g, '');
  const builtIn = lesson.startsWith(CUSTOM_PREFIX) ? [] : [`lessons/${lesson}.lesson.yaml`];
  for (const file of [...builtIn, fixturePath(release, `sandbox-${lesson}.yaml`)])
    expect(await gradeWorkLink(runHere, file, link), file).toMatchObject(readExpected<object>(release, name));
});

test.each(findFixtures(`exam--handout${WORK_SUFFIX}`))(
  '$name of $release is graded by an answer that the teacher changed later',
  async ({ release, path }) => {
    const directory = mkdtempSync(join(tmpdir(), 'quorumlab-release-work-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, 'exam.lesson.yaml');
    const original = readFileSync(fixturePath(release, 'sandbox-custom-exam.yaml'), 'utf8');
    writeFileSync(file, original.replace('answer: [3, 1]', 'answer: [1, 2]'));
    const { answers } = await gradeWorkLink(runHere, file, readFileSync(path, 'utf8').trim());
    expect(answers).toContainEqual(
      expect.objectContaining({ chosen: [1, 3], correct: [1, 2], result: 'wrong' }),
    );
  },
);

// Earlier releases stored no checksums of options.
const handoutsWithChecksums = findFixtures(`exam--handout${WORK_SUFFIX}`).filter(
  ({ release }) => release !== '1c445716',
);

test.each(handoutsWithChecksums)(
  '$name of $release keeps the chosen option if the teacher reordered the options',
  async ({ release, path }) => {
    const directory = mkdtempSync(join(tmpdir(), 'quorumlab-release-work-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const original = fixturePath(release, 'sandbox-custom-exam.yaml');
    const reordered = join(directory, 'exam.lesson.yaml');
    writeFileSync(
      reordered,
      readFileSync(original, 'utf8').replace('[One, Two, Three]', '[Three, Two, One]'),
    );
    const link = readFileSync(path, 'utf8').trim();
    expect(await gradeWorkLink(runHere, original, link)).not.toHaveProperty('warnings');
    const { answers } = await gradeWorkLink(runHere, reordered, link);
    expect(answers[2]).toMatchObject({ chosen: 1, result: 'wrong' });
  },
);
