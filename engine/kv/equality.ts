// Decides whether a stored value equals the operand of a `cas` or a condition. This defines the meaning of stored entries,
// so a change needs a new operand form. [K5] [K12]
import { type ByteString, textFromByteString } from '../protocol/bytes/byte-string.ts';
import { isSameNumber, parseKeepingNumbers } from '../protocol/bytes/json-number.ts';
import { countValues, typeCharacter } from '../protocol/bytes/json-source.ts';
import { KeyNames } from '../protocol/bytes/key-names.ts';
import { type Operand, type StoredValue, ValueKind } from '../protocol/operations/command.ts';
import type { KeyStore } from './records/key-store.ts';

/** The work of parsing one value or field name of stored JSON. The size of a request bounds the work for its operands. [K9] */
const VALUE_WORK_BYTES = 256;

type ParsedJson = ReturnType<typeof parseKeepingNumbers>;

/** What the comparisons of one request have derived from a stored JSON value. */
interface StoredJson {
  readonly value: ByteString;
  readonly valueCount: number;
  /** Null until an operand has the same JSON type. */
  parsed: ParsedJson | null;
}

/**
 * Makes the comparisons of one request, and counts and parses each stored value at most once. The limit on a transaction's
 * work bounds the values that it retains.
 */
export class Comparisons {
  readonly #store: KeyStore;
  readonly #isTransaction: boolean;
  readonly #names = new KeyNames();
  readonly #byKey = new Map<string, StoredJson>();

  constructor(store: KeyStore, { isTransaction }: { isTransaction: boolean }) {
    this.#store = store;
    this.#isTransaction = isTransaction;
  }

  /** The text `"5"` and the JSON number 5 are different values, unless the operand allows both. */
  equals(key: ByteString, record: StoredValue | undefined, expected: Operand | null): boolean {
    if (record === undefined || expected === null) return record === undefined && expected === null;
    const isKindAllowed = record.kind === expected.kind || expected.json !== undefined;
    if (isKindAllowed && record.value === expected.value) return true;
    if (record.kind !== ValueKind.json) return false;
    if (record.value === expected.json) return true;
    if (!expected.byValue) return false;
    const given = expected.json ?? expected.value;
    const isSameType = typeCharacter(record.value) === typeCharacter(given);
    if (!isSameType && !this.#isTransaction) return false;
    const stored = this.#storedJson(key, record.value);
    // The charge decides whether a stored transaction is applied, so it must not depend on the work that is saved.
    this.#store.addWork(VALUE_WORK_BYTES * stored.valueCount);
    if (!isSameType) return false;
    stored.parsed ??= parse(stored.value);
    return isSameJson(stored.parsed, parse(given));
  }

  /** A transaction can replace a value without changing its revision, so the value itself is compared. */
  #storedJson(key: ByteString, value: ByteString): StoredJson {
    const name = this.#names.of(key);
    const known = this.#byKey.get(name);
    if (known?.value === value) return known;
    const stored: StoredJson = { value, valueCount: countValues(value), parsed: null };
    this.#byKey.set(name, stored);
    return stored;
  }
}

function parse(json: ByteString): ParsedJson {
  return parseKeepingNumbers(textFromByteString(json) ?? '');
}

/** Ignores spelling and the order of fields. Uses a loop, because a value may be nested deeper than the stack allows. */
function isSameJson(left: ParsedJson, right: ParsedJson): boolean {
  const pending: [unknown, unknown][] = [[left.tree, right.tree]];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const [a, b] = next;
    if (typeof a === 'number' && typeof b === 'number') {
      if (!isSameNumber(left.numbers[a] ?? '', right.numbers[b] ?? '')) return false;
    } else if (Array.isArray(a) && Array.isArray(b)) {
      if (a.length !== b.length) return false;
      for (let at = 0; at < a.length; at++) pending.push([a[at], b[at]]);
    } else if (typeof a === 'object' && typeof b === 'object' && a !== null && b !== null) {
      const fields = Object.entries(a);
      if (Array.isArray(a) !== Array.isArray(b) || fields.length !== Object.keys(b).length) return false;
      for (const [name, field] of fields)
        pending.push([field, Object.getOwnPropertyDescriptor(b, name)?.value]);
    } else if (a !== b || a === undefined) return false;
  }
  return true;
}
