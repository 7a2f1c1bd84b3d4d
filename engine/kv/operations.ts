// Carries out each operation and returns its result. Where Redis has the operation, it does the same. An operation that
// fails changes nothing.

import type { ByteString } from '../protocol/bytes/byte-string.ts';
import { U48_MAX } from '../protocol/bytes/little-endian.ts';
import { REPLACED_LISTED_MAX, skippedItems } from '../protocol/operations/bulk-load.ts';
import type {
  Expiry,
  FailedResult,
  FailureReason,
  Operation,
  OperationResult,
  StoredValue,
} from '../protocol/operations/command.ts';
import { ValueKind } from '../protocol/operations/command.ts';
import { addDecimals, isDecimal } from './decimal.ts';
import { addFractions, isFraction } from './decimal-fraction.ts';
import { Comparisons } from './equality.ts';
import { executeRead, storedOf } from './read-operations.ts';
import type { KeyStore } from './records/key-store.ts';

type Of<Type extends Operation['type']> = Extract<Operation, { type: Type }>;

const MESSAGES: Record<Exclude<FailureReason, 'tooLong'>, string> = {
  notInteger: 'the value is not a 64-bit integer',
  incrementNotInteger: 'the increment is not a 64-bit integer',
  overflow: 'the result would overflow a 64-bit integer',
  notFloat: 'the value is not a decimal number',
  incrementNotFloat: 'the increment is not a decimal number',
  notFinite: 'the result is outside the range of a double',
  noSuchKey: 'the key does not exist',
};

function failed(reason: keyof typeof MESSAGES): FailedResult {
  return { type: 'failed', code: 'INVALID_ARGUMENT', message: MESSAGES[reason], reason };
}

function tooLong({ limits }: KeyStore): FailedResult {
  const message = `the value would be longer than ${limits.grownValueBytesMax} bytes`;
  return { type: 'failed', code: 'INVALID_ARGUMENT', message, reason: 'tooLong' };
}

/** Applies one operation of the entry at `index`. The operations of a transaction share its `comparisons`. */
export function execute(
  store: KeyStore,
  index: number,
  operation: Operation,
  comparisons?: Comparisons,
): OperationResult {
  switch (operation.type) {
    case 'set':
      store.put(operation.key, operation, index);
      return { type: 'set', revision: index };
    case 'delete': {
      const existed = remove(store, index, operation.key);
      return { type: 'delete', existed, revision: existed ? index : 0 };
    }
    case 'bulkSet':
      // Nothing below can fail, so either all items are written or none. [K2]
      for (const item of operation.items) store.put(item.key, item, index);
      return { type: 'bulkSet', count: operation.items.length, revision: index };
    case 'incr':
      return increment(store, index, operation);
    case 'cas':
      return compareAndSet(store, index, operation, comparisons);
    case 'setWith':
      return setWith(store, index, operation);
    case 'bulkSetWith':
      return bulkSetWith(store, index, operation);
    case 'bulkLoad':
      return bulkLoad(store, index, operation);
    case 'deleteMany': {
      let count = 0;
      for (const key of operation.keys) if (remove(store, index, key)) count++;
      return { type: 'count', count, revision: count === 0 ? 0 : index };
    }
    case 'incrbyfloat':
      return incrementFraction(store, index, operation);
    case 'append':
      return append(store, index, operation);
    case 'setrange':
      return setrange(store, index, operation);
    case 'getdel': {
      const before = storedOf(store.find(operation.key));
      if (before !== null) store.remove(operation.key, index);
      return { type: 'value', value: before, revision: before === null ? 0 : index };
    }
    case 'getex':
      return getex(store, index, operation);
    case 'expire':
      return expire(store, index, operation);
    case 'persist': {
      const before = store.factsOf(operation.key);
      if (before === undefined || before.expiresAt === 0) return unchanged(before);
      store.putAgain(operation.key, index, 0);
      return { type: 'changed', changed: true, revision: index };
    }
    case 'rename':
      return rename(store, index, operation);
    case 'copy':
      return copy(store, index, operation);
    case 'flush': {
      const { count } = store;
      store.flush(index);
      return { type: 'count', count, revision: index };
    }
    default:
      return executeRead(store, operation);
  }
}

