// Numbers in the arguments of RESP commands, as strict as Redis: no white space, no plus, no leading zero.

import { isDecimal } from '../../kv/decimal.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';

/** A signed number of 64 bits, or null. */
export function parseInt64(text: ByteString): bigint | null {
  return isDecimal(text) ? BigInt(text) : null;
}

/** A signed 64-bit number as a double: exact up to 2^53, which is beyond every length and count. */
export function parseWhole(text: ByteString): number | null {
  return isDecimal(text) ? Number(text) : null;
}
