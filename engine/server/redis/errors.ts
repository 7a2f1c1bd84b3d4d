// Error replies, with Redis's texts where Redis has such an error.
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { FailedResult, FailureReason } from '../../protocol/operations/command.ts';
import { KEYSPACE_FULL, type RequestFailure } from '../requests/requester.ts';
import { error } from './reply.ts';

export const DISK_FULL =
  '-MISCONF the disk of this node is full, so the write was not applied; free disk space or use another node\r\n';
export const SYNTAX_ERROR = error('ERR syntax error');
export const NOT_INTEGER = error('ERR value is not an integer or out of range');
export const NOT_FLOAT = error('ERR value is not a valid float');
/** For a command whose reply comes later: EXEC needs all its replies at once. */
export const NOT_IN_MULTI = error('ERR Command not allowed inside a transaction');
const ONLY_DATABASE_0 = 'databases other than 0 are unsupported; use database 0 with a key prefix';
/** Starts with Redis's text, which clients match. */
export const NO_SUCH_DATABASE = error(`ERR DB index is out of range: ${ONLY_DATABASE_0}`);
const TOO_LONG = error('ERR string exceeds maximum allowed size (proto-max-bulk-len)');

const FAILURES: Readonly<Record<string, ByteString>> = {
  notInteger: NOT_INTEGER,
  incrementNotInteger: NOT_INTEGER,
  overflow: error('ERR increment or decrement would overflow'),
  notFloat: NOT_FLOAT,
  incrementNotFloat: NOT_FLOAT,
  notFinite: error('ERR increment would produce NaN or Infinity'),
  tooLong: TOO_LONG,
  noSuchKey: error('ERR no such key'),
} satisfies Record<FailureReason, ByteString>;

/** Returns the reason and an alternative for a command of an unsupported feature, or null for any other name. */
export function unsupportedReason(command: ByteString): string | null {
  const alternative =
    'are unsupported; use WATCH and MULTI for atomic updates, and SET with NX and PX for locks';
  if (/^(eval(sha)?(_ro)?|script)$/i.test(command)) return `Lua scripts ${alternative}`;
  if (/^(fcall(_ro)?|function)$/i.test(command)) return `functions ${alternative}`;
  return /^(move|swapdb)$/i.test(command) ? ONLY_DATABASE_0 : null;
}

export function failureReply(result: FailedResult): ByteString {
  return FAILURES[result.reason ?? ''] ?? error(`ERR ${result.message}`);
}

/** The reply for each kind of failure. After TIMEOUT a write may have been applied; all others say that it was not. */
export type RespFailures = Readonly<Record<RequestFailure, ByteString>>;

export function failureReplies(requestTimeoutMs: number): RespFailures {
  const after = `in time (setting requestTimeoutMs: ${requestTimeoutMs} ms)`;
  return {
    notLeader: '-CLUSTERDOWN no leader is known; the command was not executed\r\n',
    noSpace: DISK_FULL,
    keyspaceFull: `-OOM ${KEYSPACE_FULL}\r\n`,
    queueFull: '-TRYAGAIN the write queue is full; the write was not applied\r\n',
    notBegun: `-TRYAGAIN the write could not be proposed ${after}; it was not applied\r\n`,
    writeLost:
      '-TIMEOUT the leader changed or this node installed a snapshot while the write was pending; the write may have been applied\r\n',
    writeLate: `-TIMEOUT this node could not confirm the write ${after}: a majority has not stored it, or this node is stalled; the write may have been applied\r\n`,
    readLost: '-TRYAGAIN leadership was lost before the read was confirmed\r\n',
    readLate: `-TRYAGAIN this node could not confirm the read ${after}: a majority is not responding, or this node is stalled\r\n`,
  };
}

/** Returns the name under which a rejected command is listed. A word that looks like no command may be a password. */
export function rejectedName(word: ByteString): string {
  return /^[a-z][a-z._]{0,23}$/i.test(word) ? word.toLowerCase() : 'unknown';
}
