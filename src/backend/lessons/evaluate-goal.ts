// Evaluates a goal. The window, the grader and the check of a lesson's solution all use it, so they cannot disagree.

import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { NodeHistory } from '../../shared/lessons/node-history.ts';
import { finishedBetween, type Reply, resultText } from '../../shared/lessons/replies.ts';
import type { LessonRun, Outcome } from '../../shared/lessons/run-lesson.ts';
import type { Instruction } from '../../shared/lessons/script.ts';
import type { MadeMove, MovesMark, SandboxMoves } from '../steps/sandbox-moves.ts';
import { isRequest, replyOf } from './compare-runs.ts';

const REQUEST_CHARS_MAX = 120;

export type ChallengeInstruction = Extract<Instruction, { type: 'challenge' }>;

/** A challenge, and the state in which it began. */
export interface Goal {
  readonly instruction: ChallengeInstruction;
  readonly start: MovesMark;
  /** The history at the start. */
  readonly history: NodeHistory;
}

export function beginGoal(instruction: ChallengeInstruction, run: LessonRun, moves: SandboxMoves): Goal {
  return { instruction, start: moves.mark(), history: run.memory.history };
}

/**
 * Checks the goal's conditions after `moves`, which must have led from its start to the present state of the sandbox.
 * The result depends only on these moves, and not on earlier steps or on undone moves.
 */
export function evaluateGoal(
  { instruction, history }: Goal,
  moves: readonly MadeMove[],
  run: LessonRun,
): Promise<Outcome[]> {
  run.rewindHistory(history, moves);
  return run.evaluate(instruction.expect, {
    start: moves[0]?.before,
    reply: replyAfter(moves),
    latestRequest: shortened(describeLatestRequest(moves), REQUEST_CHARS_MAX),
    recoveredIds: moves.flatMap(recoveredIds),
  });
}

/** Plays the lesson's solution from the present state, and checks it like a reader's moves. See `LessonRun.playSolution`. */
export function playSolution(goal: Goal, run: LessonRun, moves: SandboxMoves): Promise<boolean> {
  return run.playSolution(goal.instruction, () =>
    evaluateGoal(goal, moves.madeSince(goal.start.position), run),
  );
}

export function isReached(outcomes: readonly Pick<Outcome, 'held'>[]): boolean {
  return outcomes.every(({ held }) => held);
}

/** Returns the reply to the last move, and the requests that any move has finished. */
function replyAfter(moves: readonly MadeMove[]): Reply | null {
  const last = moves.at(-1);
  const finished = moves.flatMap(({ before, after }) => finishedBetween(before, after));
  return last === undefined ? null : { ...replyOf(last), finished };
}

function describeLatestRequest(moves: readonly MadeMove[]): string {
  const position = moves.findLastIndex(isRequest);
  const move = moves[position];
  if (move === undefined) return 'no key command has been sent';
  if (move.reply?.isPending) {
    const result = replyAfter(moves.slice(position))?.finished?.findLast(({ line }) => line === move.line);
    return result === undefined ? `${move.line} has no reply yet` : resultText(result);
  }
  // An immediate reply counts only until the next move.
  const text = resultText({ line: move.line, ...replyOf(move) });
  return position === moves.length - 1 ? text : `before the last move, ${text}`;
}

/** Returns the nodes that reported a new recovery. Its time cannot show that, because an undo replays earlier moves. */
function recoveredIds({ before, after }: MadeMove): number[] {
  return after.nodes.flatMap(({ process: { nodeId }, recovery }) => {
    const earlier = before.nodes.find(({ process }) => process.nodeId === nodeId);
    return sameJson(earlier?.recovery, recovery) ? [] : nodeId;
  });
}
