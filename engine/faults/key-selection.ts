// Selects requests and log entries by their keys.

import type { ByteString } from '../protocol/bytes/byte-string.ts';
import type { KeySelection } from '../protocol/control/kill-point.ts';

export function isSelected(key: ByteString, selection: KeySelection): boolean {
  return 'only' in selection ? key === selection.only : key.startsWith(selection.prefix);
}

/** Returns whether a write can change a selected key. One that names no key, such as FLUSHALL, can change any. */
export function mayChange(keys: readonly ByteString[], selection: KeySelection): boolean {
  return keys.length === 0 || keys.some((key) => isSelected(key, selection));
}
