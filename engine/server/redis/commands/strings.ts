// Redis's commands about strings, such as SET and INCR, as operations of the state machine.

import { isDecimal } from '../../../kv/decimal.ts';
import type { ByteString } from '../../../protocol/bytes/byte-string.ts';
import {
  type Expiry,
  type Operation,
  type OperationResult,
  type ReadOperation,
  ValueKind,
} from '../../../protocol/operations/command.ts';
import {
  type ExpiryUnit,
  parseSetOptions,
  type RedisSetOptions,
} from '../../../protocol/redis/set-options.ts';
import { NOT_FLOAT, NOT_INTEGER, SYNTAX_ERROR } from '../errors.ts';
import { unexpected } from '../key-command.ts';
import { parseInt64, parseWhole } from '../numbers.ts';
import * as resp from '../reply.ts';
import type { CommandBody, ReadCommand, Refusal, RespSession, WriteCommand } from '../session.ts';
import { expiryFrom } from './expiry.ts';
import { lcsCommand } from './lcs.ts';

type Argv = readonly ByteString[];

const NO_EXPIRY: Expiry = { type: 'none' };
const KEEP_EXPIRY: Expiry = { type: 'keep' };
const kind = ValueKind.bytes;
const OFFSET_NEGATIVE = resp.error('ERR offset is out of range');
const STRING_BYTES_MAX = 512 * 1024 * 1024;

export function valueReply(result: OperationResult, _argv: Argv, { version }: RespSession): ByteString {
  if (result.type !== 'value') return unexpected(result);
  return resp.bulkOrNull(result.value?.value ?? null, version);
}

function lengthReply(result: OperationResult): ByteString {
  return result.type === 'length' ? resp.integer(result.length) : unexpected(result);
}

function write(operation: WriteCommand['operation'], reply: WriteCommand['reply']): WriteCommand {
  return { kind: 'write', operation, reply };
}

function read(operation: ReadCommand['operation'], reply: ReadCommand['reply']): ReadCommand {
  return { kind: 'read', operation, reply };
}

function expiryOf(end: RedisSetOptions['end'], name: string): Expiry | Refusal {
  if (end === 'keep') return KEEP_EXPIRY;
  return end === null || end === 'persist' ? NO_EXPIRY : expiryFrom(end.text, end.unit, name);
}

function setOperation(argv: Argv): Operation | Refusal {
  const [, key = '', value = ''] = argv;
  if (argv.length === 3) return { type: 'set', key, value, kind };
  const options = parseSetOptions(argv, 3);
  if (options === null) return SYNTAX_ERROR;
  const expiry = expiryOf(options.end, 'set');
  if (typeof expiry === 'string') return expiry;
  const { when, returnsPrevious } = options;
  return { type: 'setWith', key, value, kind, when, expiry, returnsPrevious };
}

function setReply(result: OperationResult, argv: Argv, { version }: RespSession): ByteString {
  if (result.type === 'set') return resp.OK;
  if (result.type !== 'setWith') return unexpected(result);
  if (argv.some((word, at) => at >= 3 && word.toUpperCase() === 'GET')) {
    return resp.bulkOrNull(result.previous?.value ?? null, version);
  }
  return result.written ? resp.OK : resp.nullBulk(version);
}

/** SETEX and PSETEX: key, time, value. */
function setWithEnd(unit: ExpiryUnit, name: string): WriteCommand {
  return write(
    ([, key = '', time = '', value = '']) => {
      const expiry = expiryFrom(time, unit, name);
      if (typeof expiry === 'string') return expiry;
      return { type: 'setWith', key, value, kind, when: 'always', expiry, returnsPrevious: false };
    },
    () => resp.OK,
  );
}

function pairs(argv: Argv): { key: ByteString; value: ByteString; kind: typeof kind }[] {
  const items = [];
  for (let at = 1; at < argv.length; at += 2) {
    items.push({ key: argv[at] as string, value: argv[at + 1] as string, kind });
  }
  return items;
}

function unpaired(argv: Argv, name: string): Refusal | null {
  return argv.length % 2 === 1 ? null : resp.error(`ERR wrong number of arguments for '${name}' command`);
}

/** `sign` -1 for the commands that subtract. */
function increment(sign: 1n | -1n): WriteCommand {
  return write(
    ([, key = '', by = '1']) => {
      const amount = parseInt64(by);
      if (amount === null) return NOT_INTEGER;
      const signed = String(amount * sign);
      // -(-2^63) does not fit 64 bits.
      if (!isDecimal(signed)) return resp.error('ERR decrement would overflow');
      return { type: 'incr', key, by: signed };
    },
    (result) => (result.type === 'incr' ? resp.integer(result.value) : unexpected(result)),
  );
}

/** Redis looks at the key first, so a wrong expiry is an error only if the key exists: see getexReply. */
function getexOperation(argv: Argv): Operation | Refusal {
  const key = argv[1] as string;
  const options = parseSetOptions(argv, 2);
  if (options === null) return SYNTAX_ERROR;
  const expiry = expiryOf(options.end, 'getex');
  return options.end === null || typeof expiry === 'string'
    ? { type: 'get', key }
    : { type: 'getex', key, expiry };
}

