// A typed line is exact: it has the escapes \xHH and \uHHHH, and a command with several keys is one transaction. The lines of
// lessons and links keep their earlier meaning, unless they start with the word `exact`.
import { findInvisible } from '../../../engine/protocol/bytes/printable.ts';
import { refuse } from './arguments.ts';
import type { ConsoleCommand } from './command.ts';
import { COMMAND_TABLE } from './command-table.ts';
import { longDashRefusal } from './copy-damage.ts';
import { hasBytes, withBytes } from './escapes.ts';
import type { Word } from './line.ts';

export const EXACT_PREFIX = /^\s*exact\s+(?=\S)/i;

/** Rejects a typed line that copying has damaged. */
export function refuseCopyDamage(line: string, words: readonly Word[]): void {
  const hidden = findInvisible(line);
  if (hidden !== null) {
    const before = line.slice(Math.max(0, hidden.position - 12), hidden.position);
    const alternative =
      hidden.name.length === 6 ? `, or write it as \\u${hidden.name.slice(2)} in double quotes` : '';
    refuse(
      `The line contains the invisible character ${hidden.name} ${before === '' ? 'at its start' : `after "${before}"`}. Remove it${alternative}.`,
    );
  }
  for (const { text, quoted } of words) {
    const refusal = quoted ? null : longDashRefusal(text);
    if (refusal !== null) refuse(`${refusal} Put a key or a value with this dash in quotes.`);
  }
}

/** Returns the exact meaning of a command whose words were read with escapes. */
export function exactCommand(command: ConsoleCommand, words: readonly Word[]): ConsoleCommand {
  if (command.type === 'at') return { ...command, command: exactCommand(command.command, words) };
  if (command.type === 'txn') return withBytes(command);
  if (command.type === 'operations')
    return { ...withBytes(command), ...(command.operations.length > 1 && { isAtomic: true }) };
  if (words.some(({ text }) => hasBytes(text)))
    refuse('This command accepts only UTF-8 text, but the escapes \\x are not valid UTF-8.');
  return command;
}

/** Returns the line that has the meaning of a typed line in a lesson or link. */
export function storedLineOf(line: string, command: ConsoleCommand): string {
  const inner = command.type === 'at' ? command.command : command;
  const differs = (inner.type === 'operations' && inner.isAtomic) || /\\[xu]/.test(line);
  return differs && COMMAND_TABLE[inner.type].isClient && !EXACT_PREFIX.test(line)
    ? `exact ${line.trim()}`
    : line;
}
