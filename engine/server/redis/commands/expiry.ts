// Expiry times in the arguments and replies of Redis commands.

import type { ByteString } from '../../../protocol/bytes/byte-string.ts';
import type { ExpireCondition, Expiry, OperationResult } from '../../../protocol/operations/command.ts';
import type { ExpiryUnit } from '../../../protocol/redis/set-options.ts';
import { NOT_INTEGER } from '../errors.ts';
import { unexpected } from '../key-command.ts';
import { parseInt64 } from '../numbers.ts';
import { error, integer } from '../reply.ts';
import type { ReadCommand, Refusal, WriteCommand } from '../session.ts';

const INT64_MIN = -(2n ** 63n);
/** Log entries hold milliseconds since 1970 in 48 bits: until the year 10889. */
const TIME_MAX = 2n ** 48n - 1n;
/** The longest duration. Added to any date before 2109, it stays below TIME_MAX. */
const DURATION_MAX = TIME_MAX - 2n ** 42n;
/** A time in the past deletes the key at once. Which one does not matter. */
const LONG_AGO: Expiry = { type: 'at', ms: 0 };

function refused(name: string): Refusal {
  return error(`ERR invalid expire time in '${name}' command`);
}

function milliseconds(amount: bigint, unit: ExpiryUnit): bigint {
  return unit === 'seconds' || unit === 'secondsAt' ? amount * 1000n : amount;
}

function isAbsolute(unit: ExpiryUnit): boolean {
  return unit === 'secondsAt' || unit === 'millisecondsAt';
}

/** Null: too far in the past or in the future. */
function endOf(ms: bigint, unit: ExpiryUnit): Expiry | null {
  if (ms < INT64_MIN) return null;
  if (ms <= 0n) return LONG_AGO;
  const latest = isAbsolute(unit) ? TIME_MAX : DURATION_MAX;
  if (ms > latest) return null;
  return { type: isAbsolute(unit) ? 'at' : 'after', ms: Number(ms) };
}

/** For commands that set a value. Other than EXPIRE, they refuse dates before 1970 and durations of zero or less. */
export function expiryFrom(text: ByteString, unit: ExpiryUnit, name: string): Expiry | Refusal {
  const amount = parseInt64(text);
  if (amount === null) return NOT_INTEGER;
  if (amount <= 0n) return refused(name);
  return endOf(milliseconds(amount, unit), unit) ?? refused(name);
}

function conditionOf(argv: readonly ByteString[]): ExpireCondition | Refusal {
  const given = { NX: false, XX: false, GT: false, LT: false };
  for (let at = 3; at < argv.length; at++) {
    const option = (argv[at] as string).toUpperCase();
    if (!(option in given)) return error(`ERR Unsupported option ${argv[at]}`);
    given[option as keyof typeof given] = true;
  }
  if (given.NX && (given.XX || given.GT || given.LT)) {
    return error('ERR NX and XX, GT or LT options at the same time are not compatible');
  }
  if (given.GT && given.LT) return error('ERR GT and LT options at the same time are not compatible');
  if (given.NX) return 'ifNone';
  // A key without expiry counts as one that expires later than any other, so XX adds nothing to GT.
  if (given.GT) return 'ifLater';
  if (given.LT) return given.XX ? 'ifSomeAndEarlier' : 'ifEarlier';
  return given.XX ? 'ifSome' : 'always';
}

/** EXPIRE, PEXPIRE, EXPIREAT and PEXPIREAT. Arguments: key, time, conditions. */
export function expireCommand(unit: ExpiryUnit, name: string): WriteCommand {
  return {
    kind: 'write',
    operation(argv) {
      const when = conditionOf(argv);
      if (when.startsWith('-')) return when;
      const amount = parseInt64(argv[2] as string);
      if (amount === null) return NOT_INTEGER;
      const expiry = endOf(milliseconds(amount, unit), unit);
      if (expiry === null) return refused(name);
      return { type: 'expire', key: argv[1] as string, expiry, when: when as ExpireCondition };
    },
    reply: changedReply,
  };
}

export function changedReply(result: OperationResult): ByteString {
  return result.type === 'changed' ? integer(result.changed ? 1 : 0) : unexpected(result);
}

/** TTL, PTTL, EXPIRETIME and PEXPIRETIME. The reply is -2 when there is no such key, and -1 when it does not expire. */
export function expiryCommand(unit: ExpiryUnit): ReadCommand {
  return {
    kind: 'read',
    operation: ([, key = '']) => ({ type: 'ttl', key }),
    reply(result, _argv, { node }) {
      if (result.type !== 'expiry') return unexpected(result);
      if (!result.exists) return integer(-2);
      if (result.expiresAt === null) return integer(-1);
      const date = result.expiresAt + node.datesAhead();
      if (unit === 'millisecondsAt') return integer(date);
      if (unit === 'secondsAt') return integer(Math.floor((date + 500) / 1000));
      const left = Math.max(0, result.expiresAt - node.clusterTime());
      return integer(unit === 'milliseconds' ? left : Math.floor((left + 500) / 1000));
    },
  };
}
