// Decides how `cas` and the conditions of a transaction compare a typed value, which has no type, with the stored one.
import { refusalToParse } from '../../../engine/protocol/bytes/json-source.ts';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import type {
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
  if (command.type === 'at') return { ...command, command: withLegacyComparisons(command.command) };
  if (command.type === 'operations')
    return { ...command, operations: command.operations.map(legacyOperation) };
  if (command.type !== 'txn') return command;
  const { compare = [], success = [], failure = [] } = command.request;
  const request = {
    ...command.request,
    compare: compare.map(legacyCondition),
    success: success.map(legacyOperation),
    failure: failure.map(legacyOperation),
  };
  return { ...command, request };
}

function isOrdering(condition: TransactionCondition): boolean {
  return 'value' in condition && (condition.op === '<' || condition.op === '>');
}

function legacyOperation(operation: TransactionOperation): TransactionOperation {
  return operation.command === 'cas' ? { ...operation, orJson: undefined } : operation;
}

function legacyCondition(condition: TransactionCondition): TransactionCondition {
  if (!('value' in condition)) return condition;
  return { ...condition, orJson: undefined, bytesFallback: isOrdering(condition) || undefined };
}
