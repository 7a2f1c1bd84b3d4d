// Parses a console line into a ConsoleCommand, or into an error message that shows how to write it. Whether a node exists is
// checked later, when the command is carried out.

import { findInvisible } from '../../../engine/protocol/bytes/printable.ts';
import { checkCount, locatedAt, Refusal, refuse, targetOf, wholeOf, wrongArguments } from './arguments.ts';
import { clientNamedBy } from './client-name.ts';
import type { ConsoleCommand } from './command.ts';
import type { CommandHelp } from './command-help.ts';
import { COMMAND_TABLE } from './command-table.ts';
import { DEFINITIONS, findCommand } from './commands.ts';
import { withLegacyComparisons, withTextComparisons } from './comparisons.ts';
import { curlyQuoteIn, longDashRefusal } from './copy-damage.ts';
import { findAnyCommand, parseDialect } from './dialects.ts';
import { hasBytes, withBytes } from './escapes.ts';
import { parseJsonRequest } from './json-request.ts';
import { OPERATION_COMMANDS } from './key-commands.ts';
import {
  isStaleOption,
  parseGet,
  parseOperationCommand,
  parseScan,
  parseTransaction,
  parseWatch,
} from './key-grammar.ts';
import { modifierOf, splitWords, WORDS_MAX, type Word } from './line.ts';
import { unknownCommand } from './unknown-command.ts';

const WATCH_ID_MAX = 2 ** 32 - 1;
const AT_NEEDS_KEY_COMMAND = 'Expected a key command after the node, other than watch or unwatch.';
export const TOO_MANY_WORDS = `The line exceeds the limit of ${WORDS_MAX} words. Split it, or put long values in quotes.`;
const INVALID_CLIENT_NAME =
  'The name of a client starts with a letter, and has at most 16 ASCII letters, digits, hyphens and underscores.';

/** `command` is null for an empty line or a comment (`# …`). An error in text of several lines may have a `position`. */
export type ParsedLine =
  | { ok: true; command: ConsoleCommand | null }
  | { ok: false; message: string; position?: number };

/** Parses a stored line, as of a lesson or a link. For new input, `parseTypedLine` adds the guards. */
export function parseConsoleLine(line: string): ParsedLine {
  // The semicolons of a transaction do not count against the limit.
  const words = splitWords(line, 2 * WORDS_MAX + 1);
  if (words[0] === undefined || words[0].text.startsWith('#')) return { ok: true, command: null };
  try {
    if (words.length > 2 * WORDS_MAX || words.filter(({ text }) => text !== ';').length > WORDS_MAX)
      refuse(TOO_MANY_WORDS);
    rejectInvisible(line);
    const modifier = modifierOf(words);
    if (modifier === undefined) return { ok: true, command: parseNamed(line, words) };
    // Each modifier stands for an earlier syntax. All of those compared JSON by its text, and had no `get --stale`.
    const command = withTextComparisons(parseNamed(line, withStaleAsKey(words.slice(1))));
    if (modifier === 'legacy') return { ok: true, command: withLegacyComparisons(command) };
    return { ok: true, command: modifier === 'separately' ? asSeparateRequests(command) : command };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const { message, position } = error;
    return { ok: false, message, ...(position !== undefined && line.includes('\n') && { position }) };
  }
}

function asSeparateRequests(command: ConsoleCommand): ConsoleCommand {
  if (command.type === 'at') return { ...command, command: asSeparateRequests(command.command) };
  if (command.type !== 'operations')
    refuse('"separately" needs a command on keys, as in: separately get a b');
  return { ...command, isSeparate: true };
}

/** Marks `--stale` as data if it is the first key of a `get`. A line with a client's name has no earlier meaning. */
function withStaleAsKey(words: readonly Word[]): readonly Word[] {
  const nameAt = words[0]?.text.toLowerCase() === 'at' ? 2 : 0;
  const key = words[nameAt + 1];
  const isGet = words[nameAt]?.text.toLowerCase() === 'get';
  return isGet && key && isStaleOption(key) ? words.with(nameAt + 1, { ...key, quoted: true }) : words;
}

