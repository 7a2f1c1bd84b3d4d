// Reduces the commands of a write to the parts that belong to its shape.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { WriteOperation } from '../../protocol/control/sweep.ts';
import type { Command, Guard } from '../../protocol/operations/command.ts';
import { commandName, keysOf } from '../reports/describe-json.ts';
import { spellKey } from './shape.ts';

/** `command` provides the flags. The order of the keys matters only for a source and a destination. */
export function operationOf(name: string, keys: readonly ByteString[], command?: Command): WriteOperation {
  const spelled = [...new Set(keys)].map(spellKey);
  const isOrdered = command !== undefined && 'from' in command;
  return {
    name,
    keys: isOrdered ? spelled : spelled.sort(),
    flags: command === undefined ? [] : flagsOf(command),
  };
}

/** Returns the operations of a command of the JSON protocol. */
export function operationsOf(command: Command): WriteOperation[] {
  if (command.type !== 'txn') return [operationOf(commandName(command), keysOf(command), command)];
  const otherwise = command.failure.flatMap(operationsOf);
  return [
    operationOf('txn', []),
    ...command.compare.map((guard) => ({ ...operationOf('if', [guard.key]), flags: [conditionOf(guard)] })),
    ...command.success.flatMap(operationsOf),
    ...otherwise.map((operation) => ({ ...operation, name: `else ${operation.name}` })),
  ];
}

/** Returns the options that change what a command does. */
function flagsOf(command: Command): string[] {
  const flags = Object.entries(command).flatMap(([field, value]) => (value === true ? [field] : []));
  if ('when' in command && command.when !== 'always') flags.unshift(command.when);
  if (command.type === 'cas' && command.expected === null) flags.push('absent');
  if ('expiry' in command && command.expiry.type !== 'none')
    flags.push(command.expiry.type === 'keep' ? 'keepTtl' : 'ttl');
  return flags;
}

function conditionOf(guard: Guard): string {
  if (guard.type === 'exists') return guard.exists ? 'present' : 'absent';
  if (guard.type === 'missingSince') return 'absent';
  if (guard.type === 'revision') return `revision ${guard.relation}`;
  return `value ${guard.relation}${guard.value === null ? ' nil' : ''}`;
}
