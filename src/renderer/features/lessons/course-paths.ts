// The two paths through the course. Each has its own numbering and its own next lesson.
import type { LessonBrief } from '../../../shared/contract.ts';

export const PATH_TITLES = { raft: 'Raft', storage: 'Storage' } as const;

export type CoursePath = keyof typeof PATH_TITLES;

export function pathOf({ section }: LessonBrief): CoursePath {
  return section.id === 'storage' ? 'storage' : 'raft';
}
