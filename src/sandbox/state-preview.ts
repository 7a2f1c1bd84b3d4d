// The first keys and values of a sandbox node, which its status carries. A request for them would advance the node's clock.

import type { Keyspace } from '../../engine/kv/keyspace.ts';
import {
  type ByteString,
  textFromByteString,
  truncateBytes,
} from '../../engine/protocol/bytes/byte-string.ts';
import type { StatePreview } from '../../engine/protocol/control/node-status.ts';

const FIRST_KEYS = { prefix: '', start: '', end: null, after: null, limit: 4 };
const TEXT_BYTES_MAX = 24;

export function previewState(keyspace: Keyspace): StatePreview {
  return keyspace.scan(FIRST_KEYS).items.map(({ key, value }) => [shortText(key), shortText(value)]);
}

function shortText(bytes: ByteString): string {
  const text = textFromByteString(truncateBytes(bytes, TEXT_BYTES_MAX));
  if (text === null) return '(binary)';
  return bytes.length > TEXT_BYTES_MAX ? `${text}…` : text;
}
