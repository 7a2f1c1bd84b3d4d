// Writes a command and its reply as a drafted lesson needs them.

import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE } from '../../shared/console/command-table.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import { printCommand } from '../steps/move-line.ts';

const REPLY_CHARS_MAX = 100_000;

/** Returns the reply to a key command, which a run of the draft must repeat, unless it is too long to keep. */
export function keptReply(
  command: ConsoleCommand,
  reply: ConsoleReply | null,
): readonly ConsoleLine[] | undefined {
  if (reply === null || !COMMAND_TABLE[command.type].isClient) return undefined;
  return reply.lines.reduce((sum, { text }) => sum + text.length, 0) > REPLY_CHARS_MAX
    ? undefined
    : reply.lines;
}

/** Returns the line of a control's command, or null if it has none. */
export function commandLine(command: ConsoleCommand, view: ClusterView): string | null {
  try {
    return printCommand(command, view);
  } catch {
    // The command has a custom disk fault, or a role that no node has in `view`.
    return null;
  }
}
