// Splits a line into words as 0.10 did for lessons and links. Stored documents depend on every detail, so do not change it.
import { Brackets, isOpeningBracket } from '../console/brackets.ts';
import { readDoubleQuoted } from '../console/escapes.ts';
import type { Word } from '../console/line.ts';

/** `escapes`: double quotes have \xHH and \uHHHH. `json`: a JSON object or array is one word. */
interface Reading {
  escapes?: boolean;
  json?: boolean;
}

export interface OldWord extends Word {
  /** The closing quote is missing. */
  open?: true;
}

export const BULK_SET = /^(bulk[-_]set|mset)$/i;
export const TRANSACTION = /^(txn|transaction)$/i;

/** Text directly after a closing quote is another word. */
export function splitOldWords(line: string, reading: Reading = {}): OldWord[] {
  const words: OldWord[] = [];
  const brackets = new Brackets(line);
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
    const extended = seeksJson ? extendOverJson(line, plain, isBulkArgument, brackets) : plain;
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
function commandAfter({ text, quoted }: Word, command: string | null, isTransaction: boolean): string | null {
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
  const literal = (found: string): string => (!escapes && /[xu]/.test(found) ? `\\${found}` : found);
  word.text +=
    quote === "'"
      ? written.replace(/\\([\\'])/g, '$1')
      : readDoubleQuoted(`"${written.replace(/\\./gs, literal)}`, 0).text;
  word.quoted = true;
  word.end = Math.min(end + 1, line.length);
  if (end >= line.length) word.open = true;
}

/** Extends a word over the JSON that starts it or its value. Returns null for malformed JSON, after which none is recognized. */
function extendOverJson(line: string, word: OldWord, isPair: boolean, brackets: Brackets): OldWord | null {
  const equals = isPair && !isOpeningBracket(line[word.start]) ? word.equals : -1;
  const start = word.start + equals + 1;
  if (word.quoted || !isOpeningBracket(line[start])) return word;
  const end = brackets.endOf(start) ?? line.length;
  if (end < word.end && line[end] !== ';') return word;
  if (brackets.isJson(line.slice(start, end)))
    return { ...word, text: line.slice(word.start, end), end, quoted: true, equals, isJson: true };
  return end > word.end ? null : word;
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
