// Makes the moves of a link in a sandbox. The link is untrusted.

import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { COMMAND_TABLE } from '../../shared/console/command-table.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import type { SandboxLink } from '../../shared/link-format.ts';
import type { SandboxMoves } from './sandbox-moves.ts';

const SHOWN_CHARS_MAX = 60;
const REASON_CHARS_MAX = 300;

/** Rejects at the first move that is invalid or has another result than it had for the sender. */
export async function replayLink(
  link: SandboxLink,
  moves: SandboxMoves,
  view: () => ClusterView,
): Promise<void> {
  if (moves.position > 0 || view().nodes.length !== link.nodes)
    throw new Error(`The link needs a new sandbox of ${link.nodes} nodes.`);
  // The link of a sandbox in which a lesson has run can contain such moves.
  moves.keepsRejections = true;
  await replayMoves(link.moves, moves).finally(() => {
    moves.keepsRejections = false;
  });
}

/** Like `replayLink`, but continues from the present state. `firstIndex` is the position of `list` in all moves, for errors. */
export async function replayMoves(
  list: readonly SavedMove[],
  moves: SandboxMoves,
  firstIndex = 0,
): Promise<void> {
  if (list.length === 0) return;
  await moves.load(list, async (move, index, make) => {
    await replayMove(move, moves, make).catch(failureOf(move, firstIndex + index));
  });
}

function failureOf(move: SavedMove, index: number): (error: Error) => never {
  return ({ message }) => {
    const line = shortened(move.line, SHOWN_CHARS_MAX);
    throw new Error(
      `Move ${index + 1}, "${line}", cannot be replayed: ${shortened(message, REASON_CHARS_MAX)}`,
    );
  };
}

async function replayMove(
  { line, ok }: SavedMove,
  moves: SandboxMoves,
  make: SandboxMoves['make'],
): Promise<void> {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok) throw new Error(parsed.message);
  if (parsed.command === null || !COMMAND_TABLE[parsed.command.type].isMove)
    throw new Error('A link can contain only sandbox moves.');
  const { position } = moves;
  const failure = await make(parsed.command, line).then(
    (reply) => (reply.ok ? null : reply.lines.map(({ text }) => text).join(' ')),
    (error: Error) => error.message,
  );
  if (failure !== null && (ok || moves.position === position)) throw new Error(failure);
  if (failure === null && !ok) throw new Error('It succeeded, but the link says that it failed.');
}