function unchanged(record: { revision: number } | undefined): OperationResult {
  return { type: 'changed', changed: false, revision: record?.revision ?? 0 };
}

function remove(store: KeyStore, index: number, key: ByteString): boolean {
  if (store.factsOf(key) === undefined) return false;
  store.remove(key, index);
  return true;
}

/** The replicated time at which a key ends; 0: never. */
function endOf(store: KeyStore, expiry: Expiry, before: { expiresAt?: number } | undefined): number {
  switch (expiry.type) {
    case 'none':
      return 0;
    case 'keep':
      return before?.expiresAt ?? 0;
    case 'after':
      return Math.max(1, Math.min(U48_MAX, store.time + expiry.ms)); // 0 would mean never.
    case 'at':
      return Math.max(1, expiry.ms);
  }
}

/** Writes a value that ends at `end`; 0: never. If that time has come already, removes the key instead. */
function putUntil(store: KeyStore, index: number, key: ByteString, stored: StoredValue, end: number): void {
  if (end !== 0 && end <= store.time) remove(store, index, key);
  else store.put(key, stored, index, end);
}

function setWith(store: KeyStore, index: number, operation: Of<'setWith'>): OperationResult {
  const { key, when, expiry, returnsPrevious } = operation;
  const before = store.factsOf(key);
  const previous = returnsPrevious ? storedOf(store.find(key)) : null;
  if (when !== 'always' && (when === 'absent') !== (before === undefined)) {
    return { type: 'setWith', written: false, previous, revision: before?.revision ?? 0 };
  }
  putUntil(store, index, key, operation, endOf(store, expiry, before));
  return { type: 'setWith', written: true, previous, revision: index };
}

function bulkSetWith(store: KeyStore, index: number, operation: Of<'bulkSetWith'>): OperationResult {
  const { items, ifAllAbsent } = operation;
  if (ifAllAbsent && items.some((item) => store.factsOf(item.key) !== undefined)) {
    return { type: 'bulkSet', count: 0, revision: 0 };
  }
  for (const item of items) {
    putUntil(store, index, item.key, item, endOf(store, item.expiry, store.factsOf(item.key)));
  }
  return { type: 'bulkSet', count: items.length, revision: index };
}

function bulkLoad(store: KeyStore, index: number, { items, baseRevision }: Of<'bulkLoad'>): OperationResult {
  const skipped = skippedItems(items, ({ expiry }) => expiry.type === 'at' && expiry.ms <= store.time);
  const newestCounted = Math.min(baseRevision, index - 1);
  const replacedAt: number[] = [];
  let [count, replaced] = [0, 0];
  for (const [at, item] of items.entries()) {
    if (skipped[at]) continue;
    const before = store.factsOf(item.key);
    if (before !== undefined && before.revision <= newestCounted && ++replaced <= REPLACED_LISTED_MAX)
      replacedAt.push(at);
    store.put(item.key, item, index, endOf(store, item.expiry, before));
    count++;
  }
  return { type: 'bulkLoad', count, replaced, replacedAt, revision: count === 0 ? 0 : index };
}

function increment(store: KeyStore, index: number, { key, by }: Of<'incr'>): OperationResult {
  const before = store.find(key);
  const current = before?.value ?? '0';
  if (!isDecimal(current)) return failed('notInteger');
  if (!isDecimal(by)) return failed('incrementNotInteger');
  const value = addDecimals(current, by);
  if (value === null) return failed('overflow'); // [K4]
  // The number keeps its kind, text or JSON. A new one is a JSON number.
  store.put(key, { value, kind: before?.kind ?? ValueKind.json }, index, before?.expiresAt);
  return { type: 'incr', value, revision: index };
}

function incrementFraction(store: KeyStore, index: number, { key, by }: Of<'incrbyfloat'>): OperationResult {
  const before = store.find(key);
  const current = before?.value ?? '0';
  if (!isFraction(current)) return failed('notFloat');
  if (!isFraction(by)) return failed('incrementNotFloat');
  const value = addFractions(current, by);
  if (value === null) return failed('notFinite');
  store.put(key, { value, kind: before?.kind ?? ValueKind.json }, index, before?.expiresAt);
  return { type: 'incrbyfloat', value, revision: index };
}

