import type { ReplyValue } from '../../../engine/protocol/json-lines/client-value.ts';
import { shownValue } from './quoting.ts';

/** Returns a value as text without quotes, so that the text "7" equals the number 7, as in the Redis protocol. */
export function plainValue(value: ReplyValue): string {
  return typeof value === 'string' ? value : shownValue(value);
}
