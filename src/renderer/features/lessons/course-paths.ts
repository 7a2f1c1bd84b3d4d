// The paths through the course. Each has its own numbering and its own next lesson.
import type { LessonBrief } from '../../../shared/contract.ts';

export const PATH_TITLES = {
  raft: 'Raft',
  storage: 'Storage',
  applications: 'Applications',
  operations: 'Operations',
} as const;

export type CoursePath = keyof typeof PATH_TITLES;

export function pathOf({ section: { id } }: LessonBrief): CoursePath {
  if (id === 'failures' || id === 'drills') return 'operations';
  return id === 'storage' || id === 'applications' ? id : 'raft';
}

/** Returns the lessons to list under a path. The one for applications ends with Raft's lessons on clients, without numbers. */
export function listedUnder(path: CoursePath, lessons: readonly LessonBrief[]): LessonBrief[] {
  const own = lessons.filter((lesson) => pathOf(lesson) === path);
  if (path !== 'applications') return own;
  const background = lessons
    .filter(({ section }) => section.id === 'clients')
    .map(
      (lesson): LessonBrief => ({
        ...lesson,
        isOnPath: false,
        section: { id: 'clients', title: 'How Raft serves clients' },
      }),
    );
  return [...own, ...background];
}
