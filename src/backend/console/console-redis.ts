// Runs the Redis commands that have no counterpart in the JSON protocol, and formats the node's reply.

import type { Client } from '../../../engine/client/client-api.ts';
import type { SendRedis } from '../../../engine/client/redis-request.ts';
import {
  type ByteString,
  bytesFromByteString,
  textFromByteString,
} from '../../../engine/protocol/bytes/byte-string.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { shownValue } from '../../shared/console/quoting.ts';
import type { Answer } from './console-keys.ts';

export async function answerRedisCommand(
  client: Client,
  argv: readonly string[],
  send: SendRedis,
): Promise<Answer> {
  const startedAt = performance.now();
  // A read of any key waits for an election and finds a node of this cluster that can reach a majority.
  const { receipt } = await client.ttl('quorumlab');
  const reply = await send(receipt.node, argv);
  return {
    ok: !reply.startsWith('-'),
    lines: replyLines(reply),
    receipt: { ...receipt, index: null, attempts: 1, elapsedMs: performance.now() - startedAt },
  };
}

function replyLines(reply: ByteString): ConsoleLine[] {
  if (/^[-+]/.test(reply)) {
    const text = new TextDecoder().decode(bytesFromByteString(reply.slice(1)));
    return [{ tone: reply.startsWith('-') ? 'error' : 'ok', text }];
  }
  // Only a top-level string holds user data, which may contain line breaks.
  const parts = /^(\$\d+)\r\n(.*)$/s.exec(reply)?.slice(1) ?? reply.split('\r\n');
  return [{ tone: 'value', text: nextValue(parts.values()) }];
}

function nextValue(parts: Iterator<ByteString, undefined>): string {
  const header = parts.next().value ?? '';
  if (header === '$-1') return '(nil)';
  if (header.startsWith('$')) {
    const bytes = parts.next().value ?? '';
    return shownValue(textFromByteString(bytes) ?? bytesFromByteString(bytes));
  }
  if (!header.startsWith('*')) return header.slice(1);
  return `[${Array.from({ length: Number(header.slice(1)) }, () => nextValue(parts)).join(', ')}]`;
}
