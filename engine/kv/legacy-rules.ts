// The rules by which release d06619e applied entries, where they differ from the current rules. They define the meaning
// of stored entries and must never change. [K12]
import { ValueKind } from '../protocol/operations/command.ts';
import type { OperationLimits } from './operation-limits.ts';
import { compareBytes } from './records/sorted-tree.ts';
import { relates, type ValueComparison } from './transaction.ts';

export const LEGACY_LIMITS: OperationLimits = {
  grownValueBytesMax: 16 * 1024 * 1024,
  replyBytesMax: Number.POSITIVE_INFINITY,
  workBytesMax: Number.POSITIVE_INFINITY,
};

/** Equality compares bytes and kind. Order is numeric only if both values are JSON numbers. */
export const legacyValueHolds: ValueComparison = (comparisons, record, { key, relation, value }) => {
  if (relation === '=') return comparisons.equals(key, record, value);
  if (relation === '!=') return !comparisons.equals(key, record, value);
  if (record === undefined || value === null) return false;
  const areJson = record.kind === ValueKind.json && value.kind === ValueKind.json;
  const order = areJson ? numericOrder(record.value, value.value) : null;
  return relates(order ?? compareBytes(record.value, value.value), relation);
};

const INTEGER = /^-?[0-9]+$/;

/** Compares integers exactly and other numbers as doubles. Returns null if either value is not a number. */
function numericOrder(left: string, right: string): number | null {
  if (INTEGER.test(left) && INTEGER.test(right)) return Math.sign(Number(BigInt(left) - BigInt(right)));
  const [a, b] = [Number(left), Number(right)];
  return Number.isNaN(a) || Number.isNaN(b) || left === '' || right === '' ? null : Math.sign(a - b);
}
