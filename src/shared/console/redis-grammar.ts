// Translates Redis commands into console commands, so that they also work on etcd and in a sandbox, and are checked.
// Commands that have no translation are passed to a node's Redis API.
import type {
  ExpireCommand,
  ExpiryOptions,
  SetOptions,
  TransactionOperation,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import { arityFits, RESP_COMMANDS } from '../../../engine/protocol/redis/command-table.ts';
import { type ExpiryUnit, parseSetOptions } from '../../../engine/protocol/redis/set-options.ts';
import { refuse, wrongArguments } from './arguments.ts';
import type { ConsoleCommand } from './command.ts';
import type { CommandHelp } from './command-help.ts';
import { findCommand } from './commands.ts';
import { parseDuration } from './durations.ts';
import { parseOperationCommand } from './key-grammar.ts';
import type { Word } from './line.ts';
import { SCAN_LIMIT_DEFAULT } from './options.ts';
import type { Formatted, ReplyFormat } from './reply-format.ts';

type Translate = (
  args: readonly string[],
  help: CommandHelp,
  words: readonly Word[],
) => Formatted<ConsoleCommand>;

const LISTED_KEYS_MAX = 1000;
const COUNTED_KEYS_MAX = 100_000;
const INTEGER = /^-?\d{1,19}$/;
const EXPIRE_CONDITIONS: Readonly<Record<string, ExpireCommand['onlyIf']>> = {
  NX: 'none',
  XX: 'some',
  GT: 'later',
  LT: 'earlier',
};

type Translation = [usage: string, example: string, translate: Translate];

/** The commands that the console's own grammar lacks. An entry would hide a key command of the same name. */
const TRANSLATIONS: Readonly<
  Record<string, Translation> & Partial<Record<TransactionOperation['command'], never>>
> = {
  setnx: ['key value', 'lock me', setWith({ onlyIf: 'absent' })],
  setex: ['key seconds value', 'lock 30 me', setWithTtl('seconds')],
  psetex: ['key milliseconds value', 'lock 30000 me', setWithTtl('milliseconds')],
  getset: ['key value', 'color red', setWith({ returnPrevious: true })],
  msetnx: [
    'key value…',
    'a 1 b 2',
    (args, help) => single({ command: 'bulk_set', items: pairsOf(args, help), onlyIf: 'absent' }),
  ],
  mget: ['key…', 'a b', alias('get')],
  getdel: ['key', 'color', ([key = '']) => getAnd({ command: 'delete', key })],
  getex: ['key EX|PX|EXAT|PXAT|PERSIST? time?', 'lock EX 30', getex],
  substr: ['key start end', 'greeting 0 4', alias('getrange')],
  decr: ['key', 'stock', increment(-1n)],
  incrby: ['key amount', 'stock 5', increment(1n)],
  decrby: ['key amount', 'stock 5', increment(-1n)],
  unlink: ['key…', 'a b', alias('delete')],
  exists: ['key…', 'a b', alias('ttl', 'count')],
  touch: ['key…', 'a b', alias('ttl', 'count')],
  type: ['key', 'color', alias('ttl', 'type')],
  keys: [
    'pattern',
    'user:*',
    ([match = '']) => ({ type: 'scan', prefix: '', match, limit: LISTED_KEYS_MAX, format: 'keys' }),
  ],
  dbsize: ['', '', () => ({ type: 'scan', prefix: '', limit: COUNTED_KEYS_MAX, format: 'count' })],
  pexpire: ['key milliseconds NX|XX|GT|LT?', 'lock 30000', expire('milliseconds')],
  expireat: ['key unix-seconds NX|XX|GT|LT?', 'lock 4000000000', expire('secondsAt')],
  pexpireat: ['key unix-milliseconds NX|XX|GT|LT?', 'lock 4000000000000', expire('millisecondsAt')],
  pttl: ['key', 'lock', alias('ttl', 'milliseconds')],
  expiretime: ['key', 'lock', alias('ttl', 'secondsAt')],
  pexpiretime: ['key', 'lock', alias('ttl', 'millisecondsAt')],
  rename: ['key new-key', 'color shade', passToNode],
  renamenx: ['key new-key', 'color shade', passToNode],
  copy: ['source destination REPLACE?', 'color shade', passToNode],
  setrange: ['key offset value', 'greeting 6 Ada', passToNode],
  incrbyfloat: ['key amount', 'price 0.5', passToNode],
  lcs: ['key1 key2 LEN|IDX?', 'a b', passToNode],
  randomkey: ['', '', passToNode],
  object: ['subcommand key?', 'encoding color', passToNode],
};

export const REDIS_HELP: readonly CommandHelp[] = Object.entries(TRANSLATIONS).map(
  ([name, [usage, example]]) => ({
    name,
    aliases: [],
    group: 'keys',
    arguments: (usage.match(/\S+/g) ?? []).map((word) => ({
      name: word.replace(/[?…]$/, ''),
      kind: 'text',
      ...(word.endsWith('?') && { optional: true }),
      ...(word.endsWith('…') && { repeated: true }),
    })),
    summary: `${RESP_COMMANDS.get(name)?.summary}.`,
    examples: [`${name} ${example}`.trim()],
  }),
);

/** Returns null if the words are not a Redis command that the console can run. `name` is in lower case. */
export function parseRedisCommand(name: string, words: readonly Word[]): ConsoleCommand | null {
  const spec = RESP_COMMANDS.get(name);
  const help = findCommand(name) ?? REDIS_HELP.find((each) => each.name === name);
  if (spec === undefined || help === undefined) return null;
  const args = words.map(({ text }) => text);
  const fits = arityFits(spec, 1 + args.length);
  const translate = TRANSLATIONS[name]?.[2];
  if (translate !== undefined)
    return fits
      ? translate(args, help, words)
      : wrongArguments(help, `Wrong number of arguments for ${name}.`);
  if (!fits) return null;
  if (name === 'set') return args.length > 2 ? set(args, help) : null;
  if (name === 'scan') return scan(args);
  const hasUnit = name === 'expire' && parseDuration(args.slice(1).join(' ')) !== null;
  if (name === 'expire' && !hasUnit && INTEGER.test(args[1] ?? ''))
    return expire('seconds')(args, help, words);
  // A key=value pair or a semicolon indicates a mistake in the console's own form.
  const isOwnForm = words.some(
    ({ text, quoted }, at) => !quoted && (text.endsWith(';') || (at % 2 === 0 && text.includes('='))),
  );
  return name === 'mset' && !isOwnForm ? single({ command: 'bulk_set', items: pairsOf(args, help) }) : null;
}

export const REDIS_PREFIX_HELP: CommandHelp = {
  name: 'redis',
  aliases: [],
  group: 'keys',
  arguments: [
    { name: 'command', kind: 'text' },
    { name: 'argument', kind: 'text', repeated: true },
  ],
  summary:
    'Sends a key command over the Redis protocol, which has no sessions. The console does not retry it.',
  examples: ['redis incr visits'],
};

/** Parses the words after `redis`. */
export function parseUntranslated(words: readonly Word[]): ConsoleCommand {
  const [typed = '', ...args] = words.map(({ text }) => text);
  const name = typed.toLowerCase();
  const spec = RESP_COMMANDS.get(name);
  if (spec === undefined || spec.lastKey === 0)
    wrongArguments(REDIS_PREFIX_HELP, 'Expected a Redis command that names a key.');
  if (!arityFits(spec, 1 + args.length))
    wrongArguments(REDIS_PREFIX_HELP, `Wrong number of arguments for ${name}.`);
  return { type: 'redis', argv: [name, ...args] };
}

function passToNode(args: readonly string[], { name }: CommandHelp): ConsoleCommand {
  return { type: 'redis', argv: [name, ...args] };
}

function single(operation: TransactionOperation): ConsoleCommand {
  return { type: 'operations', operations: [operation] };
}

function getAnd(operation: TransactionOperation & { key: string }): ConsoleCommand {
  return { type: 'txn', request: { success: [{ command: 'get', key: operation.key }, operation] } };
}

function alias(name: string, format?: ReplyFormat): Translate {
  return (_args, help, words) => ({ ...parseOperationCommand(help, words, name), ...(format && { format }) });
}

function integerOf(text: string, help: CommandHelp): bigint {
  return INTEGER.test(text) ? BigInt(text) : wrongArguments(help, `"${text}" is not a 64-bit integer.`);
}

function increment(sign: bigint): Translate {
  return ([key = '', by = '1'], help) => single({ command: 'incr', key, by: sign * integerOf(by, help) });
}

function expiryOf(text: string, unit: ExpiryUnit, help: CommandHelp): ExpiryOptions {
  const ms = Number(integerOf(text, help)) * (unit.startsWith('seconds') ? 1000 : 1);
  if (ms <= 0) wrongArguments(help, `Invalid expiry "${text}": expected a positive integer.`);
  return unit.endsWith('At') ? { expiresAt: ms } : { ttlMs: ms };
}

function setWith(options: SetOptions): Translate {
  return ([key = '', value = '']) => single({ command: 'set', key, value, ...options });
}

function setWithTtl(unit: ExpiryUnit): Translate {
  return ([key = '', time = '', value = ''], help) =>
    single({ command: 'set', key, value, ...expiryOf(time, unit, help) });
}

function set(args: readonly string[], help: CommandHelp): ConsoleCommand | null {
  const [key = '', value = ''] = args;
  const options = parseSetOptions(['set', ...args], 3);
  if (options === null) return null;
  const { when, end, returnsPrevious } = options;
  return single({
    command: 'set',
    key,
    value,
    ...(when !== 'always' && { onlyIf: when }),
    ...(returnsPrevious && { returnPrevious: true }),
    ...(end === 'keep' && { keepTtl: true }),
    ...(typeof end === 'object' && end !== null && expiryOf(end.text, end.unit, help)),
  });
}

function getex(args: readonly string[], help: CommandHelp): ConsoleCommand {
  const [key = ''] = args;
  const { end } = parseSetOptions(['getex', ...args], 2) ?? wrongArguments(help, 'Invalid options.');
  if (end === null) return single({ command: 'get', key });
  if (typeof end === 'string') return getAnd({ command: 'persist', key });
  return getAnd({ command: 'expire', key, ...expiryOf(end.text, end.unit, help) });
}

function expire(unit: ExpiryUnit): Translate {
  return ([key = '', time = '', ...conditions], help) => {
    const condition = conditions.join(' ');
    const onlyIf = EXPIRE_CONDITIONS[condition.toUpperCase()];
    if (conditions.length > 0 && onlyIf === undefined)
      wrongArguments(help, `Invalid condition "${condition}": expected one of NX, XX, GT and LT.`);
    // As in Redis, a time that is not positive deletes the key.
    const expiry = integerOf(time, help) > 0n ? expiryOf(time, unit, help) : { expiresAt: 0 };
    return single({ command: 'expire', key, onlyIf, ...expiry });
  };
}

function pairsOf(args: readonly string[], help: CommandHelp): { key: string; value: string }[] {
  if (args.length % 2 === 1) wrongArguments(help, `The key "${args.at(-1)}" has no value.`);
  return args.flatMap((key, at) => (at % 2 === 0 ? { key, value: args[at + 1] ?? '' } : []));
}

function scan([cursor, ...options]: readonly string[]): Formatted<ConsoleCommand> | null {
  if (!/^\d+$/.test(cursor ?? '') || !/^(match|count|type)$/i.test(options[0] ?? '')) return null;
  const equivalent = 'Use "scan --match <pattern> --start <key> --limit <n>".';
  if (cursor !== '0') refuse(`The console has no scan cursors. ${equivalent}`);
  let match = '*';
  let limit = SCAN_LIMIT_DEFAULT;
  for (let at = 0; at < options.length; at += 2) {
    const [name, value] = [options[at]?.toLowerCase(), options[at + 1]];
    if (name === 'match' && value !== undefined) match = value;
    else if (name === 'count' && /^[1-9]\d{0,8}$/.test(value ?? '')) limit = Number(value);
    else if (name !== 'type' || value?.toLowerCase() !== 'string')
      refuse(`Invalid scan option "${options.slice(at, at + 2).join(' ')}". ${equivalent}`);
  }
  return { type: 'scan', prefix: '', match, limit, format: 'keys' };
}
