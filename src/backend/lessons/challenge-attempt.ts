// One attempt at a challenge: the moves since its start, and their repetition with the rule on.

import type { SandboxRule } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ComparisonPrompt } from '../../analysis/model/lesson-view.ts';
import { finishedBetween, type Reply } from '../../shared/lessons/replies.ts';
import type { LessonCluster, LessonRun } from '../../shared/lessons/run-lesson.ts';
import type { Instruction } from '../../shared/lessons/script.ts';
import type { MadeMove, MovesMark, SandboxMoves } from '../steps/sandbox-moves.ts';
import { compareMove, replyOf } from './compare-runs.ts';

export type ChallengeInstruction = Extract<Instruction, { type: 'challenge' }>;

export interface Attempt {
  readonly instruction: ChallengeInstruction;
  readonly start: MovesMark;
  /** The moves in effect since the start. */
  readonly moves: readonly MadeMove[];
  readonly solvedBy: 'reader' | 'solution' | null;
}

/** What `answer` and `refused` check: the reply to the last move, and the requests that any move has finished. */
export function attemptReply({ moves }: Pick<Attempt, 'moves'>): Reply | null {
  const last = moves.at(-1);
  const finished = moves.flatMap(({ before, after }) => finishedBetween(before, after));
  return last === undefined ? null : { ...replyOf(last), finished };
}

/** Returns a warning if the goal holds already. Call it at the start of a challenge. */
export async function trivialGoalWarning(run: LessonRun, expect: readonly string[]): Promise<string | null> {
  const { memory } = run;
  const outcomes = await run.evaluate(expect, null);
  run.memory = memory;
  return outcomes.every(({ held }) => held)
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
  // A request that is rejected without changing the state is not kept as a move.
  return moves.madeSince(position)[0] ?? { ...move, reply, before, after: before };
}