function compareAndSet(
  store: KeyStore,
  index: number,
  operation: Of<'cas'>,
  comparisons: Comparisons = new Comparisons(store, { isTransaction: false }),
): OperationResult {
  const { key, expected, value, kind } = operation;
  const before = store.find(key);
  if (!comparisons.equals(key, before, expected)) {
    return { type: 'cas', swapped: false, current: storedOf(before), revision: before?.revision ?? 0 };
  }
  const newJson = before?.kind === ValueKind.json ? expected?.newJson : undefined;
  const current = newJson === undefined ? { value, kind } : { value: newJson, kind: ValueKind.json };
  store.put(key, current, index);
  return { type: 'cas', swapped: true, current, revision: index };
}

/** Writes the longer value as bytes, even if it was JSON before: what was appended may not be valid JSON. */
function grow(store: KeyStore, index: number, key: ByteString, value: ByteString): OperationResult {
  if (value.length > store.limits.grownValueBytesMax) return tooLong(store);
  store.put(key, { value, kind: ValueKind.bytes }, index, store.factsOf(key)?.expiresAt);
  return { type: 'length', length: value.length, revision: index };
}

function append(store: KeyStore, index: number, { key, value }: Of<'append'>): OperationResult {
  return grow(store, index, key, (store.find(key)?.value ?? '') + value);
}

function setrange(store: KeyStore, index: number, { key, offset, value }: Of<'setrange'>): OperationResult {
  if (value === '') {
    const before = store.factsOf(key);
    return { type: 'length', length: before?.valueBytes ?? 0, revision: before?.revision ?? 0 };
  }
  if (offset + value.length > store.limits.grownValueBytesMax) return tooLong(store);
  const current = store.find(key)?.value ?? '';
  const head = current.slice(0, offset) + '\0'.repeat(Math.max(0, offset - current.length));
  return grow(store, index, key, head + value + current.slice(offset + value.length));
}

function getex(store: KeyStore, index: number, { key, expiry }: Of<'getex'>): OperationResult {
  const before = store.find(key);
  const value = storedOf(before);
  if (before === undefined || value === null) return { type: 'value', value, revision: 0 };
  const end = endOf(store, expiry, before);
  if (end === (before.expiresAt ?? 0)) return { type: 'value', value, revision: before.revision };
  putUntil(store, index, key, value, end);
  return { type: 'value', value, revision: index };
}

function expire(store: KeyStore, index: number, { key, expiry, when }: Of<'expire'>): OperationResult {
  const before = store.factsOf(key);
  if (before === undefined) return unchanged(before);
  const end = endOf(store, expiry, before);
  const hasEnd = before.expiresAt !== 0;
  const current = hasEnd ? before.expiresAt : Number.POSITIVE_INFINITY;
  const next = end === 0 ? Number.POSITIVE_INFINITY : end;
  const holds = {
    always: true,
    ifNone: !hasEnd,
    ifSome: hasEnd,
    ifLater: next > current,
    ifEarlier: next < current,
    ifSomeAndEarlier: hasEnd && next < current,
  }[when];
  if (!holds) return unchanged(before);
  if (end !== 0 && end <= store.time) store.remove(key, index);
  else store.putAgain(key, index, end);
  return { type: 'changed', changed: true, revision: index };
}

function rename(store: KeyStore, index: number, { from, to, ifAbsent }: Of<'rename'>): OperationResult {
  const source = store.find(from);
  if (source === undefined) return failed('noSuchKey');
  const target = store.find(to);
  if (ifAbsent && target !== undefined) return unchanged(target);
  if (from === to) return { type: 'changed', changed: true, revision: source.revision };
  const { value, kind, expiresAt } = source;
  store.remove(from, index);
  store.put(to, { value, kind }, index, expiresAt);
  return { type: 'changed', changed: true, revision: index };
}

function copy(store: KeyStore, index: number, { from, to, replace }: Of<'copy'>): OperationResult {
  const source = store.find(from);
  const target = store.find(to);
  if (source === undefined || from === to || (target !== undefined && !replace)) return unchanged(target);
  store.put(to, { value: source.value, kind: source.kind }, index, source.expiresAt);
  return { type: 'changed', changed: true, revision: index };
}
