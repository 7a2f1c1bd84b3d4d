// What an operation on keys gave, in words: alone or in a transaction, on the command line or in the console.

import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import type { ReplyValue } from '../../../engine/protocol/json-lines/client-value.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import { canMatchJson, spellsSameJson } from './comparisons.ts';
import { describeDuration } from './durations.ts';
import { keysOfBatch } from './operation-text.ts';

/** A note says that there was nothing to read, or that nothing was done. `operation`: what was asked for, if that is known. */
export function resultLine(
  result: TransactionResult,
  shown: (value: ReplyValue) => string,
  operation?: TransactionOperation,
): ConsoleLine {
  const { error, success, value, revision, count, length, exists, ttlMs } = result;
  if (error !== null) return { tone: 'error', text: `${error.code}: ${error.message}` };
  if (success === true && operation?.command === 'set' && operation.returnPrevious) {
    return { tone: 'value', text: value === null ? '(nil)' : shown(value) };
  }
  if (success === true) {
    // A node counts the items of a batch, which can repeat a key.
    const keys = operation?.command === 'bulk_set' ? keysOfBatch(operation).length : count;
    return { tone: 'ok', text: keys === null ? 'OK' : `OK, ${counted(keys, 'key')}` };
  }
  if (success === false) {
    const isThere = revision !== null || count !== null;
    const why = isThere ? 'the existing data is unchanged' : 'the key does not exist';
    const instead = value === null ? why : `the current value is ${shown(value)}`;
    // As after an incr: the number 1 is not the text "1".
    const isAlike = operation?.command === 'cas' && value !== null && operation.expected === shown(value);
    if (isAlike && typeof value !== 'string')
      return {
        tone: 'note',
        text: `Not applied: ${instead}, stored as JSON rather than text. Use txn to compare numbers`,
      };
    const line: ConsoleLine = { tone: 'note', text: `Not applied: ${instead}` };
    const isJsonAgainstText =
      operation?.command === 'cas' &&
      canMatchJson(operation.expected, operation) &&
      typeof value === 'string' &&
      spellsSameJson(value, operation.expected);
    return isJsonAgainstText ? { ...line, suffix: '. The key holds text, which must match exactly' } : line;
  }
  if (length !== null) return { tone: 'value', text: String(length) };
  if (exists === true) return { tone: 'value', text: ttlMs === null ? 'no TTL' : describeDuration(ttlMs) };
  if (revision === null) return { tone: 'note', text: '(nil)' };
  return { tone: 'value', text: shown(value) };
}
