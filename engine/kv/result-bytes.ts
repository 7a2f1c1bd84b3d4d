// Estimates the size of results, which limits the replies to transactions and what sessions remember.
import type { OperationResult, StoredValue } from '../protocol/operations/command.ts';

/** Every result counts for so much, besides its keys and values. */
const RESULT_BYTES = 64;

/**
 * The size that the message of a failed operation counts for. The size decides whether a transaction is applied, so it must
 * be the same in every version, whatever the wording.
 */
const FAILURE_BYTES: Readonly<Record<string, number>> = {
  notInteger: 42,
  incrementNotInteger: 46,
  overflow: 28,
  notFloat: 33,
  incrementNotFloat: 37,
  notFinite: 40,
  noSuchKey: 20,
};

function valueBytes(stored: StoredValue | null): number {
  return stored === null ? 0 : stored.value.length;
}

function contentBytes(result: OperationResult): number {
  switch (result.type) {
    case 'cas':
      return valueBytes(result.current);
    case 'setWith':
      return valueBytes(result.previous);
    case 'value':
      return valueBytes(result.value);
    case 'values':
      return result.values.reduce((sum, value) => sum + 8 + valueBytes(value), 0);
    case 'keys':
      return result.keys.reduce((sum, key) => sum + 8 + key.length, 0);
    case 'failed':
      return FAILURE_BYTES[result.reason ?? ''] ?? result.message.length;
    default:
      return 0;
  }
}

export function resultBytes(result: OperationResult): number {
  return RESULT_BYTES + contentBytes(result);
}
