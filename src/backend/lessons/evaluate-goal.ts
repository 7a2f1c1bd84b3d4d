// Evaluates a goal. The window, the grader and the check of a lesson's solution all use it, so they cannot disagree.

import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { FinishedRequest } from '../../../engine/protocol/control/stepping.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { claimsBetween } from '../../shared/lessons/elections.ts';
import type { NodeHistory } from '../../shared/lessons/node-history.ts';
import { finishedBetween, type Reply, resultText } from '../../shared/lessons/replies.ts';
import type { LessonRun, Outcome } from '../../shared/lessons/run-lesson.ts';
import type { Instruction } from '../../shared/lessons/script.ts';
import { isRequest, type MadeMove, type MovesMark, type SandboxMoves } from '../steps/sandbox-moves.ts';
import { replyOf } from './compare-runs.ts';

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
    reply: replyAfter(moves, instruction),
    latestRequest: shortened(describeLatestRequest(moves, instruction), REQUEST_CHARS_MAX),
    claims: moves.flatMap(({ before, after }) => claimsBetween(before, after)),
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

/** Returns the replies that count for the goal. */
function replyAfter(moves: readonly MadeMove[], { countsOnlyLastReply }: ChallengeInstruction): Reply | null {
  const last = moves.at(-1);
  if (last === undefined) return null;
  const earlier = countsOnlyLastReply ? [] : moves.slice(0, -1).map(replyOf);
  return { ...replyOf(last), finished: finishedDuring(moves), earlier };
}

function finishedDuring(moves: readonly MadeMove[]): FinishedRequest[] {
  return moves.flatMap(({ before, after }) => finishedBetween(before, after));
}

function describeLatestRequest(
  moves: readonly MadeMove[],
  { countsOnlyLastReply }: ChallengeInstruction,
): string {
  const position = moves.findLastIndex(isRequest);
  const move = moves[position];
  if (move === undefined) return 'no key command has been sent';
  if (move.reply?.isPending) {
    const result = finishedDuring(moves.slice(position)).findLast(({ line }) => line === move.line);
    return result === undefined ? `${move.line} has no reply yet` : resultText(result);
  }
  const text = resultText({ line: move.line, ...replyOf(move) });
  return countsOnlyLastReply && position < moves.length - 1 ? `before the last move, ${text}` : text;
}

/** Returns the nodes that reported a new recovery. Its time cannot show that, because an undo replays earlier moves. */
function recoveredIds({ before, after }: MadeMove): number[] {
  return after.nodes.flatMap(({ process: { nodeId }, recovery }) => {
    const earlier = before.nodes.find(({ process }) => process.nodeId === nodeId);
    return sameJson(earlier?.recovery, recovery) ? [] : nodeId;
  });
}
