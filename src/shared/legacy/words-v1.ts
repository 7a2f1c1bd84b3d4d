// Splits a line into words as 0.10 did for lessons and links. Stored documents depend on every detail, so do not change it.
import { byteStringFromText, textFromByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import { refusalToParse } from '../../../engine/protocol/bytes/json-source.ts';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';

/** `escapes`: double quotes have \xHH and \uHHHH. `json`: a JSON object or array is one word. */
interface Reading {
  escapes?: boolean;
  json?: boolean;
}

export interface OldWord {
  /** A byte that is not part of valid UTF-8 is an unpaired surrogate from U+DC80 to U+DCFF. */
  text: string;
  start: number;
  end: number;
  quoted: boolean;
  /** The position in `text` of the first `=` outside quotes, or -1. */
  equals: number;
  beginsLine?: true;
  isJson?: true;
  /** The closing quote is missing. */
  open?: true;
}

export const BULK_SET = /^(bulk[-_]set|mset)$/i;
export const TRANSACTION = /^(txn|transaction)$/i;
const ESCAPE = /\\(.)/gs;
const EXACT_ESCAPE =
  /\\(x[\da-fA-F]{2}|u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|u(?![dD][89a-fA-F])[\da-fA-F]{4}|.)/gs;
const SIMPLE_ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\' };
const BYTE_BASE = 0xdc00;

/** Text directly after a closing quote is another word. */
export function splitOldWords(line: string, reading: Reading = {}): OldWord[] {
  const words: OldWord[] = [];
  const unclosed = new Set<number>();
  let seeksJson = reading.json === true;
  let command: string | null = null;
  let isTransaction = false;
  for (let position = skip(line, /\s*/y, 0), beginsLine = false; position < line.length; ) {
    if (beginsLine && isTransaction) command = null;
    if (beginsLine && isTransaction && line[position] === '#') {
      position = skip(line, /[^\n\r]*\s*/y, position);
      continue;
    }
    const isOption = command === 'scan' && line.startsWith('--', position);
    const isBulkArgument = BULK_SET.test(command ?? '');
    const plain = readWord(line, position, isOption || isBulkArgument, reading);
    const extended = seeksJson ? extendOverJson(line, plain, isBulkArgument, unclosed) : plain;
    seeksJson &&= extended !== null;
    const word = extended ?? plain;
    if (isOption) word.quoted = false;
    if (beginsLine) word.beginsLine = true;
    words.push(word);
    if (!isTransaction && command === null && TRANSACTION.test(word.text)) isTransaction = true;
    else command = commandAfter(word, command, isTransaction);
    position = skip(line, /\s*/y, word.end);
    beginsLine = /[\n\r]/.test(line.slice(word.end, position));
  }
  return words;
}

/** Returns the name of the command to which the next word belongs, or null if that word is a command. */
function commandAfter(
  { text, quoted }: OldWord,
  command: string | null,
  isTransaction: boolean,
): string | null {
  if (!isTransaction) return command === 'at' ? null : (command ?? text.toLowerCase());
  if (!quoted && (/^(then|else)$/i.test(text) || text.endsWith(';'))) return null;
  const semicolon = quoted ? -1 : text.lastIndexOf(';');
  return semicolon < 0 && command !== null ? command : text.slice(semicolon + 1).toLowerCase();
}

function readWord(line: string, start: number, isPair: boolean, { escapes = false }: Reading): OldWord {
  const word: OldWord = { text: '', start, end: start, quoted: false, equals: -1 };
  while (/\S/.test(line.charAt(word.end))) {
    const character = line[word.end];
    const mayOpen =
      word.end === start || (isPair && word.equals >= 0 && word.equals === word.text.length - 1);
    if (mayOpen && (character === '"' || character === "'")) {
      readQuoted(line, word, escapes);
      if (!isPair || line[word.end] !== '=' || word.equals >= 0) break;
    } else if (character === '=' && word.equals < 0) {
      word.equals = word.text.length;
      word.text += character;
      word.end += 1;
    } else {
      const end = skip(line, word.equals < 0 ? /[^\s=]+/y : /\S+/y, word.end);
      word.text += line.slice(word.end, end);
      word.end = end;
    }
  }
  return word;
}

/** Appends the quotation at the end of the word. A backslash that starts no escape is literal. */
function readQuoted(line: string, word: OldWord, escapes: boolean): void {
  const quote = line[word.end];
  let end = word.end + 1;
  while (end < line.length && line[end] !== quote) end += line[end] === '\\' ? 2 : 1;
  const written = line.slice(word.end + 1, end);
  word.text += quote === "'" ? written.replace(/\\([\\'])/g, '$1') : readEscapes(written, escapes);
  word.quoted = true;
  word.end = Math.min(end + 1, line.length);
  if (end >= line.length) word.open = true;
}

function readEscapes(written: string, isExact: boolean): string {
  const text = written.replace(isExact ? EXACT_ESCAPE : ESCAPE, (found, name: string) => {
    if (name.length === 1) return SIMPLE_ESCAPES[name] ?? found;
    if (name.startsWith('u')) return JSON.parse(`"${found}"`);
    const byte = Number.parseInt(name.slice(1), 16);
    return String.fromCharCode(byte < 0x80 ? byte : BYTE_BASE + byte);
  });
  if (text.isWellFormed()) return text;
  const bytes = text.replace(/([\udc80-\udcff])|[^\udc80-\udcff]+/gu, (run, byte?: string) =>
    byte === undefined ? byteStringFromText(run) : String.fromCharCode(byte.charCodeAt(0) - BYTE_BASE),
  );
  return textFromByteString(bytes) ?? text;
}

/** Extends a word over the JSON that starts it or its value. Returns null for malformed JSON, after which none is recognized. */
function extendOverJson(line: string, word: OldWord, isPair: boolean, unclosed: Set<number>): OldWord | null {
  const equals = isPair && !isOpeningBracket(line[word.start]) ? word.equals : -1;
  const start = word.start + equals + 1;
  if (word.quoted || !isOpeningBracket(line[start])) return word;
  const end = endOfBrackets(line, start, unclosed) ?? line.length;
  if (end < word.end && line[end] !== ';') return word;
  if (isJson(line.slice(start, end)))
    return { ...word, text: line.slice(word.start, end), end, quoted: true, equals, isJson: true };
  return end > word.end ? null : word;
}

function isOpeningBracket(character: string | undefined): boolean {
  return character === '{' || character === '[';
}

/** Returns the position after the bracket that closes the one at `start`, or null. `unclosed` prevents repeated searches. */
function endOfBrackets(line: string, start: number, unclosed: Set<number>): number | null {
  if (unclosed.has(start)) return null;
  const open: number[] = [];
  let isInString = false;
  for (let at = start; at < line.length; at++) {
    const character = line[at];
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (isOpeningBracket(character)) open.push(at);
    else if (character === '}' || character === ']') {
      open.pop();
      if (open.length === 0) return at + 1;
    }
  }
  for (const position of open) unclosed.add(position);
  return null;
}

export function isJson(text: string): boolean {
  return refusalToParse(text) === null && parseJson(text) !== undefined;
}

/** Returns whether a curly quote opens a quotation in the word as it was written, which made the line invalid. */
export function hasCurlyQuote(written: string): boolean {
  // Single quotes also had the escapes \' and \\.
  const outside = written
    .replace(/\\[\\']/g, '_')
    .replace(/"(\\.|[^"\\])*("|\\?$)|(?<=^|=)'[^']*('|$)/gs, '_');
  return /[“„‟]|(^|=)[”‘‚‛]/.test(outside) || (/(^|=)’/.test(outside) && written.endsWith('’'));
}

function skip(line: string, pattern: RegExp, position: number): number {
  pattern.lastIndex = position;
  return pattern.test(line) ? pattern.lastIndex : position;
}

/** Makes each semicolon outside quotes a word of its own, as a transaction needs. */
export function splitSemicolons(word: OldWord): OldWord[] {
  if (word.quoted || !word.text.includes(';')) return [word];
  return Array.from(word.text.matchAll(/;|[^;]+/g), ({ 0: text, index }) => ({
    text,
    start: word.start + index,
    end: word.start + index + text.length,
    quoted: false,
    equals: text.indexOf('='),
    ...(index === 0 && word.beginsLine && { beginsLine: true }),
  }));
}
