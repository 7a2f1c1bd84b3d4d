// Parses the forms of redis-cli and etcdctl. They apply only to lines that the console's own grammar rejects.
import { refuse } from './arguments.ts';
import type { CommandHelp, ConsoleCommand } from './command.ts';
import { COMMAND_TABLE } from './command-table.ts';
import { findCommand } from './commands.ts';
import { NO_OPEN_TRANSACTION, NO_TABLES } from './equivalents.ts';
import { EXACT_PREFIX } from './exact-lines.ts';
import { parseJsonBatch } from './json-request.ts';
import { parseOperationCommand } from './key-grammar.ts';
import { splitWords, type Word } from './line.ts';
import { optionArguments, SET_OPTIONS } from './options.ts';
import { parseRedisCommand, REDIS_HELP } from './redis-grammar.ts';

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
export const DIALECT_HELP: readonly CommandHelp[] = [PUT, ...REDIS_HELP];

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
  const line = source.replace(EXACT_PREFIX, '');
  const words = splitWords(line, Infinity, { json: true });
  const name = findCommand(words[0]?.text ?? '')?.name === 'at' ? words[2] : words[0];
  // In a transaction, semicolons separate the operations.
  const ending = findCommand(name?.text ?? '')?.name === 'txn' ? /,$/ : /[;,]$/;
  const word = words.find(({ text, quoted }) => !quoted && ending.test(text));
  if (word === undefined) return null;
  const excerpt = line.slice(0, word.end).slice(-EXCERPT_CHARS_MAX).split(/\s/).at(-1);
  const mark = word.text.endsWith(';') ? 'semicolon' : 'comma';
  return `The trailing ${mark} in "${excerpt}" is part of the key or value. If you did not intend that, omit it.`;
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
  const ownName = findCommand(name)?.name ?? '';
  const advice = PREFIX_ADVICE[ownName];
  if (advice !== undefined && words.some(({ text, quoted }) => !quoted && text === '--prefix'))
    refuse(`${name} has no --prefix option. ${advice}`);
  if (ownName === 'bulk-set' && words.length === 1 && words[0]?.json === 'valid')
    return parseJsonBatch(words[0].text);
  // Malformed JSON such as {a: 1} must not be stored as a key and a value.
  if (ownName === 'bulk-set' && words[0]?.json === undefined && words.every(({ json }) => json !== 'invalid'))
    return parseRedisCommand('mset', words);
  if (name === 'start' && /^transaction;?$/i.test(words[0]?.text ?? '')) refuse(NO_OPEN_TRANSACTION);
  if (name === 'drop' && /^table$/i.test(words[0]?.text ?? '')) refuse(NO_TABLES);
  return parseRedisCommand(name, words);
}
