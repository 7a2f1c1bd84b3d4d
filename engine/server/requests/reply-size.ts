// Estimates the size of replies that hold values: see pending-replies.ts.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { Command, OtherCommandName } from '../../protocol/operations/command.ts';

/** Taken for the size of a reply that may have any, such as a page of a scan. */
export const ANY_REPLY_BYTES = 1024 * 1024;

const COPYING: ReadonlySet<Command['type']> = new Set(['append', 'setrange', 'copy', 'rename']);
const LONG_VALUE_BYTES = 16 * 1024;

function ifLong(bytes: number): number {
  return bytes > LONG_VALUE_BYTES ? bytes : 0;
}

function keysAnswered(command: Command): readonly ByteString[] {
  switch (command.type) {
    case 'get':
    case 'getrange':
    case 'getdel':
    case 'getex':
    case 'cas':
      return [command.key];
    case 'setWith':
      return command.returnsPrevious ? [command.key] : [];
    case 'getMany':
      return command.keys;
    default:
      command.type satisfies OtherCommandName | 'delete' | 'append' | 'persist' | 'strlen' | 'ttl';
      return [];
  }
}

/** How long the value may be when it is read: as it is now, or as a write before it. `writtenBytes`: see OwedReplies. */
export function valueBytesOf(keyspace: Keyspace, key: ByteString, writtenBytes: number): number {
  return Math.max(keyspace.valueBytesOf(key), writtenBytes);
}

/**
 * Bytes of the values that the reply will hold, estimated. A long value that a short request makes every node read or copy counts as well:
 * a pipeline of those would stand before all other clients for many seconds.
 */
export function replyBytesOf(keyspace: Keyspace, command: Command, writtenBytes: number): number {
  if (command.type === 'keys') return ANY_REPLY_BYTES;
  if (COPYING.has(command.type)) return ifLong(valueBytesWritten(keyspace, command, writtenBytes));
  switch (command.type) {
    case 'expire':
    case 'persist':
    case 'incr':
    case 'incrbyfloat':
      return ifLong(valueBytesOf(keyspace, command.key, writtenBytes));
    case 'txn': {
      const compared = command.compare.reduce(
        (sum, guard) =>
          sum + ('value' in guard ? ifLong(valueBytesOf(keyspace, guard.key, writtenBytes)) : 0),
        0,
      );
      const operations = [...command.success, ...command.failure];
      return operations.reduce(
        (sum, operation) => sum + replyBytesOf(keyspace, operation, writtenBytes),
        compared,
      );
    }
    default:
      return keysAnswered(command).reduce((sum, key) => sum + valueBytesOf(keyspace, key, writtenBytes), 0);
  }
}

/** Size of the longest value that the command may leave behind. */
export function valueBytesWritten(keyspace: Keyspace, command: Command, writtenBytes: number): number {
  switch (command.type) {
    case 'set':
    case 'setWith':
    case 'cas':
      return command.value.length;
    case 'append':
      return valueBytesOf(keyspace, command.key, writtenBytes) + command.value.length;
    case 'setrange':
      return Math.max(
        valueBytesOf(keyspace, command.key, writtenBytes),
        command.offset + command.value.length,
      );
    case 'copy':
    case 'rename':
      return valueBytesOf(keyspace, command.from, writtenBytes);
    case 'bulkSet':
    case 'bulkSetWith':
    case 'bulkLoad':
      return command.items.reduce((longest, { value }) => Math.max(longest, value.length), 0);
    case 'txn':
      return [...command.success, ...command.failure].reduce(
        (longest, operation) => Math.max(longest, valueBytesWritten(keyspace, operation, longest)),
        writtenBytes,
      );
    default:
      return 0;
  }
}
