// Finds a second reading of the words of a batch, which the console and the CLI accept as pairs (a=1 b=2) or as keys and
// values in turn (a 1 b 2).
import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import { bytesOfBase64 } from '../../../../engine/protocol/operations/json-value.ts';
import { Brackets, isOpeningBracket, startsLikeJson } from '../brackets.ts';
import { excerpt } from '../line.ts';

export interface BatchWord {
  text: string;
  /** The position of the `=` after the key if the word is read as a pair, or -1. */
  equals: number;
  /** Whether the word has quotes. Always false in the CLI, because the shell has removed them. */
  quoted: boolean;
  /** The word as it was typed, or its key and its value. The default is derived from `text`. */
  typedParts?: readonly string[];
}

export type Item = readonly [key: string, value: string];

/** Returns arguments that have only this reading. */
type WriteItems = (items: readonly Item[]) => string;

const SHOWN_ITEMS_MAX = 2;
/** A comma or semicolon that is followed by a pair. */
const SEPARATOR = /[,;] ?(?=[\p{L}\d_{/][\p{L}\d_{}.:/-]{0,255}=(?!=))/u;
/** A value that has a list of its own: JSON, pairs, or the parameters of a media type or URL. */
const LIST_VALUE =
  /^(["[{]|[^,;]*=[^,;]|(data:|(application|audio|image|multipart|text|video)\/|[\w:]+:\/\/)[^,;]*;)/;
/** Random bytes in shorter base64 cannot be distinguished from a name. */
const RANDOM_BASE64_CHARS_MIN = 12;
const LIST_ITEMS_MAX = 1000;

/** Returns the position of the first `=` after the brackets with which the text may start, or -1. */
export function equalsIn(text: string): number {
  if (!isOpeningBracket(text[0])) return text.indexOf('=');
  const end = new Brackets(text).endOf(0);
  return end === null && startsLikeJson(text, 0) ? -1 : text.indexOf('=', end ?? 0);
}

/** Returns an error that shows how to write each reading, or null if the chosen form is the only plausible one. */
export function ambiguityOfBatch(
  words: readonly BatchWord[],
  arePairs: boolean,
  write: WriteItems,
): string | null {
  const show = (items: readonly Item[]): string => {
    const shown = items.slice(0, SHOWN_ITEMS_MAX).map(([key, value]): Item => [excerpt(key), excerpt(value)]);
    return `bulk-set ${write(shown)}${items.length > shown.length ? ' …' : ''}`;
  };
  const keys = words.filter((_, at) => at % 2 === 0);
  const inTurn = keys.map(({ text }, at): Item => [text, words[2 * at + 1]?.text ?? '']);
  const fitsBoth = words.length > 0 && words.length % 2 === 0 && words.every(({ equals }) => equals > 0);
  if (fitsBoth && (!arePairs || keys.every(isWholeKey)))
    return `The arguments can be key=value pairs, or keys and values in turn. For pairs, write: ${show(words.map(pairOf))}\nFor keys that contain "=", write: ${show(inTurn)}`;
  if (!arePairs && words.length > 1) {
    const json = keys.find(({ text }) => startsLikeJson(text, 0) && parseJson(text) !== undefined);
    if (json !== undefined)
      return `${excerpt(json.text)} would be a key. For a JSON batch, put all items into one object or array. For that key, write: ${show(inTurn)}`;
  }
  const items = arePairs ? words.map(pairOf) : inTurn;
  for (const word of words) {
    const cause = separatorAfterJson(word.typedParts ?? (arePairs ? pairOf(word) : [word.text]));
    if (cause !== null) return `${cause} To store that text, write: ${show(items)}`;
  }
  const values = arePairs ? words : words.filter((_, at) => at % 2 === 1);
  if (values.length > 1 && values.slice(0, -1).every(({ text, quoted }) => !quoted && text.endsWith(','))) {
    const trimmed = items.map(([key, value]): Item => [key, value.replace(/,$/, '')]);
    return `The commas would be part of the values. To separate the items, write: ${show(trimmed)}\nTo store the commas, write: ${show(items)}`;
  }
  for (const word of arePairs ? words : []) {
    const listed = listedPairs(word);
    if (listed !== null)
      return `${excerpt(word.text)} can be several pairs or one. For several, write: ${show(listed)}\nFor one, write: ${show([pairOf(word)])}`;
  }
  return null;
}

/** Returns an error if a part starts with a JSON object or array that a comma or semicolon follows, and null otherwise. */
export function separatorAfterJson(parts: readonly string[]): string | null {
  for (const part of parts.filter((each) => isOpeningBracket(each[0]))) {
    const brackets = new Brackets(part);
    const end = brackets.endOf(0);
    if (end === null || !/[,;]/.test(part.charAt(end)) || !brackets.isJson(part.slice(0, end))) continue;
    const separator = part[end] === ',' ? 'comma' : 'semicolon';
    return `The ${separator} after ${excerpt(part.slice(0, end))} does not start another item. Separate the arguments with spaces only.`;
  }
  return null;
}

function pairOf({ text, equals }: Pick<BatchWord, 'text' | 'equals'>): Item {
  return [text.slice(0, equals), text.slice(equals + 1)];
}

/** Returns whether the word's `=` is the padding of base64, or belongs to the query of a URL. */
export function isWholeKey(word: BatchWord): boolean {
  if (word.quoted) return false;
  const [key, value] = pairOf(word);
  const lastPart = word.text.slice(key.lastIndexOf(':') + 1);
  return value === '=' || (value === '' && isEncoded(lastPart)) || /\?\w/.test(key);
}

/** Returns whether the text is the base64 of ASCII text or of an ID, unlike `foo=` and `API_KEY=`. */
function isEncoded(text: string): boolean {
  const bytes = bytesOfBase64(text.replaceAll('-', '+').replaceAll('_', '/'));
  if (bytes === null || !/[A-Z]/.test(text)) return false;
  return /^[ -~]+$/.test(bytes) || (text.length >= RANDOM_BASE64_CHARS_MIN && /[a-z]/.test(text));
}

/** Returns the pairs of a word such as `a=1,b=2`, or null. In `dn=cn=Ann,dc=org`, the list is the value. */
function listedPairs(word: BatchWord): Item[] | null {
  const { text, quoted } = word;
  if (quoted || isOpeningBracket(text[0]) || LIST_VALUE.test(pairOf(word)[1])) return null;
  const parts = text.split(SEPARATOR, LIST_ITEMS_MAX);
  // The padding of base64 does not start a value.
  if (parts.length === 2 && isEncoded(parts[1] ?? '')) return null;
  return parts.length > 1 ? parts.map((part) => pairOf({ text: part, equals: part.indexOf('=') })) : null;
}
