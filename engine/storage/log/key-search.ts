// Finds the record of a key in a log.
import { type ByteString, readByteString } from '../../protocol/bytes/byte-string.ts';
import { DecodeError } from '../../protocol/bytes/decode-error.ts';
import { type Command, isRead } from '../../protocol/operations/command.ts';
import { decodeProposal } from '../../protocol/operations/command-codec.ts';
import { batchesBefore, type LogView } from './log-view.ts';
import type { StoredRecord } from './segment-reader.ts';

/** Returns the newest entry that names `key` in a write, whether or not the write took effect. It may read the entire log. */
export async function findKey(view: LogView, key: ByteString): Promise<StoredRecord | null> {
  for await (const { records } of batchesBefore(view, null)) {
    const found = records.findLast((record) => isWriteOf(record, key));
    if (found !== undefined) return found;
  }
  return null;
}

function isWriteOf(record: StoredRecord, key: ByteString): boolean {
  if (record.kind !== 'entry' || record.entryKind !== 'command') return false;
  if (!readByteString(record.data).includes(key)) return false;
  try {
    return writtenKeys(decodeProposal(record.data).command).includes(key);
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}

function writtenKeys(command: Command): readonly ByteString[] {
  if (isRead(command.type)) return [];
  if (command.type === 'txn') return [...command.success, ...command.failure].flatMap(writtenKeys);
  if (command.type === 'rename') return [command.from, command.to];
  if (command.type === 'copy') return [command.to];
  if ('items' in command) return command.items.map(({ key }) => key);
  if ('keys' in command) return command.keys;
  return 'key' in command ? [command.key] : [];
}
