// Writes the result of an operation as members of a JSON object, without the braces. They stand in the reply itself, or
// among the results of a transaction.

import { type ByteString, textFromByteString } from '../bytes/byte-string.ts';
import type { CommandResult, FailedResult, OperationResult, StoredValue } from '../operations/command.ts';
import { keyMembers, valueMembers } from '../operations/json-value.ts';
import { encodeCursor } from './scan-cursor.ts';

type Succeeded = Exclude<OperationResult, FailedResult>;

function valueOrNull(stored: StoredValue | null): string {
  return stored === null ? '"value":null' : valueMembers(stored);
}

export function resultMembers(result: Succeeded): string {
  switch (result.type) {
    case 'set':
      return '"success":true';
    case 'delete':
      return `"success":${result.existed}`;
    case 'bulkSet':
      return `"success":${result.revision !== 0},"count":${result.count}`;
    case 'bulkLoad':
      return `"count":${result.count},"replaced":${result.replaced},"replaced_at":[${result.replacedAt}]`;
    case 'incr':
    case 'incrbyfloat':
      return `"value":${result.value}`;
    case 'cas':
      return `"success":${result.swapped},${valueOrNull(result.current)}`;
    case 'setWith': {
      const previous = result.previous === null ? '' : `,${valueMembers(result.previous)}`;
      return `"success":${result.written}${previous}`;
    }
    case 'length':
      return `"length":${result.length}`;
    case 'value':
      return valueOrNull(result.value);
    case 'values':
      return `"values":[${result.values.map((value) => `{${valueOrNull(value)}}`).join(',')}]`;
    case 'changed':
      return `"success":${result.changed}`;
    case 'count':
      return `"count":${result.count}`;
    case 'expiry':
      return `"exists":${result.exists},"ttl_ms":${timeLeft(result)},"expires_at":${result.expiresAt},"time":${result.time}`;
    case 'sessionOpened':
      return `"session":"${result.session}"`;
    case 'keys': {
      const keys = result.keys.map((key) => `{${keyMembers(key)}}`).join(',');
      const cursor = result.next === null ? 'null' : JSON.stringify(encodeCursor(result.next));
      return `"keys":[${keys}],"cursor":${cursor}`;
    }
  }
}

/** In milliseconds; null for a key that has no end, or does not exist. */
function timeLeft({ expiresAt, time }: { expiresAt: number | null; time: number }): number | null {
  return expiresAt === null ? null : Math.max(0, expiresAt - time);
}

/** Returns the `revision` field with a leading comma, or an empty string if the result has no revision. */
export function revisionMember(result: Succeeded | { type: 'txn'; revision: number }): string {
  switch (result.type) {
    case 'delete':
      return '';
    case 'cas':
      return result.current === null ? '' : `,"revision":${result.revision}`;
    default:
      return result.revision === 0 ? '' : `,"revision":${result.revision}`;
  }
}

function resultObject(result: OperationResult): string {
  if (result.type === 'failed') {
    return `{"success":false,"code":"${result.code}","message":${JSON.stringify(result.message)}}`;
  }
  return `{${resultMembers(result)}${revisionMember(result)}}`;
}

/** Bytes of one reply: a node does nothing else while it writes them. */
const REPLY_TEXT_MAX = 64 * 1024 * 1024;

/** Returns whether the results exceed the reply size limit. A single value never does. */
export function isTooLong(results: readonly OperationResult[]): boolean {
  const values = results.flatMap(valuesIn);
  const bytes = values.reduce((sum, value) => sum + value.length, 0);
  // JSON makes at most six characters of one. Most replies need not be looked at.
  if (values.length === 1 || 6 * bytes <= REPLY_TEXT_MAX) return false;
  return values.reduce((sum, value) => sum + textBytesOf(value), 0) > REPLY_TEXT_MAX;
}

/** What `valueMembers` makes of it. */
function textBytesOf(value: ByteString): number {
  if (textFromByteString(value) === null) return (value.length * 4) / 3;
  let bytes = value.length;
  for (let at = 0; at < value.length; at++) {
    const code = value.charCodeAt(at);
    if (code < 0x20) bytes += code >= 0x08 && code <= 0x0d && code !== 0x0b ? 1 : 5;
    else if (code === 0x22 || code === 0x5c) bytes++;
  }
  return bytes;
}

function valuesIn(result: OperationResult): readonly ByteString[] {
  switch (result.type) {
    case 'value':
      return result.value === null ? [] : [result.value.value];
    case 'values':
      return result.values.flatMap((stored) => stored?.value ?? []);
    case 'cas':
      return result.current === null ? [] : [result.current.value];
    case 'setWith':
      return result.previous === null ? [] : [result.previous.value];
    default:
      return [];
  }
}

export function transactionMembers(result: Extract<CommandResult, { type: 'txn' }>): string {
  return `"succeeded":${result.succeeded},"results":[${result.results.map(resultObject).join(',')}]`;
}
