// SCAN. Keys come in the order of their hashes, and the cursor is the hash at which the next page begins. So no node has to
// remember it, and any node of the cluster can go on. The cursor also names the hash seed. If that is another one, the scan
// starts again from the beginning: keys may come twice, which Redis allows, but none is missed.

import type { Keyspace } from '../../../kv/keyspace.ts';
import { hashSeedTag } from '../../../kv/records/key-index.ts';
import type { ByteString } from '../../../protocol/bytes/byte-string.ts';
import { Glob } from '../../../protocol/bytes/glob.ts';
import { NOT_INTEGER, SYNTAX_ERROR } from '../errors.ts';
import { parseWhole } from '../numbers.ts';
import * as resp from '../reply.ts';
import type { ReadCommand, Refusal } from '../session.ts';

export const PATTERN_TOO_SLOW = resp.error(
  'ERR matching the pattern against long keys takes too long; use a shorter pattern',
);
const PLACES = 2 ** 32;
const COUNT_DEFAULT = 10;
const COUNT_MAX = 0xffff_ffff;
/** If no more keys than this begin with the pattern's prefix, one reply has them all, and no walk over all keys is needed. */
const FEW_KEYS = 1000;

interface ScanOptions {
  glob: Glob | null;
  count: number;
  /** Null: any. */
  type: string | null;
}

function parseOptions(argv: readonly ByteString[]): ScanOptions | Refusal {
  const options: ScanOptions = { glob: null, count: COUNT_DEFAULT, type: null };
  for (let at = 2; at < argv.length; at += 2) {
    const option = (argv[at] as string).toUpperCase();
    const value = argv[at + 1];
    if (value === undefined) return SYNTAX_ERROR;
    if (option === 'MATCH') {
      options.glob = new Glob(value);
    } else if (option === 'TYPE') {
      options.type = value.toLowerCase();
    } else if (option === 'COUNT') {
      const count = parseWhole(value);
      if (count === null) return NOT_INTEGER;
      if (count < 1) return SYNTAX_ERROR;
      options.count = Math.min(count, COUNT_MAX);
    } else {
      return SYNTAX_ERROR;
    }
  }
  return options;
}

function isCursor(text: ByteString): boolean {
  return /^-?[0-9]{1,20}$/.test(text) && BigInt(text) < 2n ** 64n;
}

/** A number below 2^53: some clients parse cursors into a double. */
function cursorOf(place: number | null): string {
  return place === null ? '0' : String(hashSeedTag() * PLACES + place);
}

function placeOf(cursor: ByteString): number {
  const number = Number(cursor);
  return number > 0 && Math.floor(number / PLACES) === hashSeedTag() ? number % PLACES : 0;
}

/** All matching keys, if few keys begin with the pattern's prefix; otherwise null. */
function fewKeys(keyspace: Keyspace, glob: Glob, count: number): ByteString[] | null {
  if (glob.prefix === '') return null;
  const limit = Math.max(count, FEW_KEYS);
  const { keys, next } = keyspace.keys({ prefix: glob.prefix, start: '', end: null, after: null, limit });
  return next === null ? keys.filter((key) => glob.matches(key)) : null;
}

function page(keyspace: Keyspace, argv: readonly ByteString[]): ByteString {
  const options = parseOptions(argv);
  if (typeof options === 'string') return options;
  const { glob, type, count } = options;
  if (type !== null && type !== 'string') return resp.array([resp.bulk('0'), resp.EMPTY_ARRAY]);
  const place = placeOf(argv[1] as string);
  const few = place === 0 && glob !== null ? fewKeys(keyspace, glob, count) : null;
  if (glob?.isTooSlow) return PATTERN_TOO_SLOW;
  if (few !== null) return resp.array([resp.bulk('0'), resp.bulks(few)]);
  const accepts = (key: ByteString): boolean => glob === null || glob.matches(key);
  const { keys, next } = keyspace.walk({ place, countMax: count, accepts });
  return glob?.isTooSlow ? PATTERN_TOO_SLOW : resp.array([resp.bulk(cursorOf(next)), resp.bulks(keys)]);
}

export const scanCommand: ReadCommand = {
  kind: 'read',
  // The order of hashes is not replicated state, so the operation only holds the command's position in a transaction.
  readsInReply: true,
  operation(argv) {
    if (!isCursor(argv[1] as string)) return resp.error('ERR invalid cursor');
    const options = parseOptions(argv);
    return typeof options === 'string' ? options : { type: 'count' };
  },
  reply: (_result, argv, session) => page(session.node.keyspace, argv),
};
