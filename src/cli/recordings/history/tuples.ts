// Jepsen's histories of several keys have no `key` field. Each value is a [key, value] tuple instead.
import { type Entry, type Fields, LineError } from './entries.ts';

export type ValueConvention = 'plain' | 'keyed';

function isPair(value: unknown): value is [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

function isRead({ fields }: Entry): boolean {
  return fields.type === 'invoke' && fields.f === 'read';
}

/**
 * A plain read has no argument, so reads that are invoked with [key, null] identify tuples. The result is `ambiguous` if the
 * values have the shape of tuples but no read is invoked in that way.
 */
export function detectValues(entries: readonly Entry[]): ValueConvention | 'ambiguous' {
  const calls = entries.filter(({ fields }) => fields.type === 'invoke');
  const fits = ({ f, key, value }: Fields): boolean =>
    (key ?? null) === null &&
    (isPair(value) ? f !== 'cas' || isPair(value[1]) : f === 'read' && (value ?? null) === null);
  if (!calls.every(({ fields }) => fits(fields))) return 'plain';
  if (!calls.some(({ fields }) => isPair(fields.value))) return 'plain';
  const reads = calls.filter(isRead);
  const namesKey = ({ fields: { value } }: Entry): boolean => isPair(value) && value[1] === null;
  return reads.length > 0 && reads.every(namesKey) ? 'keyed' : 'ambiguous';
}

/** Splits each tuple into `key` and `value`, in place to save memory. Throws a LineError. */
export function splitTuples(entries: readonly Entry[]): readonly Entry[] {
  const reads = new Map<unknown, Fields>();
  for (const entry of entries) {
    const { line, fields } = entry;
    const { process, type, value } = fields;
    if (type === 'fault') continue;
    const read = reads.get(process);
    if (isRead(entry)) reads.set(process, fields);
    else reads.delete(process);
    const isResult = type === 'ok' && read !== undefined;
    if (isPair(value) && (type === 'invoke' || isResult)) {
      [fields.key, fields.value] = value;
      if (isResult) read.key ??= fields.key;
    } else if (isResult || (type === 'invoke' && !isRead(entry))) {
      throw new LineError(
        line,
        '"value" is not a [key, value] tuple. If it is not meant as one, pass --values plain',
      );
    }
  }
  return entries;
}
