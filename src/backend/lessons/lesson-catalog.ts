// The order and the groups of the built-in lessons.
import { SAFETY_SWITCHES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import type { LessonBrief, LessonSection } from '../../shared/contract.ts';

/** Provides the texts of the built-in lessons. */
export interface LessonSource {
  /** Returns the names in any order. */
  names(): Promise<string[]>;
  read(name: string): Promise<string>;
}

const APPLICATION_PATH = [
  'linearizability',
  'follower-reads',
  'lost-update',
  'lost-reply',
  'blind-retry',
  'late-request',
  'fencing-token',
  'three-regions',
];

const FAILURES = [
  'leader-dies',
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

/** A drill is named after its complaint, because links and the CLI show the name. */
const DRILLS = [
  'drill-growing-lag',
  'drill-timeouts',
  'drill-steady-lag',
  'drill-no-leader-warning',
  'drill-slow-writes',
  'drill-restart-warning',
  'drill-flapping-alert',
  'drill-outage',
];

/** The sections in their order. A teacher's lessons follow by name, in the section `added`. */
const SECTIONS: readonly (LessonSection & { names: readonly string[] })[] = [
  { id: 'introduction', title: 'Introduction', names: ['why-raft'] },
  { id: 'election', title: 'Leader election', names: ['first-election', 'two-candidates'] },
  { id: 'replication', title: 'Log replication', names: ['log-replication', 'divergent-log', 'figure-7'] },
  {
    id: 'safety',
    title: 'Safety',
    names: [
      'election-restriction',
      'longest-log',
      'late-append',
      'figure-8',
      'figure-8-e',
      'leader-noop',
      'fsync',
    ],
  },
  { id: 'clients', title: 'Clients', names: ['stale-read', 'retried-write'] },
  { id: 'membership', title: 'Snapshots and membership', names: ['snapshot', 'joint-consensus'] },
  { id: 'availability', title: 'Availability', names: ['pre-vote', 'flapping-leaders'] },
  {
    id: 'challenges',
    title: 'Challenges',
    names: [...SAFETY_SWITCHES, 'truncation'].map((rule) => `challenge-${rule}`),
  },
  {
    id: 'storage',
    title: 'Storage',
    names: [
      'write-ahead-log',
      'fsync-cost',
      'group-commit',
      'torn-bulk-write',
      'compaction',
      'recovery',
      'failed-snapshot',
      'lying-fsync',
    ],
  },
  {
    id: 'applications',
    title: 'Writing applications',
    names: APPLICATION_PATH,
  },
  {
    id: 'failures',
    title: 'Failures on real nodes',
    names: FAILURES,
  },
  { id: 'drills', title: 'Drills', names: DRILLS },
];
const BUILT_IN = SECTIONS.flatMap(({ names }) => names);

/** The lessons on the paths, with the safety rule whose challenge follows a lesson. */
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
  'fsync-cost': null,
  'group-commit': null,
  'torn-bulk-write': null,
  compaction: null,
  recovery: null,
  ...Object.fromEntries([...APPLICATION_PATH, ...FAILURES, ...DRILLS].map((name) => [name, null])),
};

export function placeInCourse(name: string): Pick<LessonBrief, 'isOnPath' | 'follows'> {
  const follows = Object.keys(PATH).find((lesson) => name === `challenge-${PATH[lesson]}`);
  return { isOnPath: Object.hasOwn(PATH, name) || !BUILT_IN.includes(name), ...(follows && { follows }) };
}

export function lessonGroup(name: string): LessonBrief['group'] {
  const { id } = lessonSection(name);
  if (id === 'applications') return 'applications';
  return id === 'failures' || id === 'drills' || id === 'added' ? 'operate' : 'learn';
}

export function lessonSection(name: string): LessonSection {
  const section = SECTIONS.find(({ names }) => names.includes(name));
  return section ? { id: section.id, title: section.title } : { id: 'added', title: 'More lessons' };
}

export async function lessonNames(source: LessonSource): Promise<string[]> {
  const names = await source.names();
  const others = names.filter((name) => !BUILT_IN.includes(name)).sort();
  return [...BUILT_IN.filter((name) => names.includes(name)), ...others];
}

/** Rejects with a list of all names when there is no such lesson. */
export async function readLesson(source: LessonSource, name: string): Promise<string> {
  const names = await lessonNames(source);
  if (!names.includes(name))
    throw new Error(`there is no lesson "${name}"; the built-in lessons are ${names.join(', ')}`);
  return source.read(name);
}
