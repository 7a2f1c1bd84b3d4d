// Redis's commands about keys, such as DEL, KEYS and EXPIRE, as operations of the state machine.

import type { Keyspace } from '../../../kv/keyspace.ts';
import type { ByteString } from '../../../protocol/bytes/byte-string.ts';
import { Glob } from '../../../protocol/bytes/glob.ts';
import type { OperationResult } from '../../../protocol/operations/command.ts';
import { NO_SUCH_DATABASE, NOT_INTEGER, SYNTAX_ERROR } from '../errors.ts';
import { unexpected } from '../key-command.ts';
import { parseInt64 } from '../numbers.ts';
import * as resp from '../reply.ts';
import type { CommandBody, ReadCommand, RespSession, WriteCommand } from '../session.ts';
import { changedReply, expireCommand, expiryCommand } from './expiry.ts';
import { PATTERN_TOO_SLOW, scanCommand } from './scan.ts';

type Argv = readonly ByteString[];

const TOO_MANY_KEYS = resp.error('ERR too many keys for one reply; use SCAN instead');
/** A reply needs at most so many bytes around a key. */
const BULK_BYTES = 16;
/** So many keys never fit a reply, so this is no limit. */
const NO_LIMIT = 0xffff_ffff;
/** Between two pages, KEYS looks at the clock: a leader that is silent for longer may lose its term. */
const PAGE_KEYS = 10_000;
const KEYS_MS_MAX = 300;
const KEYS_TOO_SLOW = resp.error(`ERR KEYS exceeded its time limit of ${KEYS_MS_MAX} ms; use SCAN instead`);

function countReply(result: OperationResult): ByteString {
  if (result.type === 'count') return resp.integer(result.count);
  return result.type === 'delete' ? resp.integer(result.existed ? 1 : 0) : unexpected(result);
}

const deletion: WriteCommand = {
  kind: 'write',
  operation: (argv) =>
    argv.length === 2
      ? { type: 'delete', key: argv[1] as string }
      : { type: 'deleteMany', keys: argv.slice(1) },
  reply: countReply,
};

const existence: ReadCommand = {
  kind: 'read',
  operation: (argv) => ({ type: 'exists', keys: argv.slice(1) }),
  reply: countReply,
};

function flush(name: string): WriteCommand {
  return {
    kind: 'write',
    operation(argv) {
      const mode = argv[1]?.toUpperCase();
      if (argv.length > 2) return resp.error(`ERR wrong number of arguments for '${name}' command`);
      return mode === undefined || mode === 'SYNC' || mode === 'ASYNC' ? { type: 'flush' } : SYNTAX_ERROR;
    },
    reply: () => resp.OK,
  };
}

function renameCommand(ifAbsent: boolean): WriteCommand {
  return {
    kind: 'write',
    operation: ([, from = '', to = '']) => ({ type: 'rename', from, to, ifAbsent }),
    reply: (result) => (ifAbsent || result.type !== 'changed' ? changedReply(result) : resp.OK),
  };
}

function copyOperation(argv: Argv): ReturnType<WriteCommand['operation']> {
  const [, from = '', to = ''] = argv;
  let replace = false;
  for (let at = 3; at < argv.length; at++) {
    const option = (argv[at] as string).toUpperCase();
    if (option === 'REPLACE') {
      replace = true;
    } else if (option === 'DB' && at + 1 < argv.length) {
      const database = parseInt64(argv[++at] as string);
      if (database === null) return NOT_INTEGER;
      if (database !== 0n) return NO_SUCH_DATABASE;
    } else {
      return SYNTAX_ERROR;
    }
  }
  return from === to
    ? resp.error('ERR source and destination objects are the same')
    : { type: 'copy', from, to, replace };
}

function keysReply(result: OperationResult, argv: Argv): ByteString {
  if (result.type !== 'keys') return unexpected(result);
  if (result.next !== null) return TOO_MANY_KEYS;
  const glob = new Glob(argv[1] as string);
  const found = glob.matchesAll ? result.keys : result.keys.filter((key) => glob.matches(key));
  return glob.isTooSlow ? PATTERN_TOO_SLOW : resp.bulks(found);
}

