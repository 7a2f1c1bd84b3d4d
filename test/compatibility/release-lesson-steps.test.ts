// A published `#lesson=NAME&step=N` must keep its subject: the same kind of stop, after the same checks of the nodes.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseLesson } from '../../src/shared/lessons/parse-lesson.ts';
import { isStop, scriptOf } from '../../src/shared/lessons/script.ts';
import { findFixtures } from './fixture-files.ts';
import { CUSTOM_PREFIX } from './lesson-work.ts';

/** The present form of the checks that relied on one entry per AppendEntries. */
const REVISED_CHECKS: Record<string, Record<string, string>> = {
  'divergent-log': { 'n1 has log 1 2': 'n1 has log 1 2 3' },
  'figure-7': {
    'n6 has log 1 1 1 4 4 5': 'n6 n7 have log 1 1 1 4 4 5 5 6 6 6',
    'n7 has log 1 1 1 4': 'n6 n7 have log 1 1 1 4 4 5 5 6 6 6',
  },
  'figure-8-e': { 'n5 has log 1 2': 'n5 has log 1 2 4' },
};

function stopsOf(path: string): { type: string; checks: string[] }[] {
  const stops = [];
  const checks: string[] = [];
  for (const instruction of scriptOf(parseLesson(readFileSync(path, 'utf8')))) {
    if ('expect' in instruction) checks.push(...instruction.expect);
    if (isStop(instruction)) stops.push({ type: instruction.type, checks: checks.splice(0) });
  }
  return stops;
}

// The links of 46856717 had no steps.
const published = findFixtures('.yaml')
  .filter(({ release, name }) => release !== '46856717' && name.startsWith('sandbox-'))
  .map(({ release, name, path }) => ({ release, name: name.replace('sandbox-', ''), path }))
  .filter(({ name }) => !name.startsWith(CUSTOM_PREFIX));

test.each(published)('every step of $name in $release keeps its subject', ({ release, name, path }) => {
  const revise = (check: string) =>
    release !== 'c6bcb8ed'
      ? check
      : (REVISED_CHECKS[name]?.[check] ?? check.replace('Heartbeat', 'AppendEntries'));
  expect(stopsOf(`lessons/${name}.lesson.yaml`)).toEqual(
    stopsOf(path).map(({ type, checks }) => ({ type, checks: expect.arrayContaining(checks.map(revise)) })),
  );
});
