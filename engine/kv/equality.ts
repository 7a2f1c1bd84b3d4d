// Decides whether a stored value equals the operand of a `cas` or a condition. This defines the meaning of stored entries,
// so a change needs a new operand form. [K5] [K12]
import { textFromByteString } from '../protocol/bytes/byte-string.ts';
import { isSameNumber, parseKeepingNumbers } from '../protocol/bytes/json-number.ts';
import { replaceOutsideStrings } from '../protocol/bytes/json-source.ts';
import { type Operand, type StoredValue, ValueKind } from '../protocol/operations/command.ts';
import type { KeyStore } from './records/key-store.ts';

/** The work of parsing one value or field name of stored JSON. The size of a request bounds the work for its operands. [K9] */
const VALUE_WORK_BYTES = 256;

/** The text `"5"` and the JSON number 5 are different values, unless the operand allows both. */
export function equals(store: KeyStore, record: StoredValue | undefined, expected: Operand | null): boolean {
  if (record === undefined || expected === null) return record === undefined && expected === null;
  const isKindAllowed = record.kind === expected.kind || expected.json !== undefined;
  if (isKindAllowed && record.value === expected.value) return true;
  if (record.kind !== ValueKind.json) return false;
  if (record.value === expected.json) return true;
  if (!expected.byValue) return false;
  const stored = textFromByteString(record.value);
  const given = textFromByteString(expected.json ?? expected.value);
  store.addWork(VALUE_WORK_BYTES * countValues(record.value));
  return isSameJson(stored ?? '', given ?? '');
}

function countValues(json: string): number {
  let count = 0;
  replaceOutsideStrings(json, (part) => {
    count += part.match(/[,:[{]/g)?.length ?? 0;
    return '';
  });
  return count;
}

/** Ignores spelling and the order of fields. Uses a loop, because a value may be nested deeper than the stack allows. */
function isSameJson(leftText: string, rightText: string): boolean {
  const left = parseKeepingNumbers(leftText);
  const right = parseKeepingNumbers(rightText);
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