function getexReply(result: OperationResult, argv: Argv, session: RespSession): ByteString {
  const expiry = expiryOf(parseSetOptions(argv, 2)?.end ?? null, 'getex');
  const refused = typeof expiry === 'string' && result.type === 'value' && result.value !== null;
  return refused ? expiry : valueReply(result, argv, session);
}

/** Longer than any value, and small enough for a log entry. */
const OFFSET_MAX = 2 ** 40;

function clamped(offset: number): number {
  return Math.max(-OFFSET_MAX, Math.min(OFFSET_MAX, offset));
}

function getRange([, key = '', from = '', to = '']: Argv): ReadOperation | Refusal {
  const start = parseWhole(from);
  const end = parseWhole(to);
  return start === null || end === null
    ? NOT_INTEGER
    : { type: 'getrange', key, start: clamped(start), end: clamped(end) };
}

/** As in Redis, an empty string when there is no such key. */
function rangeReply(result: OperationResult): ByteString {
  return result.type === 'value' ? resp.bulk(result.value?.value ?? '') : unexpected(result);
}

function setrange([, key = '', from = '', value = '']: Argv, session: RespSession): Operation | Refusal {
  const offset = parseWhole(from);
  if (offset === null) return NOT_INTEGER;
  if (offset < 0) return OFFSET_NEGATIVE;
  if (value === '') return { type: 'strlen', key };
  const bytesMax = Math.min(STRING_BYTES_MAX, session.node.limits.valueBytesMax);
  if (offset + value.length > bytesMax) {
    return resp.error('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
  }
  return { type: 'setrange', key, offset, value };
}

/** Each digit has one place only, or a long text would take hours. */
const FLOAT = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;

const INFINITE = /^[+-]?inf(?:inity)?$/i;
const INFINITE_SUM = resp.error('ERR increment would produce NaN or Infinity');

export const STRING_COMMANDS: Readonly<Record<string, CommandBody>> = {
  get: {
    ...read(([, key = '']) => ({ type: 'get', key }), valueReply),
    serve: (keyspace, { version }, argv) =>
      resp.bulkOrNull(keyspace.get(argv[1] as string)?.value ?? null, version),
  },
  set: write(setOperation, setReply),
  setnx: write(
    ([, key = '', value = '']) => ({
      ...{ type: 'setWith', key, value, kind, when: 'absent', expiry: NO_EXPIRY },
      returnsPrevious: false,
    }),
    (result) => (result.type === 'setWith' ? resp.integer(result.written ? 1 : 0) : unexpected(result)),
  ),
  setex: setWithEnd('seconds', 'setex'),
  psetex: setWithEnd('milliseconds', 'psetex'),
  mget: read(
    (argv) => ({ type: 'getMany', keys: argv.slice(1) }),
    (result, _argv, { version }) => {
      if (result.type !== 'values') return unexpected(result);
      return resp.array(result.values.map((value) => resp.bulkOrNull(value?.value ?? null, version)));
    },
  ),
  mset: write(
    (argv) => unpaired(argv, 'mset') ?? { type: 'bulkSet', items: pairs(argv) },
    () => resp.OK,
  ),
  msetnx: write(
    (argv) => {
      const items = pairs(argv).map((item) => ({ ...item, expiry: NO_EXPIRY }));
      return unpaired(argv, 'msetnx') ?? { type: 'bulkSetWith', items, ifAllAbsent: true };
    },
    (result) => (result.type === 'bulkSet' ? resp.integer(result.count > 0 ? 1 : 0) : unexpected(result)),
  ),
  getset: write(
    ([, key = '', value = '']) => ({
      ...{ type: 'setWith', key, value, kind, when: 'always', expiry: NO_EXPIRY },
      returnsPrevious: true,
    }),
    (result, _argv, { version }) => {
      if (result.type !== 'setWith') return unexpected(result);
      return resp.bulkOrNull(result.previous?.value ?? null, version);
    },
  ),
  getdel: write(([, key = '']) => ({ type: 'getdel', key }), valueReply),
  getex: write(getexOperation, getexReply),
  append: write(([, key = '', value = '']) => ({ type: 'append', key, value }), lengthReply),
  strlen: read(([, key = '']) => ({ type: 'strlen', key }), lengthReply),
  getrange: read(getRange, rangeReply),
  substr: read(getRange, rangeReply),
  setrange: write(setrange, lengthReply),
  incr: increment(1n),
  decr: increment(-1n),
  incrby: increment(1n),
  decrby: increment(-1n),
  incrbyfloat: write(
    ([, key = '', by = '']) => {
      if (FLOAT.test(by)) return { type: 'incrbyfloat', key, by };
      return INFINITE.test(by) ? INFINITE_SUM : NOT_FLOAT;
    },
    (result) => (result.type === 'incrbyfloat' ? resp.bulk(result.value) : unexpected(result)),
  ),
  lcs: lcsCommand,
};
