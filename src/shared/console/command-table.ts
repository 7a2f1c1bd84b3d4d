// The traits of all commands by their type. Every classification of commands reads this table.

import { isRead } from '../../../engine/protocol/operations/command.ts';
import { RESP_COMMANDS } from '../../../engine/protocol/redis/command-table.ts';
import type { ConsoleCommand, SteppingCommand } from './command.ts';
import { type CommandTraits, QUERY } from './commands/traits.ts';
import { type DefinedCommand, VARIANTS } from './commands.ts';

const KEYS = { isClient: true, isMove: true, moveKind: 'write' } as const;
const DEFINED = Object.fromEntries([...VARIANTS].map(([type, { traits }]) => [type, traits]));

export const COMMAND_TABLE: Readonly<Record<ConsoleCommand['type'], CommandTraits>> = {
  operations: KEYS,
  at: KEYS,
  txn: KEYS,
  redis: { isClient: true },
  scan: { ...KEYS, readsOnly: true },
  ping: { ...KEYS, ...QUERY },
  watch: { ...QUERY, needsTime: 'A new watch' },
  unwatch: QUERY,
  ...(DEFINED as Record<DefinedCommand['type'], CommandTraits>),
};

export function isSteppingCommand(command: ConsoleCommand): command is SteppingCommand {
  return COMMAND_TABLE[command.type].isStepping === true;
}

export function isStaleRead(command: ConsoleCommand | null): boolean {
  if (command?.type === 'at') return isStaleRead(command.command);
  return command?.type === 'operations' && command.isStale === true;
}

/** Returns whether the command leaves the cluster and its keys unchanged. */
export function readsOnly(command: ConsoleCommand): boolean {
  if (command.type === 'at') return readsOnly(command.command);
  if (command.type === 'redis') return RESP_COMMANDS.get(command.argv[0])?.flags.includes('write') === false;
  if (command.type === 'operations') return command.operations.every((each) => isRead(each.command));
  if (command.type !== 'txn') return COMMAND_TABLE[command.type].readsOnly === true;
  const { success = [], failure = [] } = command.request;
  return [...success, ...failure].every((each) => isRead(each.command));
}