/** Parses a command with the optional name of its client. */
function parseNamed(line: string, words: readonly Word[]): ConsoleCommand {
  const [first, ...rest] = words;
  const clientName = clientNamedBy(first);
  if (clientName === undefined) {
    if (first?.quoted === false && /^[^{].*:$/.test(first.text)) refuse(INVALID_CLIENT_NAME);
    rejectAttachedName(first);
    return parseAt(line, words);
  }
  const needsKeyCommand = `Expected a key command after "${clientName}:", other than watch or unwatch. Example: ${clientName}: get color`;
  if (rest.length === 0) refuse(needsKeyCommand);
  const modifier = modifierOf(rest);
  if (modifier !== undefined) refuse(`Put "${modifier}" before the name of the client.`);
  const command = parseAt(line, rest);
  switch (command.type) {
    case 'operations':
    case 'txn':
    case 'scan':
    case 'ping':
    case 'redis':
    case 'at':
      return { ...command, clientName };
    default:
      return refuse(needsKeyCommand);
  }
}

/** Rejects `alice:get`, which lacks the space after the name of its client. */
function rejectAttachedName(word: Word | undefined): void {
  if (word?.quoted !== false) return;
  const prefix = word.text.slice(0, word.text.indexOf(':') + 1);
  const name = word.text.slice(prefix.length);
  if (clientNamedBy({ text: prefix, quoted: false }) !== undefined && findAnyCommand(name) !== null)
    refuse(`Put a space after the name of the client, as in "${prefix} ${name}".`);
}

/** Parses a command with its optional `at NODE`. */
function parseAt(line: string, words: readonly Word[]): ConsoleCommand {
  const help = findCommand(words[0]?.text ?? '');
  if (help?.name !== 'at') return parseWords(line, words);
  if (clientNamedBy(words[2]) !== undefined) refuse(`Put ${words[2]?.text} before "at".`);
  const name = words[2]?.text ?? wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  if ((findCommand(name)?.group ?? 'keys') !== 'keys') wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  const target = targetOf(help, words[1]?.text);
  const command = parseWords(line, words.slice(2));
  if (command.type === 'redis') return { ...command, target };
  const { isClient, isMove } = COMMAND_TABLE[command.type];
  if (!isClient || !isMove) wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  return { type: 'at', target, command };
}

/** The name and the shape of the arguments select one form: a JSON request, that of Redis or etcdctl, or the console's own. */
function parseWords(line: string, words: readonly Word[]): ConsoleCommand {
  const { start = 0, text: name = '' } = words[0] ?? {};
  if (line[start] === '{') return parseJsonRequest(line.slice(start));
  // An unknown command is reported before its quotes, which in SQL follow other rules.
  if (/^[a-z]+$/i.test(name) && findAnyCommand(name) === null) refuse(unknownCommand(name));
  for (const word of words) locatedAt(word, () => checkWord(word, line.slice(word.start, word.end)));
  const command = parseDialect(words) ?? parseOwnForm(words);
  if (!words.some(({ text }) => hasBytes(text))) return command;
  if (command.type !== 'operations' && command.type !== 'txn')
    refuse('This command accepts only UTF-8 text, but the escapes \\x are not valid UTF-8.');
  return withBytes(command);
}

function rejectInvisible(line: string): void {
  const hidden = findInvisible(line);
  if (hidden === null) return;
  const { name, position } = hidden;
  const before = line.slice(Math.max(0, position - 12), position);
  const alternative = name.length === 6 ? `, or write it as \\u${name.slice(2)} in double quotes` : '';
  locatedAt({ start: position }, () =>
    refuse(
      `The line contains the invisible character ${name} ${before === '' ? 'at its start' : `after "${before}"`}. Remove it${alternative}.`,
    ),
  );
}

/** Rejects a word that is malformed, or that copying has damaged. */
function checkWord({ text, quoted, error }: Word, typed: string): void {
  const curly = curlyQuoteIn(typed);
  if (curly !== null)
    refuse(
      `The command contains a curly quote (${curly}). Replace it with a straight quote ("), or put straight quotes around text that contains it.`,
    );
  if (error !== undefined) refuse(error);
  const dash = quoted ? null : longDashRefusal(text);
  if (dash !== null) refuse(`${dash} Put a key or a value with this dash in quotes.`);
}

/** Parses the words of a command that is in the console's own form. Throws a Refusal. */
function parseOwnForm([first, ...rest]: readonly Word[]): ConsoleCommand {
  const name = first?.text ?? '';
  return parseCommand(findCommand(name) ?? refuse(unknownCommand(name)), rest);
}

function parseCommand(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  if (help.name === 'get') return parseGet(help, words);
  if (OPERATION_COMMANDS.includes(help)) return parseOperationCommand(help, words);
  switch (help.name) {
    case 'txn':
      return parseTransaction(help, words);
    case 'watch':
      return parseWatch(help, words);
    case 'unwatch':
      checkCount(help, words, 0, 1);
      return { type: 'unwatch', watchId: words[0] ? wholeOf(help, words[0], WATCH_ID_MAX) : null };
    case 'scan':
      return parseScan(help, words);
    case 'ping':
      checkCount(help, words, 0, 0);
      return { type: 'ping' };
    default: {
      const definition = DEFINITIONS.find((each) => each.help.name === help.name);
      return definition?.parse?.(help, words) ?? refuse(`${help.name} is not implemented in the console.`);
    }
  }
}
