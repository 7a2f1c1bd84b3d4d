// Replays a student's moves in each challenge of a lesson. The link's own claim that a goal was reached is ignored.

import type { GoalResult } from '../../analysis/model/work-summary.ts';
import { omitsRejections } from '../../shared/legacy/lesson-v3.ts';
import { hidesConditions, type Lesson } from '../../shared/lessons/lesson.ts';
import type { PlacedAttempt, PlacedGoal, PlacedWork } from '../../shared/lessons/place-work.ts';
import { type LessonCluster, LessonRun } from '../../shared/lessons/run-lesson.ts';
import { scriptOf } from '../../shared/lessons/script.ts';
import { replayMoves } from '../steps/replay-link.ts';
import type { SandboxMoves } from '../steps/sandbox-moves.ts';
import { reachedWithRule, trivialGoalWarning } from './challenge-attempt.ts';
import { beginGoal, evaluateGoal, type Goal } from './evaluate-goal.ts';
import { awaitSandbox } from './prepare-lesson.ts';

const RULE_UNUSED =
  "The same moves reach the goal with Raft's own rule too, so they do not show what that rule prevents.";

const CONDITION_UNMET = 'A condition of the goal does not hold.';

const GOAL_EDITED =
  'The goal may have been edited after this attempt, and the link does not contain moves that the student undid.';

const EVALUATION_CORRECTED =
  'The student used an earlier release, which evaluated a condition of this goal differently, and so may have shown a wrong result.';

const UNTOUCHED_GOAL: PlacedGoal = { attempts: [], hints: 0, solution: 'unseen' };

/** `attempt` is the one that the result is about. */
type Verdict = Pick<GoalResult, 'result' | 'reason'> & { attempt?: PlacedAttempt };

export async function checkGoals(
  lesson: Lesson,
  goals: PlacedWork['goals'],
  { cluster, moves }: { cluster: LessonCluster; moves: SandboxMoves },
): Promise<GoalResult[]> {
  await awaitSandbox(cluster);
  moves.keepsRejections = !omitsRejections(lesson);
  const run = new LessonRun(cluster, () => {}, undefined);
  const results: GoalResult[] = [];
  let failure: Verdict | null = null;
  for (const instruction of scriptOf(lesson)) {
    const { step } = instruction;
    const lessonFailure: Verdict = {
      result: 'notChecked',
      reason: `The lesson itself fails at step ${step}.`,
    };
    if (failure === null && !(await run.perform(instruction))) failure = lessonFailure;
    if (instruction.type !== 'challenge') continue;
    const goal = beginGoal(instruction, run, moves);
    const work = goals[step] ?? UNTOUCHED_GOAL;
    const verdict =
      failure ?? (await gradeGoal(work, (each) => checkAttempt(each, goal, run, moves, lesson)));
    results.push({ step, goal: run.fill(instruction.challenge.goal), ...reportOf(verdict, work) });
    // The later goals need only the state after the solution.
    if (failure === null && !(await run.playSolution(instruction, async () => []))) failure = lessonFailure;
  }
  return results;
}

function reportOf(verdict: Verdict, work: PlacedGoal): Omit<GoalResult, 'step' | 'goal'> {
  const { result, reason, attempt = work.attempts[0] } = verdict;
  const linesOf = ({ moves }: PlacedAttempt): string[] => moves.map(({ line }) => line);
  const isSolved = attempt?.isSolved || result === 'reached' || result === 'assisted';
  const attempts = work.attempts.map((each) => ({ goal: each.goalText ?? null, moves: linesOf(each) }));
  return {
    result,
    reason,
    moves: attempt === undefined ? [] : linesOf(attempt),
    ...(result === 'needsReview' && { attempts }),
    hints: work.hints,
    solution: (isSolved && attempt?.solution) || work.solution,
  };
}

