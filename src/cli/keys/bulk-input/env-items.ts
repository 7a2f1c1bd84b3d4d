// Reads a .env file. Shell syntax is not interpreted.
import { isGarbledPath } from '../../../shared/console/windows-paths.ts';
import { failAt, HELD_CHARACTERS_MAX, type ItemList, type ItemReader, quoted } from './item-list.ts';

export const ASSIGNMENT = /^\s*(?:export\s+)?([^\s=#"',;]+)\s*=/;
export const BLANK_OR_COMMENT = /^\s*(#|$)/;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\', $: '$' };
/** Bounds the memory that replacing the escape sequences of one value takes. */
const ESCAPES_MAX = 4_000_000;

/** dotenv also accepts a colon and a space instead of the equals sign. */
const COLON_ASSIGNMENT = /^\s*(?:export\s+)?([\w.-]+):\s/;
/** A variable with a value. A line of base64 has nothing but padding after its first equals sign. */
const VARIABLE = /^\s*(?:export\s+)?([A-Za-z_][\w.-]*)(\s*=(?=\s*[^=\s])|:(?=\s+\S))/;
/** The first line of a file inside a value: a section of an INI file, a comment, or `#!`. */
const FILE_START = /^(\[.*\]$|#[!\s])/;

/** A quoted value whose closing quote has not been read yet. */
interface OpenValue {
  key: string;
  /** The first line up to the quote. */
  head: string;
  line: number;
  quote: string;
  /** The lines of the value as they are written. */
  lines: string[];
  characters: number;
}

export class EnvItems implements ItemReader {
  readonly #list: ItemList;
  #open: OpenValue | null = null;
  /** The previous line, if its unquoted value ends with a backslash. */
  #backslashLine: string | null = null;

  constructor(list: ItemList) {
    this.#list = list;
  }

  push(text: string, line: number): void {
    if (this.#open !== null) {
      this.#readQuoted(this.#open, text);
      return;
    }
    const previous = this.#backslashLine;
    this.#backslashLine = null;
    if (BLANK_OR_COMMENT.test(text)) return;
    if (previous !== null && continues(previous, text))
      failAt(
        line - 1,
        'the line ends with a backslash, but a value cannot continue that way. Join the lines, or put the value in single quotes to keep the backslash',
      );
    const [head, key] = ASSIGNMENT.exec(text) ?? COLON_ASSIGNMENT.exec(text) ?? [];
    if (head === undefined || key === undefined)
      failAt(line, `expected NAME=value, but found ${quoted(text)}`);
    const rest = text.slice(head.length);
    const quote = rest.trimStart()[0];
    if (quote === '"' || quote === "'" || quote === '`') {
      this.#open = { key, head, line, quote, lines: [], characters: 0 };
      this.#readQuoted(this.#open, rest.slice(rest.indexOf(quote) + 1));
      return;
    }
    const value = readUnquoted(rest, line, this.#list);
    if (value.endsWith('\\') && text.trimEnd().endsWith(value)) this.#backslashLine = text.trimEnd();
    this.#list.addText(line, key, value);
  }

  finish(): void {
    if (this.#open !== null) failAt(this.#open.line, `the value has no closing quote (${this.#open.quote})`);
  }

  #readQuoted(open: OpenValue, text: string): void {
    const { key, line, quote, lines } = open;
    const end = closingQuoteIn(text, quote);
    lines.push(end < 0 ? text : text.slice(0, end));
    open.characters += text.length;
    if (open.characters > HELD_CHARACTERS_MAX) this.finish();
    if (end < 0) return;
    this.#open = null;
    const after = text.slice(end + 1);
    const lastLine = line + lines.length - 1;
    if (!/^(\s*$|\s+#)/.test(after)) {
      const where = lastLine === line ? '' : ` on line ${lastLine}`;
      failAt(line, `${quoted(after)} follows the closing quote${where}. Remove it, or check the quotes`);
    }
    if (swallowsVariables(open))
      failAt(
        line,
        `the quote of ${quoted(key)} is closed only on line ${lastLine}, so the variables up to there would be part of its value. For separate variables, close the quote, or enclose the value in the other kind of quotes. For one value, write its line breaks as \\n in double quotes`,
      );
    const written = lines.join('\n');
    this.#list.addText(line, key, quote === '"' ? readEscapes(written, line, this.#list) : written);
  }
}

function readUnquoted(text: string, number: number, list: ItemList): string {
  const comment = text.search(/\s#/);
  const value = (comment < 0 ? text : text.slice(0, comment)).trim();
  if (/^[“”„‘’]/.test(value))
    failAt(number, `the value ${quoted(value)} starts with a curly quote. Use straight quotes (" or ')`);
  if (comment >= 0)
    list.notice(number, 'the text from " #" on was read as a comment. Quote the value to store that text');
  return value;
}

/** Returns whether `next` continues a line that ends with a backslash. A directory such as `C:\temp\` ends that way too. */
function continues(line: string, next: string): boolean {
  const isVariable = /^\s*(export\s+)?[\p{L}\d_][\p{L}\d_.:/-]*(\s*=|:\s)/u.test(next);
  return isIndented(next, line) || !isVariable || /([,;&|]|[^\s=:]\s+)\\$/.test(line.slice(-100));
}

function closingQuoteIn(text: string, quote: string): number {
  if (quote !== '"') return text.indexOf(quote);
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '"') return at;
    if (text[at] === '\\') at++;
  }
  return -1;
}

/** Returns whether the later lines of a value are variables in the style of its own, as `B=27"` is below `A="5 inch`. */
function swallowsVariables({ key, head, lines }: OpenValue): boolean {
  const [first = '', last = ''] = [lines[0], lines.at(-1)];
  // A list of settings starts with one, or has its quotes on lines of their own.
  if (lines.length === 1 || first.trim() === '' || last.trim() === '') return false;
  if (VARIABLE.test(first) || FILE_START.test(first)) return false;
  const ownSeparator = head.slice(head.lastIndexOf(key) + key.length).trimEnd();
  const isVariable = (text: string): boolean => {
    const [, name, separator = ''] = VARIABLE.exec(text) ?? [];
    if (name === undefined || isIndented(text, head)) return false;
    return separator === ownSeparator || (separator !== ':' && name === name.toUpperCase());
  };
  const others = lines.slice(1).filter((text) => !BLANK_OR_COMMENT.test(text));
  return others.some(isVariable) && others.every((text) => isVariable(text) || ASSIGNMENT.test(text));
}

function isIndented(line: string, above: string): boolean {
  return line.search(/\S/) > above.search(/\S/);
}

function readEscapes(written: string, line: number, list: ItemList): string {
  if (isGarbledPath(written, 'nrt$'))
    failAt(
      line,
      `${quoted(written)} looks like a Windows path, but in double quotes its backslashes start escapes. For the path, use single quotes, or double each backslash. For a tab or a line break, put that character itself between the quotes`,
    );
  let [value, from, escapes, hasControls] = ['', 0, 0, false];
  for (const { 1: escaped = '', index } of written.matchAll(/\\([nrt"\\$])/g)) {
    if (++escapes > ESCAPES_MAX) failAt(line, 'the value exceeds the limit of 4,000,000 escapes');
    hasControls ||= 'nrt'.includes(escaped);
    value += written.slice(from, index) + ESCAPES[escaped];
    from = index + 2;
  }
  if (hasControls)
    list.notice(line, '\\n, \\r or \\t was read as an escape. Use single quotes to keep backslashes');
  return value + written.slice(from);
}
