// Decides how `cas` and the conditions of a transaction compare a typed value, which has no type, with the stored one.
import { isSameNumber } from '../../../engine/protocol/bytes/json-number.ts';
import { compact, refusalToParse } from '../../../engine/protocol/bytes/json-source.ts';
import { JSON_NUMBER } from '../../../engine/protocol/bytes/json-text.ts';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import type {
  CasCommand,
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

/** Returns the options with which a typed `cas` matches the JSON that `expected` spells, and then stores JSON too. */
export function typedCasOptions(
  expected: ClientValue,
  value: ClientValue,
): Pick<CasCommand, 'orJson' | 'keepJson'> {
  const { orJson } = matchingJson(expected);
  return orJson ? { orJson, ...(matchingJson(value).orJson && { keepJson: true }) } : {};
}

/** Returns whether the operand of a `cas` or a condition can match a stored JSON value. */
export function canMatchJson(operand: ClientValue, { orJson }: OperandOptions): boolean {
  if (typeof operand === 'string') return orJson === true;
  return operand !== null && !(operand instanceof Uint8Array);
}

/** Returns whether stored text spells the JSON of an operand, apart from white space or the notation of a number. */
export function spellsSameJson(stored: string, operand: ClientValue): boolean {
  const json = String(operand);
  if (JSON_NUMBER.test(stored) && JSON_NUMBER.test(json)) return isSameNumber(stored, json);
  return matchingJson(stored).orJson === true && compact(stored) === compact(json);
}

/** Returns whether any operand of the command can match a stored JSON value. */
export function comparesJson(command: ConsoleCommand): boolean {
  if (command.type === 'at') return comparesJson(command.command);
  const { compare = [], success = [], failure = [] } = command.type === 'txn' ? command.request : {};
  const operations = command.type === 'operations' ? command.operations : [...success, ...failure];
  return (
    compare.some((each) => 'value' in each && canMatchJson(each.value, each)) ||
    operations.some((each) => each.command === 'cas' && canMatchJson(each.expected, each))
  );
}

/** Returns the command with the comparisons of 0.10: text matches only text, and a number can be ordered against any bytes. */
export function withLegacyComparisons(command: ConsoleCommand): ConsoleCommand {
  return withOptions(command, { orJson: undefined }, { bytesFallback: true });
}

/** Returns the command with JSON compared by its stored text, and with each `cas` storing the typed text. */
export function withTextComparisons(command: ConsoleCommand): ConsoleCommand {
  return withOptions(command, { byText: true });
}

/** Adds `options` to each comparison of a value, and `ordering` to those with `<` or `>`. Removes `keepJson`. */
function withOptions(
  command: ConsoleCommand,
  options: OperandOptions,
  ordering: { bytesFallback?: true } = {},
): ConsoleCommand {
  const operation = (each: TransactionOperation): TransactionOperation =>
    each.command === 'cas' ? { ...each, ...options, keepJson: undefined } : each;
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
