// The cursor of a scan: the last key of the page, as base64. Any node can go on from it, also after a restart, because it
// holds nothing but the key.

import type { ByteString } from '../bytes/byte-string.ts';
import { bytesOfBase64 } from '../operations/json-value.ts';

const PREFIX = 'k1:';

export function encodeCursor(lastKey: ByteString): string {
  return PREFIX + btoa(lastKey);
}

/** Returns the last key of the previous page, or null if the cursor is invalid. */
export function decodeCursor(cursor: string): ByteString | null {
  return cursor.startsWith(PREFIX) ? bytesOfBase64(cursor.slice(PREFIX.length)) : null;
}
