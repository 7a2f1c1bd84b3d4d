// A student's link from an earlier release keeps its grade, against the present built-in lesson and against the file of that release.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runHere } from '../integration/cluster/run-here.ts';
import { FIXTURES, findFixtures, readExpected } from './fixture-files.ts';
import { gradeWorkLink, WORK_SUFFIX } from './lesson-work.ts';

test.each(findFixtures(WORK_SUFFIX))('$name of $release keeps its grade', async ({ release, name, path }) => {
  const link = readFileSync(path, 'utf8').trim();
  const lesson = name.replace('work-', '');
  for (const file of [`lessons/${lesson}.lesson.yaml`, join(FIXTURES, release, `sandbox-${lesson}.yaml`)])
    expect(await gradeWorkLink(runHere, file, link), file).toMatchObject(readExpected<object>(release, name));
});