/** KEYS outside of a transaction: reads page after page, so that only keys that match count towards the reply's limit. */
function serveKeys(keyspace: Keyspace, session: RespSession, argv: Argv): ByteString {
  const { clock } = session.node;
  const startedAt = clock.now();
  const glob = new Glob(argv[1] as string);
  const found: ByteString[] = [];
  let bytes = 0;
  let after: ByteString | null = null;
  do {
    const page = keyspace.keys({ prefix: glob.prefix, start: '', end: null, after, limit: PAGE_KEYS });
    for (const key of page.keys) {
      if (!glob.matches(key)) continue;
      found.push(key);
      bytes += key.length + BULK_BYTES;
    }
    if (glob.isTooSlow) return PATTERN_TOO_SLOW;
    if (bytes > keyspace.limits.replyBytesMax) return TOO_MANY_KEYS;
    after = page.next;
    if (after !== null && clock.now() - startedAt > KEYS_MS_MAX) return KEYS_TOO_SLOW;
  } while (after !== null);
  return resp.bulks(found);
}

/** The name of the encoding in which Redis would keep the value. */
function encodingOf(value: ByteString): string {
  if (value.length <= 20 && parseInt64(value) !== null) return 'int';
  return value.length <= 44 ? 'embstr' : 'raw';
}

function objectReply(result: OperationResult, argv: Argv, version: resp.RespVersion): ByteString {
  if (result.type !== 'value') return unexpected(result);
  if (result.value === null) return resp.nullBulk(version);
  switch ((argv[1] as string).toLowerCase()) {
    case 'encoding':
      return resp.bulk(encodingOf(result.value.value));
    case 'refcount':
      return resp.integer(1);
    case 'idletime':
      return resp.integer(0);
    default:
      return resp.error(
        'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
      );
  }
}

export const KEY_COMMANDS: Readonly<Record<string, CommandBody>> = {
  del: deletion,
  unlink: deletion,
  exists: existence,
  touch: existence,
  type: {
    kind: 'read',
    operation: ([, key = '']) => ({ type: 'exists', keys: [key] }),
    reply: (result) =>
      result.type === 'count' ? resp.simple(result.count > 0 ? 'string' : 'none') : unexpected(result),
  },
  keys: {
    kind: 'read',
    operation: ([, pattern = '']) => {
      const { prefix } = new Glob(pattern);
      return { type: 'keys', range: { prefix, start: '', end: null, after: null, limit: NO_LIMIT } };
    },
    reply: keysReply,
    serve: serveKeys,
  },
  scan: scanCommand,
  randomkey: {
    kind: 'read',
    operation: (_argv, { node }) => ({ type: 'randomKey', seed: Math.floor(node.clock.random() * 2 ** 32) }),
    reply(result, _argv, { version }) {
      if (result.type !== 'keys') return unexpected(result);
      return resp.bulkOrNull(result.keys[0] ?? null, version);
    },
  },
  rename: renameCommand(false),
  renamenx: renameCommand(true),
  copy: { kind: 'write', operation: copyOperation, reply: changedReply },
  dbsize: { kind: 'read', operation: () => ({ type: 'count' }), reply: countReply },
  flushdb: flush('flushdb'),
  flushall: flush('flushall'),
  expire: expireCommand('seconds', 'expire'),
  pexpire: expireCommand('milliseconds', 'pexpire'),
  expireat: expireCommand('secondsAt', 'expireat'),
  pexpireat: expireCommand('millisecondsAt', 'pexpireat'),
  ttl: expiryCommand('seconds'),
  pttl: expiryCommand('milliseconds'),
  expiretime: expiryCommand('secondsAt'),
  pexpiretime: expiryCommand('millisecondsAt'),
  persist: { kind: 'write', operation: ([, key = '']) => ({ type: 'persist', key }), reply: changedReply },
  object: {
    kind: 'read',
    operation: ([, , key = '']) => ({ type: 'get', key }),
    reply: (result, argv, { version }) => objectReply(result, argv, version),
  },
};
