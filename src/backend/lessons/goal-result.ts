import type { GoalResult } from '../../analysis/model/work-summary.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import type { LessonWork } from '../../shared/link-format.ts';

/** Replays a reader's moves in the challenges of a lesson, in a sandbox of their own. */
export type GoalChecker = (lesson: Lesson, goals: LessonWork['goals']) => Promise<GoalResult[]>;
