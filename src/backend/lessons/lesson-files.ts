// The built-in lessons, which are the files of one folder.
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { LessonBrief } from '../../shared/contract.ts';

const SUFFIX = '.lesson.yaml';

/** The course, in the order of the Raft paper. */
const COURSE = [
  'first-election',
  'two-candidates',
  'log-replication',
  'divergent-log',
  'election-restriction',
  'figure-8',
  'stale-read',
  'fsync',
  'pre-vote',
];
/** The lessons that are listed first, in this order. The others follow by name. */
const FIRST = [...COURSE, 'leader-dies', 'minority-cut-off', 'two-sides', 'slow-follower'];

export function lessonGroup(name: string): LessonBrief['group'] {
  return COURSE.includes(name) ? 'learn' : 'operate';
}

export async function lessonNames(folder: string): Promise<string[]> {
  const files = await readdir(folder);
  const names = files.filter((file) => file.endsWith(SUFFIX)).map((file) => basename(file, SUFFIX));
  const others = names.filter((name) => !FIRST.includes(name)).sort();
  return [...FIRST.filter((name) => names.includes(name)), ...others];
}

/** Rejects with a list of all names when there is no such lesson. */
export async function readLesson(folder: string, name: string): Promise<string> {
  const names = await lessonNames(folder);
  if (!names.includes(name))
    throw new Error(`there is no lesson "${name}"; the built-in lessons are ${names.join(', ')}`);
  return readFile(join(folder, `${name}${SUFFIX}`), 'utf8');
}
