import type { Lesson } from '../../shared/lessons/lesson.ts';
import type { GoalWork, LessonWork } from '../../shared/link-format.ts';

export interface GoalResult extends Pick<GoalWork, 'hints' | 'solution'> {
  step: number;
  goal: string;
  moves: string[];
  /** `assisted`: the moves reach the goal, but the solution was played first. */
  result: 'reached' | 'assisted' | 'notReached' | 'notAttempted' | 'invalid' | 'notChecked';
  reason: string | null;
}

/** Replays a reader's moves in the challenges of a lesson, in a sandbox of their own. */
export type GoalChecker = (lesson: Lesson, goals: LessonWork['goals']) => Promise<GoalResult[]>;
