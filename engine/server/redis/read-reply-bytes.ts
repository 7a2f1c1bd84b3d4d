// Estimates the size of the reply to a read, from the values that its keys have now: see server/requests/pending-replies.ts.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { keyPositions, RESP_COMMANDS } from '../../protocol/redis/command-table.ts';
import { ANY_REPLY_BYTES, valueBytesOf } from '../requests/reply-size.ts';

/** `argv` begins with the command's name in lower case. */
export function readReplyBytes(
  keyspace: Keyspace,
  argv: readonly ByteString[],
  writtenBytes: number,
): number {
  const name = argv[0] as string;
  const spec = RESP_COMMANDS.get(name);
  if (spec === undefined) return 0;
  // All of them are made at once when a write follows, and each may take a fifth of a second.
  if (name === 'lcs') return ANY_REPLY_BYTES;
  // Such as KEYS, whose reply may have any size.
  if (spec.firstKey === 0) return spec.flags.includes('fast') ? 0 : ANY_REPLY_BYTES;
  return keyPositions(spec, argv.length).reduce(
    (sum, at) => sum + valueBytesOf(keyspace, argv[at] as ByteString, writtenBytes),
    0,
  );
}
