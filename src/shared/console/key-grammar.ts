// Parses the commands on keys: single operations, transactions and watches.

import { JSON_NUMBER, JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import type {
  CasCommand,
  KeyOperation,
  SetCommand,
  TransactionCondition,
  TransactionOperation,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { ClientValue } from '../../../engine/protocol/json-lines/client-value.ts';
import {
  argumentsOf,
  isKeyOperation,
  isRead,
  type KeyOperationName,
  SAFE_INTEGER,
} from '../../../engine/protocol/operations/command.ts';
import { checkCount, locatedAt, Refusal, refuse, splitOptions, textOf, wrongArguments } from './arguments.ts';
import type { ConsoleCommand } from './command.ts';
import { type CommandHelp, findHelp } from './command-help.ts';
import { matchingJson, typedCasOptions } from './comparisons.ts';
import { longDashRefusal } from './copy-damage.ts';
import { parseDuration } from './durations.ts';
import { OPERATION_COMMANDS } from './key-commands.ts';
import { excerpt, type Word } from './line.ts';
import {
  CAS_OPTIONS,
  DURATION,
  flagOf,
  SCAN_LIMIT_DEFAULT,
  SCAN_OPTIONS,
  SET_OPTIONS,
  type ValuesOf,
  WATCH_OPTIONS,
} from './options.ts';
import { CLI_SYNTAX, CONDITION, isSyntax, shownKey, shownValue } from './quoting.ts';
import { isAnd, TransactionClauses } from './transaction-clauses.ts';

const INT64_CHARS_MAX = String(-(2n ** 63n)).length;
/** The operations of a line are sent concurrently. */
const OPERATIONS_MAX = 1000;

/** `name` is the operation to parse, if `help` describes another name for it. */
export function parseOperationCommand(
  help: CommandHelp,
  words: readonly Word[],
  name = help.name,
): ConsoleCommand {
  const operations = parseOperations(help, words, name);
  if (operations.length > OPERATIONS_MAX)
    refuse(`${help.name} accepts at most ${OPERATIONS_MAX} keys per line.`);
  return { type: 'operations', operations };
}

export function isStaleOption(word: Word | undefined): boolean {
  return word?.quoted === false && word.text.toLowerCase() === '--stale';
}

export function parseGet(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const keys = words.filter((word) => !isStaleOption(word));
  if (keys.length === words.length) return parseOperationCommand(help, words);
  if (keys.length !== 1)
    refuse('A stale read takes one key, as in: get color --stale. If --stale is a key, put it in quotes.');
  return { type: 'operations', operations: parseOperations(help, keys), isStale: true };
}

function parseOperations(
  help: CommandHelp,
  words: readonly Word[],
  name = help.name,
): TransactionOperation[] {
  if (isKeyOperation(name)) return parseKeyOperation(help, name, words);
  switch (name) {
    case 'set':
      return [parseSet(help, words)];
    case 'bulk-set':
      checkCount(help, words, 1, Infinity);
      rejectBulkOptions(help, words);
      if (words.slice(0, -1).some(({ text, quoted }) => !quoted && text.endsWith(';')))
        wrongArguments(help, 'Separate pairs with spaces. Quote a value that ends with a semicolon.');
      return [{ command: 'bulk_set', items: words.map((word) => pairOf(help, word)) }];
    case 'incr': {
      checkCount(help, words, 1, 2);
      const by = words[1]?.text ?? '1';
      if (by.length > INT64_CHARS_MAX) wrongArguments(help, 'The increment must be a 64-bit integer.');
      if (!/^[+-]?\d+$/.test(by)) wrongArguments(help, `"${by}" is not an integer.`);
      return [{ command: 'incr', key: textOf(help, words[0]), by: BigInt(by) }];
    }
    case 'cas': {
      const { plain, options } = splitOptions(help, words, CAS_OPTIONS);
      const count = options.absent ? 2 : 3;
      checkCount(help, plain, count, count);
      const [key, ...values] = plain.map(({ text }) => text);
      return [accepted(help, casOperation(key as string, values, options))];
    }
    case 'expire':
      checkCount(help, words, 2, Infinity);
      return [{ command: 'expire', key: textOf(help, words[0]), ttlMs: durationOf(help, words.slice(1)) }];
    default:
      return wrongArguments(help, `${name} is not a key operation.`);
  }
}

function parseKeyOperation(
  help: CommandHelp,
  name: KeyOperationName,
  words: readonly Word[],
): TransactionOperation[] {
  const further = argumentsOf(name);
  // Several keys or a duration, such as `1h 30m`, take the remaining words.
  const isOpenEnded = further.length === 0 || further.at(-1)?.type === 'duration';
  checkCount(help, words, 1 + further.length, isOpenEnded ? Infinity : 1 + further.length);
  if (name === 'delete') rejectSqlDelete(words);
  if (further.length === 0) refuseWhatIsNoKey(help, words);
  if (further.length === 0) return words.map(({ text: key }) => ({ command: name, key }) as KeyOperation);
  const given = further.map((argument, at) => {
    if (argument.type === 'duration') return ['ttlMs', durationOf(help, words.slice(at + 1))];
    const text = textOf(help, words[at + 1]);
    if (argument.type === 'text') return [argument.name, text];
    const isInteger = /^-?\d+$/.test(text) && Number.isSafeInteger(Number(text));
    return [
      argument.name,
      isInteger ? Number(text) : wrongArguments(help, `"${text}" is not ${SAFE_INTEGER}.`),
    ];
  });
  return [{ command: name, key: textOf(help, words[0]), ...Object.fromEntries(given) }];
}

/** Rejects `DELETE [* or alias] FROM users`, which would delete each word as a key. */
function rejectSqlDelete(words: readonly Word[]): void {
  const at = words.findIndex(({ quoted, text }) => !quoted && /^\*?from$/i.test(text));
  const from = words[at];
  if (from === undefined || at === words.length - 1) return;
  const keys = words.slice(0, at + 2).map((word) => (word === from ? `"${word.text}"` : shownKey(word.text)));
  refuse(
    `There are no tables, so nothing was deleted. Use "delete color" to delete one key. If ${from.text} is a key, put it in quotes: delete ${keys.join(' ')}`,
  );
}

/** Behind a first key: what begins a comment, an option, a condition or another command. `delete` would take all of it for keys. */
function refuseWhatIsNoKey(help: CommandHelp, words: readonly Word[]): void {
  for (const [at, { text, quoted }] of words.entries()) {
    const goesOn = at < words.length - 1 && /[;,]$/.test(text);
    const beginsOther = at > 0 && isSyntax(text);
    const isOption = words.length > 1 && !isRead(help.name) && text.startsWith('--');
    if (!quoted && (isOption || goesOn || beginsOther))
      wrongArguments(help, `${help.name} accepts only keys. If "${text}" is a key, put it in quotes.`);
  }
}

/** Operations, of words that a shell has cut. A string says what is wrong with them. */
export function parseArguments(help: CommandHelp, words: readonly string[]): TransactionOperation[] | string {
  const quoted = { start: 0, end: 0, quoted: true, equals: -1 };
  // The shell has taken the quotes away that would tell a key from a condition.
  const condition =
    !isRead(help.name) && help.arguments[0]?.repeated && words.slice(1).find((word) => CONDITION.test(word));
  if (condition)
    return `${help.name} accepts only keys. Use txn for a condition. If "${condition}" is a key, pass it in a separate command.`;
  const dash =
    !isRead(help.name) &&
    help.arguments[0]?.repeated &&
    words.length > 1 &&
    words.map(longDashRefusal).find(Boolean);
  if (dash) return `${dash} If it is a key, pass it in a separate command.`;
  try {
    return parseOperations(
      help,
      words.map((text) => ({ ...quoted, text })),
    );
  } catch (error) {
    if (error instanceof Refusal) return error.message;
    throw error;
  }
}

const OPTION_OF_REDIS = /^(?:[EP]X(?:AT)?|[NX]X|KEEPTTL|GET)$/i;

function parseSet(help: CommandHelp, words: readonly Word[]): TransactionOperation {
  // The key and the value come first: either may look like an option.
  const { plain, options } = splitOptions(help, words.slice(2), SET_OPTIONS);
  if (plain.length > 0 && isSetOption(words[1])) wrongArguments(help, missingValue(words[1]));
  if (OPTION_OF_REDIS.test(plain[0]?.text ?? ''))
    wrongArguments(help, 'Options start with --, as in --ttl 30s. Quote a value that contains spaces.');
  if (plain.length > 0) wrongArguments(help, 'Quote a value that contains spaces.');
  checkCount(help, words, 2, Infinity);
  return accepted(help, setOperation(textOf(help, words[0]), textOf(help, words[1]), options));
}

/** Returns whether the word is an option of `set` without quotes. */
export function isSetOption(word: Word | undefined): word is Word {
  const name = word?.quoted === false ? word.text.split('=', 1)[0]?.toLowerCase() : undefined;
  return Object.keys(SET_OPTIONS).some((option) => flagOf(option) === name);
}

export function missingValue(option: Word): string {
  return `The value is missing before ${excerpt(option.text)}. Add it, or use "expire" to change only the TTL. If ${excerpt(option.text)} is the value, put it in quotes.`;
}

function accepted<Operation>(help: CommandHelp, operation: Operation | string): Operation {
  return typeof operation === 'string' ? wrongArguments(help, operation) : operation;
}

/** For the command line too, whose values need not be text. Options have the names that the operation has for them. */
export function setOperation(
  key: string,
  value: ClientValue,
  { ttl: ttlMs, ...others }: ValuesOf<typeof SET_OPTIONS>,
): SetCommand | string {
  if (ttlMs !== undefined && others.keepTtl) return '--ttl and --keep-ttl cannot be used together.';
  return { command: 'set', key, value, ttlMs, ...others };
}

/** `values`: the expected one, unless the key must be absent, and the new one. */
export function casOperation(
  key: string,
  values: readonly ClientValue[],
  { absent }: ValuesOf<typeof CAS_OPTIONS>,
): CasCommand | string {
  if (values.length !== (absent ? 1 : 2)) {
    return absent
      ? 'With --absent, specify only the new value.'
      : 'Specify the expected value and the new value.';
  }
  const [expected = null] = absent ? [] : values;
  const value = values.at(-1) ?? null;
  return { command: 'cas', key, expected, value, ...typedCasOptions(expected, value) };
}

/** A duration may have several words, as `1h 5m` has. */
function durationOf(help: CommandHelp, words: readonly Word[]): number {
  const given = words.map(({ text }) => text).join(' ');
  return parseDuration(given) ?? wrongArguments(help, `"${given}" is not ${DURATION}.`);
}

/** Rejects what only the CLI's bulk-set can do, because it would be stored as a key or a value. */
export function rejectBulkOptions(help: CommandHelp, words: readonly Word[]): void {
  const option = words.find(
    ({ text, quoted }, at) => !quoted && (at % 2 === 0 ? CLI_SYNTAX : /^--/).test(text),
  );
  if (option !== undefined)
    refuse(
      `In the console, ${help.name} has no options and reads no files. To load a file, run "quorumlab bulk-set --file FILE" in a terminal. If "${option.text}" is data, put it in quotes.`,
    );
}

function pairOf(help: CommandHelp, word: Word): { key: string; value: string } {
  if (word.equals < 1) wrongArguments(help, invalidPair(word));
  return { key: word.text.slice(0, word.equals), value: word.text.slice(word.equals + 1) };
}

function invalidPair({ text, quoted, equals, isJson }: Word): string {
  if (equals === 0 || isJson) return `Invalid pair "${excerpt(text)}": expected key=value.`;
  const at = text.indexOf('=');
  if (!quoted || at < 1) return `The key "${excerpt(text)}" has no value: expected key=value.`;
  const pair = `${shownKey(text.slice(0, at))}=${shownValue(text.slice(at + 1))}`;
  return `The quotes around "${excerpt(text)}" make it one key without a value. Quote only the value, as in ${excerpt(pair)}.`;
}

export function parseScan(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const { plain, options } = splitOptions(help, words, SCAN_OPTIONS);
  checkCount(help, plain, 0, 1);
  return { type: 'scan', prefix: plain[0]?.text ?? '', limit: SCAN_LIMIT_DEFAULT, ...options };
}

export function parseWatch(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const { plain, options } = splitOptions(help, words, WATCH_OPTIONS);
  checkCount(help, plain, options.key ? 1 : 0, 1);
  const name = plain[0]?.text ?? null;
  const which = options.key ? { prefix: null, key: name } : { prefix: name, key: null };
  return { type: 'watch', ...which, fromRevision: options.from ?? null };
}

/** Parses `[if CONDITION and CONDITION …] then OPERATION; OPERATION … [else OPERATION; …]`. Without `if`, `then` is optional. */
export function parseTransaction(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const sorted = new TransactionClauses();
  for (const word of words) {
    if (sorted.add(word) === 'stray')
      locatedAt(word, () =>
        wrongArguments(help, 'A transaction must start with "if", "then" or an operation.'),
      );
  }
  const clauses = sorted.words;
  if (clauses.has('if') && !clauses.has('then'))
    wrongArguments(help, 'A transaction requires "then", followed by its operations.');
  const conditions = clauses.get('if') ?? [];
  const isDangling = (word: Word, at: number) =>
    isAnd(word) && (at === 0 || isAnd(conditions[at + 1] ?? word));
  if (conditions.some(isDangling)) wrongArguments(help, 'Expected a condition on each side of "and".');
  const compare = splitAt(conditions, isAnd).map((condition) =>
    locatedAt(condition[0], () => conditionOf(help, condition)),
  );
  const success = operationsOf(help, clauses.get('then'));
  const failure = operationsOf(help, clauses.get('else'));
  if (success.length + failure.length === 0)
    wrongArguments(help, 'A transaction requires at least one operation.');
  if (clauses.has('if') && compare.length === 0) wrongArguments(help, 'Expected a condition after "if".');
  if (clauses.has('else') && compare.length === 0) wrongArguments(help, '"else" requires an "if" clause.');
  return { type: 'txn', request: { compare, success, failure } };
}

/** Splits the words at those for which `isBreak` is true. Empty parts are left out. */
function splitAt(words: readonly Word[] = [], isBreak: (word: Word) => boolean): Word[][] {
  const parts: Word[][] = [[]];
  for (const word of words) {
    if (!word.quoted && isBreak(word)) parts.push([]);
    else parts.at(-1)?.push(word);
  }
  return parts.filter((part) => part.length > 0);
}

function operationsOf(help: CommandHelp, words: readonly Word[] = []): TransactionOperation[] {
  // A line end ends an operation too: `delete` would take the next lines for its keys.
  const ended = words.flatMap((word) =>
    word.beginsLine ? [{ ...word, text: ';', quoted: false }, word] : word,
  );
  return splitAt(ended, (word) => word.text === ';').flatMap((operation) =>
    locatedAt(operation[0], () => operationOf(help, operation)),
  );
}

function operationOf(help: CommandHelp, [name, ...rest]: readonly Word[]): TransactionOperation[] {
  const operation = findHelp(OPERATION_COMMANDS, name?.text ?? '');
  if (operation !== null) return parseOperations(operation, rest);
  const known = OPERATION_COMMANDS.map((each) => each.name).join(', ');
  return wrongArguments(
    help,
    `"${name?.text}" is not allowed in a transaction. Allowed operations: ${known}.`,
  );
}

function conditionOf(help: CommandHelp, words: readonly Word[]): TransactionCondition {
  const [keyWord, middle, last, ...rest] = words;
  const key = textOf(help, keyWord);
  const word = middle?.text.toLowerCase();
  if (rest.length === 0 && last === undefined && (word === 'exists' || word === 'missing')) {
    return { key, exists: word === 'exists' };
  }
  if (word === 'revision') {
    const revision = Number(rest[0]?.text);
    const op = relationOf(last?.text);
    if (rest.length === 1 && op !== null && Number.isSafeInteger(revision) && revision >= 0) {
      return { key, op, revision };
    }
  }
  const op = relationOf(middle?.text);
  if (op !== null && last !== undefined && rest.length === 0) {
    if (!last.quoted && last.text === 'nil' && (op === '=' || op === '!='))
      return { key, exists: op === '!=' };
    if (!last.quoted && /^(nil|null)$/i.test(last.text) && (op === '=' || op === '!='))
      wrongArguments(
        help,
        `${last.text} is ambiguous. Write nil for a missing key, or "${last.text}" in quotes for the text.`,
      );
    return { key, op, ...operandOf(last, op) };
  }
  const written = words.map((part) => part.text).join(' ');
  return wrongArguments(help, `Invalid condition "${written}": ${conditionAdvice(words)}.`);
}

function conditionAdvice(words: readonly Word[]): string {
  const syntax = words.map(({ text, quoted }) => (quoted ? '_' : text)).join(' ');
  const [operator] = /[<>]=|<>|[!=]?=|[<>]/.exec(syntax.replace(/=([<>])/, '$1=')) ?? [];
  if (operator === '<>') return 'there is no <>. Use !=';
  if (operator === '>=' || operator === '<=') {
    const [strict, opposite, bound] = operator === '>=' ? ['>', '<', 4] : ['<', '>', 6];
    return `there is no ${operator}. For an integer, write k ${strict} ${bound} instead of k ${operator} 5. Otherwise use ${opposite} and exchange the operations of "then" and "else"`;
  }
  if (operator !== undefined && syntax.endsWith(` ${operator}`))
    return `the value after ${operator} is missing. Write "" for empty text, or nil for a missing key`;
  if (operator !== undefined && !syntax.split(' ').includes(operator)) return `put spaces around ${operator}`;
  return 'expected k = v, k exists, k missing or k revision = 12';
}

function operandOf({ text, quoted }: Word, op: string): { value: ClientValue; orJson?: boolean } {
  if (!quoted && JSON_NUMBER.test(text)) return { value: new JsonText(text) };
  if (op === '=' || op === '!=') return { value: text, ...matchingJson(text) };
  // Only a word in quotes is ordered as text against a stored number, so that `balance > 1,000` fails.
  return { value: text, ...(!quoted && { orJson: true }) };
}

function relationOf(text: string | undefined): '=' | '!=' | '<' | '>' | null {
  if (text === '==') return '=';
  return text === '=' || text === '!=' || text === '<' || text === '>' ? text : null;
}
