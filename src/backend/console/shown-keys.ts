// Describes what a reply shows of the cluster's keys. A drafted lesson copies nothing else from the cluster.

import type {
  TransactionCondition,
  TransactionOperation,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import type { ClientKey, ReplyValue } from '../../../engine/protocol/json-lines/client-value.ts';
import type { ShownKey } from '../../analysis/model/console-line.ts';
import { plainValue } from '../../shared/console/plain-value.ts';

const KEYS_MAX = 100;
const VALUE_CHARS_MAX = 10_000;
const INTEGER = /^-?\d+$/;

/** Omits a binary key. */
export function shownItem(key: ClientKey, value?: ReplyValue): ShownKey[] {
  if (typeof key !== 'string') return [];
  return [value === undefined ? { key } : { key, value: plainValue(value) }];
}

/** Returns the value that the operation found, if its line of the reply shows that. */
export function shownByResult(
  operation: TransactionOperation | undefined,
  { value, success, error }: TransactionResult,
): ShownKey[] {
  if (operation === undefined || !('key' in operation) || error !== null) return [];
  if (operation.command === 'cas' && success)
    return shownItem(operation.key, operation.expected as ReplyValue);
  if (operation.command === 'incr')
    return shownByIncrement(operation.key, plainValue(value), operation.by ?? 1);
  return value === null ? [] : shownItem(operation.key, value);
}

/** The sum shows the previous value, because the user has typed the amount. */
export function shownByIncrement(key: ClientKey, sum: string, amount: number | bigint | string): ShownKey[] {
  const isExact = INTEGER.test(sum) && INTEGER.test(String(amount));
  return shownItem(key, String(isExact ? BigInt(sum) - BigInt(amount) : Number(sum) - Number(amount)));
}

/** Returns the typed value that a condition which holds has confirmed. */
export function shownByCondition(condition: TransactionCondition): ShownKey[] {
  const isEquality = 'value' in condition && (condition.op ?? '=') === '=';
  return isEquality ? shownItem(condition.key, condition.value as ReplyValue) : [];
}

/** Applies the limits of `ConsoleReply.shownKeys`. */
export function boundedShownKeys(keys: readonly ShownKey[]): ShownKey[] {
  return keys
    .slice(0, KEYS_MAX)
    .map((each) => ((each.value?.length ?? 0) > VALUE_CHARS_MAX ? { key: each.key } : each));
}
