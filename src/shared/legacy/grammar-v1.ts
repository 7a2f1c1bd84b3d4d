// The rules of 0.10 for the arguments of key commands, as far as the conversion of old lines needs them. Stored documents
// depend on every detail, so do not change them.
import { JSON_NUMBER } from '../../../engine/protocol/bytes/json-text.ts';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import { BULK_SET, isJson, type OldWord, TRANSACTION } from './words-v1.ts';

type Words = readonly OldWord[];
/** The pattern of each option's value, or null for a flag. */
type Options = Readonly<Record<string, RegExp | null>>;

const KEY_LIST = /^(get|del|delete|ttl|persist|strlen)$/;
const REDIS_KEY_LIST = /^(mget|unlink|exists|touch)$/;
const OPERATION =
  /^(get|del|delete|ttl|persist|strlen|append|getrange|set|bulk[-_]set|mset|incr|cas|expire)$/i;
/** After the first key of a list, such a word began a comment, an option or a condition. */
const NOT_A_KEY = /^(#|\/\/|--|;|[<>!&|]|(and|or|then|else|(only-)?if(-.*)?|unless|when|where)$)|=/i;
const DURATION = /^\d+(\.\d+)?(ms|msecs?|milliseconds?|s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)$/;
const ANY = /^/;
const DIGITS = /^\d+$/;
const RELATION = /^(==?|!=|<|>)$/;

const SET_OPTIONS: Options = {
  '--ttl': DURATION,
  '--keep-ttl': null,
  '--only-if': /^(absent|present)$/,
  '--return-previous': null,
};
const CAS_OPTIONS: Options = { '--absent': null };
const SCAN_OPTIONS: Options = { '--match': ANY, '--start': ANY, '--end': ANY, '--limit': DIGITS };
const WATCH_OPTIONS: Options = { '--key': null, '--from': DIGITS };

/** Returns whether the words were a command in the console's own form. Of the other commands, only `logs` had brackets. */
export function isOwnForm([first, ...args]: Words): boolean {
  const name = first?.text.toLowerCase() ?? '';
  if (TRANSACTION.test(name)) {
    const { conditions, operations } = transactionOf(args);
    return conditions.every(isCondition) && operations.length > 0 && operations.every(isOperation);
  }
  if (name === 'scan' || name === 'watch') {
    const plain = withoutOptions(args, name === 'scan' ? SCAN_OPTIONS : WATCH_OPTIONS);
    return plain !== null && plain.length <= 1;
  }
  return name === 'logs' || (first !== undefined && isOperation([first, ...args]));
}

/** Returns whether the command sent one request for each of several keys. */
export function hasSeveralRequests([first, ...args]: Words): boolean {
  const name = first?.text.toLowerCase() ?? '';
  return args.length > 1 && (KEY_LIST.test(name) || REDIS_KEY_LIST.test(name));
}

/** Returns whether the command orders values, or compares a value with text that spells JSON. */
export function comparesTypes([first, ...args]: Words): boolean {
  const name = first?.text.toLowerCase() ?? '';
  if (name === 'cas') {
    const [, expected, value] = withoutOptions(args, CAS_OPTIONS) ?? [];
    return expected !== undefined && value !== undefined && spellsJson(expected.text);
  }
  if (!TRANSACTION.test(name)) return false;
  const { conditions, operations } = transactionOf(args);
  return conditions.some(conditionComparesTypes) || operations.some(comparesTypes);
}

function conditionComparesTypes([, relation, operand, extra]: Words): boolean {
  if (relation === undefined || operand === undefined || extra !== undefined) return false;
  if (relation.text === '<' || relation.text === '>') return true;
  return spellsJson(operand.text) && (operand.quoted || !JSON_NUMBER.test(operand.text));
}

function spellsJson(text: string): boolean {
  return text.isWellFormed() && isJson(text) && typeof parseJson(text) !== 'string';
}

function isOperation([first, ...args]: Words): boolean {
  const name = first?.text.toLowerCase() ?? '';
  const texts = args.map(({ text }) => text);
  if (KEY_LIST.test(name)) return args.length > 0 && args.every((word, at) => isKey(word, at, args.length));
  if (BULK_SET.test(name)) return args.length > 0 && args.every((word, at) => isPair(word, at, args.length));
  switch (name) {
    case 'set':
      return args.length >= 2 && withoutOptions(args.slice(2), SET_OPTIONS)?.length === 0;
    case 'cas': {
      const plain = withoutOptions(args, CAS_OPTIONS);
      return plain?.length === (plain?.length === args.length ? 3 : 2);
    }
    case 'append':
      return args.length === 2;
    case 'getrange':
      return args.length === 3 && texts.slice(1).every((text) => /^-?\d+$/.test(text));
    case 'incr':
      return args.length === 1 || (args.length === 2 && /^[+-]?\d+$/.test(texts[1] ?? ''));
    case 'expire':
      return args.length === 2 && DURATION.test(texts[1] ?? '');
    default:
      return false;
  }
}

function isKey({ text, quoted }: OldWord, at: number, count: number): boolean {
  if (quoted) return true;
  return (
    !(at < count - 1 && /[;,]$/.test(text)) && !(at > 0 && (NOT_A_KEY.test(text) || OPERATION.test(text)))
  );
}

function isPair({ text, quoted, equals }: OldWord, at: number, count: number): boolean {
  return equals > 0 && (quoted || !(text.startsWith('--') || (at < count - 1 && text.endsWith(';'))));
}

/** Returns the words that are not options, or null if an option is invalid. */
function withoutOptions(words: Words, options: Options): OldWord[] | null {
  const plain: OldWord[] = [];
  const remaining = words.values();
  for (const word of remaining) {
    if (word.quoted || !word.text.startsWith('--')) {
      plain.push(word);
      continue;
    }
    const [, name = '', attached] = /^([^=]*)(?:=(.*))?$/s.exec(word.text) ?? [];
    const pattern = options[name.toLowerCase()];
    if (pattern === undefined) return null;
    const value = attached ?? (pattern === null ? '' : (remaining.next().value?.text ?? ''));
    if (!(pattern ?? /^$/).test(value.replace(/^(["'])(.*)\1$/, '$2'))) return null;
  }
  return plain;
}

/** Splits a transaction into its conditions and the operations of both branches. */
function transactionOf(words: Words): { conditions: Words[]; operations: Words[] } {
  const keywordOf = (word: OldWord | undefined): string =>
    word?.quoted ? '' : (word?.text.toLowerCase() ?? '');
  const keywords = words.map(keywordOf);
  const thenAt = keywords[0] === 'if' || keywords[0] === 'then' ? keywords.indexOf('then') : -1;
  const elseAt = keywords.indexOf('else', thenAt + 1);
  const conditions: OldWord[][] = [[]];
  const operations: OldWord[][] = [[]];
  for (const [at, word] of words.entries()) {
    const isCondition = at < thenAt;
    const parts = isCondition ? conditions : operations;
    const isSeparator = isCondition
      ? at === 0 || keywords[at] === 'and'
      : at === thenAt || at === elseAt || keywords[at] === ';';
    if (isSeparator || (word.beginsLine && !isCondition)) parts.push([]);
    if (!isSeparator) parts.at(-1)?.push(word);
  }
  const isUsed = (part: Words): boolean => part.length > 0;
  return { conditions: conditions.filter(isUsed), operations: operations.filter(isUsed) };
}

function isCondition(words: Words): boolean {
  const [, second = '', third = '', fourth = ''] = words.map(({ text }) => text.toLowerCase());
  if (words.length === 2) return second === 'exists' || second === 'missing';
  if (words.length === 3) return RELATION.test(second);
  const revision = Number(fourth);
  return (
    words.length === 4 && second === 'revision' && RELATION.test(third) && Number.isSafeInteger(revision)
  );
}
