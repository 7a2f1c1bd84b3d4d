// Decides how `cas` and the conditions of a transaction compare a typed value, which has no type, with the stored one.
import { refusalToParse } from '../../../engine/protocol/bytes/json-source.ts';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import type {
  OperandOptions,
  TransactionCondition,
  TransactionOperation,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { ClientValue } from '../../../engine/protocol/json-lines/client-value.ts';
import type { ConsoleCommand } from './command.ts';
import { hasBytes } from './escapes.ts';

/** Returns the option with which typed text also matches the JSON value that it spells, if it spells one. */
export function matchingJson(typed: ClientValue): { orJson?: true } {
  if (typeof typed !== 'string' || hasBytes(typed) || refusalToParse(typed) !== null) return {};
  const value = parseJson(typed);
  return value === undefined || typeof value === 'string' ? {} : { orJson: true };
}

/** Returns the command with the comparisons of 0.10: text matches only text, and a number can be ordered against any bytes. */
export function withLegacyComparisons(command: ConsoleCommand): ConsoleCommand {
  return withOptions(command, { orJson: undefined }, { bytesFallback: true });
}

/** Returns the command with JSON compared by its stored text, on which the results of stored lessons and links depend. */
export function withTextComparisons<Command extends ConsoleCommand>(command: Command): Command {
  return withOptions(command, { byText: true }) as Command;
}

/** Adds `options` to each comparison of a value, and `ordering` to those with `<` or `>`. */
function withOptions(
  command: ConsoleCommand,
  options: OperandOptions,
  ordering: { bytesFallback?: true } = {},
): ConsoleCommand {
  const operation = (each: TransactionOperation): TransactionOperation =>
    each.command === 'cas' ? { ...each, ...options } : each;
  const condition = (each: TransactionCondition): TransactionCondition =>
    'value' in each ? { ...each, ...options, ...((each.op === '<' || each.op === '>') && ordering) } : each;
  if (command.type === 'at') return { ...command, command: withOptions(command.command, options, ordering) };
  if (command.type === 'operations') return { ...command, operations: command.operations.map(operation) };
  if (command.type !== 'txn') return command;
  const { compare = [], success = [], failure = [] } = command.request;
  const request = {
    ...command.request,
    compare: compare.map(condition),
    success: success.map(operation),
    failure: failure.map(operation),
  };
  return { ...command, request };
}
