// The order and the groups of the built-in lessons.
import { SAFETY_SWITCHES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import { ADDED_LESSONS } from '../../analysis/model/lesson-view.ts';
import type { LessonBrief } from '../../shared/contract.ts';

/** Provides the texts of the built-in lessons. */
export interface LessonSource {
  /** Returns the names in any order. */
  names(): Promise<string[]>;
  read(name: string): Promise<string>;
}

/** The sections of the course, in order. */
const SECTIONS: Readonly<Record<string, readonly string[]>> = {
  Introduction: ['why-raft'],
  'Leader election': ['first-election', 'two-candidates'],
  'Log replication': ['log-replication', 'divergent-log', 'figure-7'],
  Safety: [
    'election-restriction',
    'longest-log',
    'late-append',
    'figure-8',
    'figure-8-e',
    'leader-noop',
    'fsync',
  ],
  Clients: ['stale-read', 'retried-write'],
  'Snapshots and membership': ['snapshot', 'joint-consensus'],
  Availability: ['pre-vote', 'flapping-leaders'],
  Challenges: [...SAFETY_SWITCHES, 'truncation'].map((rule) => `challenge-${rule}`),
  Storage: [
    'write-ahead-log',
    'group-commit',
    'torn-bulk-write',
    'lost-update',
    'failed-snapshot',
    'lying-fsync',
  ],
};
const FAILURES = [
  'leader-dies',
  'blind-retry',
  'minority-cut-off',
  'two-sides',
  'slow-follower',
  'disk-full',
  'disk-hangs',
  'flipped-bit',
  'one-more-node',
  'power-cut',
  'rolling-restart',
  'two-slow-disks',
  'tour',
];
const COURSE = Object.values(SECTIONS).flat();
/** The lessons that are listed first, in this order. A teacher's lessons follow by name. */
const FIRST = [...COURSE, ...FAILURES];

/** The short path through the course, with the safety rule whose challenge follows a lesson. */
const PATH: Readonly<Record<string, SafetyRule | null>> = {
  'why-raft': null,
  'first-election': null,
  'two-candidates': 'one-vote',
  'log-replication': null,
  'divergent-log': 'consistency-check',
  'election-restriction': 'election-restriction',
  'late-append': 'truncation',
  'figure-8': 'current-term-commit',
  fsync: 'fsync-before-reply',
  'stale-read': 'read-confirmation',
  snapshot: null,
  'pre-vote': null,
  'write-ahead-log': null,
  'leader-dies': null,
};

export function placeInCourse(name: string): Pick<LessonBrief, 'isOnPath' | 'follows'> {
  const follows = Object.keys(PATH).find((lesson) => name === `challenge-${PATH[lesson]}`);
  return { isOnPath: Object.hasOwn(PATH, name) || !FIRST.includes(name), ...(follows && { follows }) };
}

export function lessonGroup(name: string): LessonBrief['group'] {
  return COURSE.includes(name) ? 'learn' : 'operate';
}

export function lessonSection(name: string): string {
  return (
    Object.entries(SECTIONS).find(([, names]) => names.includes(name))?.[0] ??
    (FAILURES.includes(name) ? 'Failures on real nodes' : ADDED_LESSONS)
  );
}

export async function lessonNames(source: LessonSource): Promise<string[]> {
  const names = await source.names();
  const others = names.filter((name) => !FIRST.includes(name)).sort();
  return [...FIRST.filter((name) => names.includes(name)), ...others];
}

/** Rejects with a list of all names when there is no such lesson. */
export async function readLesson(source: LessonSource, name: string): Promise<string> {
  const names = await lessonNames(source);
  if (!names.includes(name))
    throw new Error(`there is no lesson "${name}"; the built-in lessons are ${names.join(', ')}`);
  return source.read(name);
}
