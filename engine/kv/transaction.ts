// A transaction is one entry: conditions, and two lists of operations, of which one is carried out.
import { isSameNumber, normalised } from '../protocol/bytes/json-number.ts';
import { JSON_NUMBER } from '../protocol/bytes/json-text.ts';
import type {
  FailedResult,
  Guard,
  Operation,
  OperationResult,
  ReadOperation,
  Relation,
  StoredValue,
  Transaction,
} from '../protocol/operations/command.ts';
import { ValueKind } from '../protocol/operations/command.ts';
import { quoted } from '../protocol/operations/command-text.ts';
import { Comparisons } from './equality.ts';
import { execute } from './operations.ts';
import { executeRead } from './read-operations.ts';
import type { KeyRecord } from './records/key-record.ts';
import type { KeyStore } from './records/key-store.ts';
import { compareBytes } from './records/sorted-tree.ts';
import { resultBytes } from './result-bytes.ts';

export type TransactionResult =
  | { type: 'txn'; succeeded: boolean; results: readonly OperationResult[]; revision: number }
  | FailedResult;

/** Returns whether a condition on a value holds for the stored record. */
export type ValueComparison = (
  comparisons: Comparisons,
  record: KeyRecord | undefined,
  guard: Extract<Guard, { type: 'value' }>,
) => boolean;

/** Called before the operation at position `at` of a transaction runs. It may list keys, but must not change the store. */
export type OperationObserver = (at: number) => void;

function tooLarge(message: string): FailedResult {
  return { type: 'failed', code: 'TOO_LARGE', reason: 'transactionTooLarge', message };
}

/** Collects the results of one transaction, as long as they fit one reply and the work is bounded. */
class Results {
  readonly list: OperationResult[] = [];
  readonly #store: KeyStore;
  readonly workBytesMax: number;
  #bytesLeft: number;

  constructor(store: KeyStore) {
    this.#store = store;
    this.#bytesLeft = store.limits.replyBytesMax;
    this.workBytesMax = store.workBytes + store.limits.workBytesMax;
  }

