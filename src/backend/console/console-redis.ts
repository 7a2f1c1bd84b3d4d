// Runs the Redis commands that have no counterpart in the JSON protocol, and formats the node's reply.

import type { Client } from '../../../engine/client/client-api.ts';
import {
  type ByteString,
  bytesFromByteString,
  textFromByteString,
} from '../../../engine/protocol/bytes/byte-string.ts';
import { redisKeys } from '../../../engine/protocol/redis/command-table.ts';
import type { ShownKey } from '../../analysis/model/console-line.ts';
import { shownValue } from '../../shared/console/quoting.ts';
import type { Answer } from './console-keys.ts';
import { shownByIncrement, shownItem } from './shown-keys.ts';

/** A parsed reply. `literal` is an integer or a status, and null is a missing key. */
type RedisValue = { literal: string } | string | Uint8Array | null | RedisValue[];

const INCREMENTS = ['incr', 'incrby', 'incrbyfloat', 'decr', 'decrby'];

export async function answerRedisCommand(
  client: Client,
  argv: readonly string[],
  send: (address: string) => Promise<ByteString>,
): Promise<Answer> {
  const startedAt = performance.now();
  // A read of any key waits for an election and finds a node of this cluster that can reach a majority.
  const { receipt } = await client.ttl('quorumlab');
  const reply = await send(receipt.node);
  return {
    ok: !reply.startsWith('-'),
    ...formatReply(argv, reply),
    receipt: { ...receipt, index: null, attempts: 1, elapsedMs: performance.now() - startedAt },
  };
}

function formatReply(argv: readonly string[], reply: ByteString): Pick<Answer, 'lines' | 'shownKeys'> {
  if (/^[-+]/.test(reply)) {
    const text = new TextDecoder().decode(bytesFromByteString(reply.slice(1)));
    return { lines: [{ tone: reply.startsWith('-') ? 'error' : 'ok', text }] };
  }
  // Only a top-level string holds user data, which may contain line breaks.
  const parts = /^(\$\d+)\r\n(.*)$/s.exec(reply)?.slice(1) ?? reply.split('\r\n');
  const value = nextValue(parts.values());
  return { lines: [{ tone: 'value', text: valueText(value) }], shownKeys: shownKeysOf(argv, value) };
}

function nextValue(parts: Iterator<ByteString, undefined>): RedisValue {
  const header = parts.next().value ?? '';
  if (header === '$-1') return null;
  if (header.startsWith('$')) {
    const bytes = parts.next().value ?? '';
    return textFromByteString(bytes) ?? bytesFromByteString(bytes);
  }
  if (!header.startsWith('*')) return { literal: header.slice(1) };
  return Array.from({ length: Number(header.slice(1)) }, () => nextValue(parts));
}

function valueText(value: RedisValue): string {
  if (value === null) return '(nil)';
  if (Array.isArray(value)) return `[${value.map(valueText).join(', ')}]`;
  return isString(value) ? shownValue(value) : value.literal;
}

/** Pairs the strings of the reply with the command's keys, in their order. */
function shownKeysOf(argv: readonly string[], reply: RedisValue): ShownKey[] {
  const [command = '', key = '', amount = '1'] = argv;
  if (INCREMENTS.includes(command)) {
    const sum = typeof reply === 'string' ? reply : valueText(reply);
    return shownByIncrement(key, sum, command.startsWith('decr') ? -BigInt(amount) : amount);
  }
  const values = Array.isArray(reply) ? reply : [reply];
  return redisKeys(argv).flatMap((each, at) => (isString(values[at]) ? shownItem(each, values[at]) : []));
}

function isString(value: RedisValue | undefined): value is string | Uint8Array {
  return typeof value === 'string' || value instanceof Uint8Array;
}
