// Runs a sandbox lesson without a reader.
import type { ComparisonPrompt } from '../../analysis/model/lesson-view.ts';
import { omitsRejections } from '../../shared/legacy/lesson-v3.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { type LessonCluster, LessonRun, type Tell } from '../../shared/lessons/run-lesson.ts';
import { challengeEdit, scriptOf } from '../../shared/lessons/script.ts';
import type { SandboxMoves } from '../steps/sandbox-moves.ts';
import { reachedWithRule, repeatWithRule, trivialGoalWarning } from './challenge-attempt.ts';
import { beginGoal, type Goal, playSolution } from './evaluate-goal.ts';
import { awaitSandbox } from './prepare-lesson.ts';

export type FindingListener = (finding: ComparisonPrompt | { kind: 'warning'; message: string }) => void;

/**
 * Resolves to true if the lesson reached its end. The solution of each challenge is repeated with its rule on, and the
 * lesson then continues from the end of the solution.
 */
export async function rehearseSandbox(
  lesson: Lesson,
  sandbox: { cluster: LessonCluster; moves: SandboxMoves },
  tell: Tell,
  onFinding?: FindingListener,
): Promise<boolean> {
  const { cluster, moves } = sandbox;
  await awaitSandbox(cluster);
  moves.keepsRejections = !omitsRejections(lesson);
  const run = new LessonRun(cluster, tell, undefined);
  let goal: Goal | undefined;
  const warn = (step: number, text: string): void =>
    onFinding?.({ kind: 'warning', message: `line ${lesson.steps[step - 1]?.line}: ${text}` });
  for (const instruction of scriptOf(lesson)) {
    if (!(await run.perform(instruction))) return false;
    if (instruction.type === 'challenge') {
      goal = beginGoal(instruction, run, moves);
      const warning = await trivialGoalWarning(goal, run);
      if (warning !== null) warn(instruction.step, warning);
      if (!(await playSolution(goal, run, moves))) return false;
    }
    const rule = lesson.steps[instruction.step - 1]?.challenge?.rule;
    if (instruction.type !== 'compare' || !rule || goal === undefined) continue;
    const { start } = goal;
    const [solved, solution] = [moves.mark(), moves.madeSince(start.position)];
    const difference = await repeatWithRule({ start, moves: solution }, rule, sandbox);
    onFinding?.({
      kind: 'comparison',
      rule,
      ...challengeEdit(lesson, instruction.step),
      solvedBy: 'solution',
      moves: solution.map(({ line }) => line),
      difference,
    });
    const { memory } = run;
    if ((await reachedWithRule(goal, solution, run, moves)).length > 0)
      warn(
        instruction.step,
        'the solution reaches the goal with the rule on too, so it would not count as a solution',
      );
    run.memory = memory;
    await moves.restore(solved);
  }
  return true;
}
