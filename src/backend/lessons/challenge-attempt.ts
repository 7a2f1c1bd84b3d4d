// One attempt at a challenge: the moves since its start, and their repetition with the rule on.

import type { SandboxRule } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ChallengePrompt, ComparisonPrompt } from '../../analysis/model/lesson-view.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import type { LessonCluster, LessonRun } from '../../shared/lessons/run-lesson.ts';
import { type MadeMove, portableMove, type SandboxMoves } from '../steps/sandbox-moves.ts';
import { compareMove } from './compare-runs.ts';
import { evaluateGoal, type Goal, isReached } from './evaluate-goal.ts';
import type { GoalChecker } from './goal-result.ts';

export interface Attempt extends Goal {
  /** The moves in effect since the start. */
  readonly moves: readonly MadeMove[];
  readonly solvedBy: 'reader' | 'solution' | null;
}

export async function challengePrompt(
  attempt: Attempt,
  run: LessonRun,
  hintsShown: number,
): Promise<ChallengePrompt> {
  const { step, challenge, expression } = attempt.instruction;
  const outcomes = await evaluateGoal(attempt, attempt.moves, run);
  const texts = run.announced.get(step) ?? challenge;
  const hints = texts.hints.slice(0, hintsShown);
  return {
    kind: 'challenge',
    goal: texts.goal,
    rule: challenge.rule,
    ...(expression !== undefined && { expression }),
    ...(challenge.allow && { allow: challenge.allow }),
    ...(challenge.solution.length === 0 && { isSkippable: true }),
    hints,
    hintsLeft: challenge.hints.length - hints.length,
    moves: attempt.moves.map(({ line }) => line),
    checks: outcomes.map(({ text, held, instead }) => ({ text, held, instead })),
    solvedBy: attempt.solvedBy,
  };
}

/** Repeats the moves of a solved attempt with the rule on. See `repeatWithRule`. */
export async function comparisonPrompt(
  attempt: Attempt & Pick<ComparisonPrompt, 'solvedBy'>,
  rule: SandboxRule,
  sandbox: Parameters<typeof repeatWithRule>[2],
): Promise<ComparisonPrompt> {
  const { expression } = attempt.instruction;
  return {
    kind: 'comparison',
    rule,
    ...(expression !== undefined && { expression }),
    solvedBy: attempt.solvedBy,
    moves: attempt.moves.map(({ line }) => line),
    difference: await repeatWithRule(attempt, rule, sandbox),
  };
}

/** Returns why the checker of a handed-in link would reject moves that reach the goal, or null if it would not. */
export async function objectionTo(
  { instruction: { step, challenge }, moves }: Attempt,
  lesson: Lesson,
  check: GoalChecker | undefined,
): Promise<string | null> {
  if (challenge.rule === null || check === undefined) return null;
  const attempt = {
    moves: moves.map(portableMove),
    isSolved: true,
    at: 0,
    isCurrent: true,
    isEdited: false,
    solution: 'unseen',
  } as const;
  const results = await check(lesson, { [step]: { attempts: [attempt], hints: 0, solution: 'unseen' } });
  return results.find((each) => each.step === step && each.result === 'notReached')?.reason ?? null;
}

/**
 * Repeats the moves with the rule on, and skips a move that fails. Returns those of `counts` after which the goal still
 * holds. A count is a number of moves from the start.
 */
export async function reachedWithRule(
  goal: Goal,
  made: readonly MadeMove[],
  run: LessonRun,
  moves: SandboxMoves,
  counts: readonly number[] = [made.length],
): Promise<number[]> {
  const { start, instruction } = goal;
  const { rule } = instruction.challenge;
  if (rule === null) return [];
  await moves.restore(start);
  await moves.make({ type: 'rule', rule, isOn: true }, '');
  const reached: number[] = [];
  for (const [index, { command, line }] of made.entries()) {
    await moves.make(command, line).catch(() => null);
    if (!counts.includes(index + 1)) continue;
    if (isReached(await evaluateGoal(goal, moves.madeSince(start.position + 1), run)))
      reached.push(index + 1);
  }
  return reached;
}

/** Returns a warning if the goal holds already. Call it at the start of a challenge. */
export async function trivialGoalWarning(goal: Goal, run: LessonRun): Promise<string | null> {
  return isReached(await evaluateGoal(goal, [], run))
    ? 'the goal holds before any move, so an unrelated move reaches it. Add an expectation that the solution makes true'
    : null;
}

/** Leaves the sandbox after the first move whose result differs, or after the last move. */
export async function repeatWithRule(
  attempt: Pick<Attempt, 'start' | 'moves'>,
  rule: SandboxRule,
  { moves, cluster }: { moves: SandboxMoves; cluster: Pick<LessonCluster, 'execute' | 'view'> },
): Promise<ComparisonPrompt['difference']> {
  await moves.restore(attempt.start);
  const { ok, lines } = await cluster.execute(`rule ${rule} on`);
  if (!ok) throw new Error(lines.map(({ text }) => text).join(' '));
  for (const [position, off] of attempt.moves.entries()) {
    const on = await repeatMove(off, moves, cluster.view());
    const difference = compareMove(off, on);
    if (difference !== null) return { move: position + 1, ...difference };
  }
  return null;
}

async function repeatMove(move: MadeMove, moves: SandboxMoves, before: ClusterView): Promise<MadeMove> {
  const { position } = moves;
  const reply = await moves.make(move.command, move.line).catch((error: Error) => {
    if (moves.position > position) return null;
    throw new Error(`"${move.line}" could not be repeated with the rule on: ${error.message}`);
  });
  // Up to format 3, a request that is rejected without changing the state is not kept as a move.
  return moves.madeSince(position)[0] ?? { ...move, reply, before, after: before };
}
