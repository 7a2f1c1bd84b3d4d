import type { GoalResult } from '../../analysis/model/work-summary.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import type { PlacedWork } from '../../shared/lessons/place-work.ts';

/** Replays a reader's moves in the challenges of a lesson, in a sandbox of their own. */
export type GoalChecker = (lesson: Lesson, goals: PlacedWork['goals']) => Promise<GoalResult[]>;