/** Grades the first attempt that reaches the goal. An attempt that an edit of the lesson may have spoiled is not a failure. */
async function gradeGoal(
  { attempts, isChanged }: PlacedGoal,
  check: (attempt: PlacedAttempt) => Promise<Verdict>,
): Promise<Verdict> {
  let latest: Verdict = { result: 'notAttempted', reason: null };
  let broken: Verdict | undefined;
  for (const attempt of attempts) {
    latest = { attempt, ...(await check(attempt)) };
    if (latest.result === 'reached' || latest.result === 'assisted') return latest;
    if (attempt.hadOtherEvaluation) {
      const reason = `${EVALUATION_CORRECTED} The recorded moves do not reach the goal: ${latest.reason}`;
      broken ??= { result: 'needsReview', reason, attempt };
    } else if (attempt.isSolved && !attempt.isCurrent) {
      const reason = `These moves are recorded as a solution of an earlier version of the lesson. In this one: ${latest.reason}`;
      broken = { result: 'needsReview', reason, attempt };
    } else if (attempt.isEdited) {
      const reason = `${GOAL_EDITED} The recorded moves do not reach the goal: ${latest.reason}`;
      broken ??= { result: 'needsReview', reason, attempt };
    }
  }
  if (broken !== undefined || !isChanged) return broken ?? latest;
  const reason = 'The goal is new or was edited, and the moves for an earlier goal could not be placed.';
  return { ...latest, result: 'needsReview', reason };
}

/**
 * The window ends an attempt when it reaches the goal, so a current attempt is graded on its last state. Any other is
 * graded on every state, and is cut off at the first that reaches the goal.
 * Returns the sandbox and the run to the start of the challenge afterwards.
 */
async function checkAttempt(
  work: PlacedAttempt,
  goal: Goal,
  run: LessonRun,
  moves: SandboxMoves,
  lesson: Lesson,
): Promise<Verdict> {
  if (work.moves.length === 0) return { result: 'notAttempted', reason: null };
  const { instruction, start } = goal;
  const { memory } = run;
  const warning = await trivialGoalWarning(goal, run);
  /** The numbers of moves after which the goal holds. */
  const counts: number[] = [];
  let failure: Verdict = { result: 'notReached', reason: null };
  moves.limit({ floor: start.position, areRulesLocked: true, allow: instruction.challenge.allow });
  try {
    // The safety checks show their findings only when a replay has ended, so each graded state ends one.
    // A release that recorded no checksum may have failed to notice that the goal was reached.
    const hasEndedAtGoal = work.isCurrent && (work.isSolved || work.goalChecksum !== undefined);
    const stride = hasEndedAtGoal ? work.moves.length : 1;
    for (let count = stride; count <= work.moves.length; count += stride) {
      try {
        await replayMoves(work.moves.slice(count - stride, count), moves, count - stride);
      } catch (error) {
        failure = { result: 'invalid', reason: (error as Error).message };
        break;
      }
      const outcomes = await evaluateGoal(goal, moves.madeSince(start.position), run);
      const unmet = outcomes.filter(({ held }) => !held).map(({ text, instead }) => `${text}: ${instead}`);
      if (unmet.length === 0) counts.push(count);
      const reason = hidesConditions(lesson) ? CONDITION_UNMET : unmet.join('; ');
      failure = { result: 'notReached', reason: unmet.length === 0 ? RULE_UNUSED : reason };
    }
    if (counts.length === 0) return failure;
    moves.limit(null);
    const withRule = await reachedWithRule(goal, moves.madeSince(start.position), run, moves, counts);
    const count = counts.find((each) => !withRule.includes(each));
    if (count === undefined) return failure;
    return {
      result: ['shown', 'skipped'].includes(work.solution) ? 'assisted' : 'reached',
      reason: warning && `Warning: ${warning}.`,
      attempt: { ...work, moves: work.moves.slice(0, count) },
    };
  } catch (error) {
    return { result: 'invalid', reason: (error as Error).message };
  } finally {
    moves.limit(null);
    await moves.restore(start);
    run.memory = memory;
  }
}
