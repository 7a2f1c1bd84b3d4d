// Writes each move of a sandbox as a canonical console line.

import { findMessage, nameMessage } from '../../../engine/protocol/control/message-choice.ts';
import type { HeldMessage } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { lineOf, type Variant } from '../../shared/console/commands/definition.ts';
import { messageLine } from '../../shared/console/commands/steps.ts';
import { VARIANTS } from '../../shared/console/commands.ts';
import type { NodeTarget } from '../../shared/console/node-target.ts';
import { nodeOf } from '../console/console.ts';

const CHANGE_TYPES = ['memberAdd', 'memberPromote', 'memberRemove', 'memberReplace'] as const;

export type MemberChange = Extract<ConsoleCommand, { type: (typeof CHANGE_TYPES)[number] }>;

export function isMemberChange(command: ConsoleCommand): command is MemberChange {
  return CHANGE_TYPES.some((type) => type === command.type);
}

/** Returns null if the command has no printer. Roles such as `leader` become node names, or throw if no node has them. */
export function printCommand(command: ConsoleCommand, view: ClusterView): string | null {
  const variant: Variant<ConsoleCommand> | undefined = VARIANTS.get(command.type);
  const name = (target: NodeTarget | null): string => (target ? `n${nodeOf(view, target)}` : 'all');
  const nodeIds = view.nodes.map(({ process }) => process.nodeId);
  return variant?.print?.(command, name, nodeIds) ?? null;
}

/** A key command stays as it was `typed`. Reads are moves too, because they send messages and the checkers see their results. */
export function moveLine(command: ConsoleCommand, typed: string, view: ClusterView): string {
  return printCommand(command.type === 'reset' ? { type: 'sandboxReset' } : command, view) ?? typed.trim();
}

/** Returns the line that names the command's message by its meaning, or null unless the command acts on one of `held`. */
export function namedMessageLine(command: ConsoleCommand, held: readonly HeldMessage[] = []): string | null {
  if (command.type !== 'deliver' && command.type !== 'drop' && command.type !== 'duplicate') return null;
  const choice = command.type === 'duplicate' ? command.message : command.messages;
  const message = choice === 'all' ? undefined : findMessage(held, choice);
  return message === undefined ? null : messageLine(command.type, nameMessage(held, message));
}

/**
 * Returns the move's line as the scheduler writes it, which names a message by its ID. A delivery without a type keeps its
 * line, because it does not advance the time in stored lessons.
 */
export function scheduledLine(command: ConsoleCommand, line: string, before: ClusterView): string {
  if (command.type !== 'deliver') return line;
  const choice = command.messages;
  if (choice === 'all' || 'id' in choice || choice.messageType === undefined) return line;
  return lineOf('deliver', findMessage(before.step?.held ?? [], choice)?.id);
}
