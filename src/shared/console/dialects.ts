// Parses the forms of redis-cli and etcdctl. The name of a command and the shape of its arguments select them.
import { refuse } from './arguments.ts';
import { isOpeningBracket, startsLikeJson } from './brackets.ts';
import type { ConsoleCommand } from './command.ts';
import type { CommandHelp } from './command-help.ts';
import { COMMAND_TABLE } from './command-table.ts';
import { findCommand } from './commands.ts';
import { NO_OPEN_TRANSACTION, NO_TABLES } from './equivalents.ts';
import { parseJsonBatch } from './json-request.ts';
import { parseOperationCommand, rejectBulkOptions } from './key-grammar.ts';
import { excerpt, malformedJson, splitWords, type Word, withoutPrefixes } from './line.ts';
import { optionArguments, SET_OPTIONS } from './options.ts';
import { shownValue } from './quoting.ts';
import { parseRedisCommand, parseUntranslated, REDIS_HELP, REDIS_PREFIX_HELP } from './redis-grammar.ts';

const PUT: CommandHelp = {
  name: 'put',
  aliases: [],
  group: 'keys',
  arguments: [
    { name: 'key', kind: 'text' },
    { name: 'value', kind: 'text' },
    ...optionArguments(SET_OPTIONS),
  ],
  summary: "Sets the value of a key. This is etcdctl's name for set.",
  examples: ['put color blue'],
};

/** These are not in COMMAND_HELP, whose names are reserved in lists of keys: `get a type` must read two keys. */
export const DIALECT_HELP: readonly CommandHelp[] = [PUT, REDIS_PREFIX_HELP, ...REDIS_HELP];

const EXCERPT_CHARS_MAX = 40;

/** The equivalents of etcdctl's --prefix option. */
const PREFIX_ADVICE: Readonly<Record<string, string>> = {
  get: 'Use "scan <prefix>".',
  watch: 'Use "watch <prefix>".',
  delete: 'List the keys with "scan <prefix>", then use "delete <key> …".',
};

/** Returns a hint for `get --prefix foo`, which names two keys, and null for other commands. */
export function keywordAsKeyHint(command: ConsoleCommand): string | null {
  if (command.type === 'at') return keywordAsKeyHint(command.command);
  const [first, second] = command.type === 'operations' ? command.operations : [];
  if (second === undefined) return null;
  if (first?.command !== 'get' || first.key !== '--prefix') return null;
  return `Here --prefix is a key, because get has no such option. ${PREFIX_ADVICE.get}`;
}

/** Returns a hint if a key or value of the typed line ends with an unquoted semicolon or comma, and null otherwise. */
export function punctuationHint(source: string, command: ConsoleCommand): string | null {
  if (!COMMAND_TABLE[command.type].isClient) return null;
  const line = withoutPrefixes(source);
  const words = splitWords(line);
  // In a transaction, semicolons separate the operations.
  const ending = findCommand(words[0]?.text ?? '')?.name === 'txn' ? /,$/ : /[;,]$/;
  const word = words.find(({ text, quoted }) => !quoted && ending.test(text));
  if (word === undefined) return null;
  const excerpt = line.slice(0, word.end).slice(-EXCERPT_CHARS_MAX).split(/\s/).at(-1);
  const mark = word.text.endsWith(';') ? 'semicolon' : 'comma';
  return `The trailing ${mark} in ${shownValue(excerpt ?? '')} is part of the key or value. If you did not intend that, omit it.`;
}

/** Finds a command of the console, Redis or etcdctl. */
export function findAnyCommand(name: string): CommandHelp | null {
  const wanted = name.toLowerCase();
  return findCommand(name) ?? DIALECT_HELP.find((help) => help.name === wanted) ?? null;
}

/** Returns null if the words are in no dialect. */
export function parseDialect([first, ...words]: readonly Word[]): ConsoleCommand | null {
  const name = first?.text.toLowerCase() ?? '';
  if (name === 'put') return parseOperationCommand(PUT, words, 'set');
  if (name === 'redis') return parseUntranslated(words);
  const help = findCommand(name);
  if (help?.name === 'bulk-set') return parseBulkDialect(help, name, words);
  const advice = PREFIX_ADVICE[help?.name ?? ''];
  const prefixAt = words.findLastIndex(({ text, quoted }) => !quoted && text === '--prefix');
  const isKey = prefixAt === 0 && (name === 'get' || (words.length === 1 && name !== 'watch'));
  if (advice !== undefined && prefixAt >= 0 && !isKey) refuse(`${name} has no --prefix option. ${advice}`);
  if (name === 'start' && /^transaction;?$/i.test(words[0]?.text ?? '')) refuse(NO_OPEN_TRANSACTION);
  if (name === 'drop' && /^table$/i.test(words[0]?.text ?? '')) refuse(NO_TABLES);
  return parseRedisCommand(name, words);
}

/** Parses one JSON batch, or keys and values in turn. Returns null if the first word is a pair, which all words must then be. */
function parseBulkDialect(help: CommandHelp, name: string, words: readonly Word[]): ConsoleCommand | null {
  const [first] = words;
  if (first === undefined || first.equals >= 0) return null;
  rejectBulkOptions(help, words);
  if (words.length === 1 && first.isJson) return parseJsonBatch(first.text);
  if (words.length === 1 && !first.quoted && isOpeningBracket(first.text[0]))
    refuse(malformedJson(first.text));
  if (words.length === 1 && first.quoted && startsLikeJson(first.text, 0))
    refuse(
      `The quotes make ${excerpt(first.text)} one key without a value. Remove them to set a JSON batch.`,
    );
  // As in Redis, the first of several arguments of MSET is a key.
  if (first.isJson && name !== 'mset') return null;
  return parseRedisCommand('mset', words);
}
