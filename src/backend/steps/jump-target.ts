// Resolves `undo`, `redo` and `jump` to a position in the list of moves.

import { firstLine } from '../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';

const SHOWN_CHARS_MAX = 100;
const USE_BACK = 'Choose Back to return to the previous step of the lesson.';

export type JumpCommand = Extract<ConsoleCommand, { type: 'undo' | 'redo' | 'jump' }>;

/** Returns the new position and the text of the reply. Throws if the position is out of range. */
export function jumpTarget(
  command: JumpCommand,
  moves: readonly SavedMove[],
  { position, floor }: { position: number; floor: number },
): { target: number; summary: string } {
  if (command.type === 'jump') {
    const { move } = command;
    if (move < floor) throw new Error(`The lesson made the first ${counted(floor, 'move')}. ${USE_BACK}`);
    if (move > moves.length)
      throw new Error(`There is no move ${move}. Choose one from ${floor} to ${moves.length}.`);
    return { target: move, summary: `At move ${move} of ${moves.length}` };
  }
  const { type, moves: count = 1 } = command;
  const isUndo = type === 'undo';
  const available = isUndo ? position - floor : moves.length - position;
  if (available <= 0)
    throw new Error(
      isUndo && position > 0
        ? `There is no move of your own to undo. ${USE_BACK}`
        : `There is no move to ${type}.`,
    );
  if (count > available)
    throw new Error(`Cannot ${type} ${counted(count, 'move')}. Specify at most ${available}.`);
  const target = isUndo ? position - count : position + count;
  const verb = isUndo ? 'Undid' : 'Redid';
  const only = count === 1 ? moves[Math.min(position, target)] : undefined;
  return {
    target,
    summary: only ? `${verb}: ${firstLine(only.line, SHOWN_CHARS_MAX)}` : `${verb} ${counted(count, 'move')}`,
  };
}