  /** What is over its limit; null when nothing is. */
  get excess(): FailedResult | null {
    const { replyBytesMax, workBytesMax } = this.#store.limits;
    if (this.#bytesLeft < 0) {
      return tooLarge(
        `the reply is over the limit of ${replyBytesMax} bytes (keys and values), so nothing was applied; read fewer keys per request`,
      );
    }
    if (this.#store.workBytes <= this.workBytesMax) return null;
    return tooLarge(
      `the data that the transaction reads and writes is over the limit of ${workBytesMax} bytes, so nothing was applied; split the transaction`,
    );
  }

  /** Runs the operation and returns its result; null when there is an `excess`. */
  add<Type extends Operation>(
    operation: Type,
    run: (store: KeyStore, operation: Type) => OperationResult,
  ): OperationResult | null {
    // The only operation that reads several values, so their size is checked before they are read.
    if (operation.type === 'getMany' && this.#valueBytes(operation.keys) > this.#bytesLeft) {
      this.#bytesLeft = -1;
      return null;
    }
    const result = run(this.#store, operation);
    this.#bytesLeft -= resultBytes(result);
    this.list.push(result);
    return this.excess === null ? result : null;
  }

  #valueBytes(keys: readonly string[]): number {
    return keys.reduce((sum, key) => sum + (this.#store.factsOf(key)?.valueBytes ?? 0), 0);
  }
}

/** Reads the present state without an entry. The reply has the same limit as that of a transaction. */
export function readTogether(
  store: KeyStore,
  operations: readonly ReadOperation[],
): readonly OperationResult[] | FailedResult {
  const results = new Results(store);
  for (const operation of operations) {
    if (results.add(operation, executeRead) === null) break;
  }
  return results.excess ?? results.list;
}

/**
 * Applies the transaction of the entry at `index`. When an operation fails: with `abort` all others are undone, with
 * `continue` they are carried out all the same, as in Redis. [K9]
 */
export function executeTransaction(
  store: KeyStore,
  index: number,
  { compare, success, failure, onFailure }: Transaction,
  observer: OperationObserver | null,
  compareValue: ValueComparison = valueHolds,
): TransactionResult {
  const results = new Results(store);
  const comparisons = new Comparisons(store, { isTransaction: true });
  let verdict: boolean | FailedResult = true;
  for (const guard of compare) {
    verdict = holds(store, guard, comparisons, compareValue);
    if (verdict !== true || results.excess !== null) break;
  }
  if (typeof verdict !== 'boolean') return verdict;
  const succeeded = verdict;
  const operations = succeeded ? success : failure;
  let failed = results.excess;
  if (failed !== null) return failed;
  const before = store.changesTotal;
  const isDone = store.atomically(results.workBytesMax, () => {
    for (const [at, operation] of operations.entries()) {
      observer?.(at);
      const result = results.add(operation, () => execute(store, index, operation, comparisons));
      if (result === null) {
        failed = results.excess;
        return false;
      }
      if (result.type !== 'failed' || onFailure === 'continue') continue;
      const message = `operation ${at} (${operation.type}): ${result.message}; the transaction was not applied`;
      failed = { ...result, message, operation: at };
      return false;
    }
    return true;
  });
  failed ??= isDone ? null : results.excess;
  if (failed !== null) return failed;
  return {
    type: 'txn',
    succeeded,
    results: results.list,
    revision: store.changesTotal === before ? 0 : index,
  };
}

/** Evaluates a condition. Returns a failure if it is neither true nor false. */
export function holds(
  store: KeyStore,
  guard: Guard,
  comparisons: Comparisons = new Comparisons(store, { isTransaction: false }),
  compareValue: ValueComparison = valueHolds,
): boolean | FailedResult {
  switch (guard.type) {
    case 'exists':
      return (store.factsOf(guard.key) !== undefined) === guard.exists;
    case 'revision': {
      const revision = store.factsOf(guard.key)?.revision ?? 0;
      return relates(Math.sign(revision - guard.revision), guard.relation);
    }
    case 'value':
      return compareValue(comparisons, store.find(guard.key), guard);
    case 'missingSince':
      return store.isMissingSince(guard.key, guard.revision);
    case 'order':
      return orderHolds(store.find(guard.key), guard);
  }
}

/** `order`: below 0 when the left side is less, above 0 when it is greater. */
export function relates(order: number, relation: Relation): boolean {
  switch (relation) {
    case '=':
      return order === 0;
    case '!=':
      return order !== 0;
    case '<':
      return order < 0;
    case '>':
      return order > 0;
  }
}

function valueHolds(
  comparisons: Comparisons,
  record: KeyRecord | undefined,
  guard: Extract<Guard, { type: 'value' }>,
): boolean {
  const { key, relation, value } = guard;
  // A stored text counts too: Redis clients and the console store their numbers as text.
  const isNumeric = value?.kind === ValueKind.json && isNumber(value.value);
  if (isNumeric && record !== undefined && isNumber(record.value)) {
    if (value.byValue && (relation === '=' || relation === '!='))
      return isSameNumber(record.value, value.value) === (relation === '=');
    return relates(numericOrder(record.value, value.value), relation);
  }
  if (relation === '=') return comparisons.equals(key, record, value);
  if (relation === '!=') return !comparisons.equals(key, record, value);
  return record !== undefined && value !== null && relates(compareBytes(record.value, value.value), relation);
}

/** Byte order would put "50\n" above 100, so a number is ordered only against another number. [K13] */
function orderHolds(
  record: KeyRecord | undefined,
  { key, relation, value }: Extract<Guard, { type: 'order' }>,
): boolean | FailedResult {
  if (record === undefined || value === null) return false;
  const isLeftNumber = isNumber(record.value);
  const isRightNumber = isNumber(value.value);
  // Two texts are ordered as bytes, unless the operand is a typed word, which does not distinguish 50 from "50".
  const isNumeric =
    isJsonNumber(record) ||
    isJsonNumber(value) ||
    (value.json !== undefined && (isLeftNumber || isRightNumber));
  if (!isNumeric) return relates(compareBytes(record.value, value.value), relation);
  if (isLeftNumber && isRightNumber) return relates(numericOrder(record.value, value.value), relation);
  const cause = isLeftNumber
    ? `${quoted(key)} holds a number, but ${quoted(value.value)} is not one`
    : `${quoted(key)} holds ${quoted(record.value)}, which is not a number`;
  const message = `cannot evaluate "${relation}": ${cause}; the transaction was not applied`;
  return { type: 'failed', code: 'INVALID_ARGUMENT', reason: 'notComparable', message };
}

function isJsonNumber({ value, kind }: StoredValue): boolean {
  return kind === ValueKind.json && /^[-0-9]/.test(value);
}

/** Longer ones do not count as numbers: some MiB of digits would keep every node from its heartbeats. */
const NUMBER_CHARACTERS_MAX = 1000;

function isNumber(text: string): boolean {
  return text.length <= NUMBER_CHARACTERS_MAX && JSON_NUMBER.test(text);
}

/** Exactly, by their digits: doubles would round. */
function numericOrder(left: string, right: string): number {
  const [a, b] = [normalised(left), normalised(right)];
  return a.sign - b.sign || a.sign * (a.exponent - b.exponent || compareBytes(a.digits, b.digits));
}
