// The kinds of move that a goal can list in `allow`.
import type { ConsoleCommand } from './command.ts';
import { COMMAND_TABLE, readsOnly } from './command-table.ts';

export const MOVE_KINDS: readonly string[] = [
  ...new Set([
    'read',
    ...Object.entries(COMMAND_TABLE).flatMap(([type, { isMove, isLockedInChallenge, moveKind = type }]) =>
      isMove && !isLockedInChallenge ? moveKind : [],
    ),
  ]),
];

/** Returns why a goal forbids the command, or null if it does not. A goal without a list allows every move. */
export function forbiddenMove(
  command: ConsoleCommand,
  allowed: readonly string[] | undefined,
): string | null {
  const { isMove, moveKind = command.type } = COMMAND_TABLE[command.type];
  return isMove ? forbiddenKind(readsOnly(command) ? 'read' : moveKind, allowed) : null;
}

export function forbiddenKind(kind: string, allowed: readonly string[] | undefined): string | null {
  if (allowed === undefined || allowed.includes(kind)) return null;
  return `This goal allows only these moves: ${allowed.join(', ')}.`;
}
