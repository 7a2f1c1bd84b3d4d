// Finds the control characters of a text, and the escapes that stand for them, so that they can be drawn as symbols.
import { commandWords, decodedJson } from '../../../shared/console/guards/typed-line.ts';
import { type Span, spansOf } from '../../../shared/console/line.ts';

export interface ControlMark extends Span {
  /** The name of the character, such as `TAB`. */
  symbol: string;
}

/**
 * How a text writes control characters. `typed` is a console line. `quoted` has keys and values as the console prints
 * them, or JSON. `raw` has the characters themselves, so that a backslash is only a backslash.
 */
export type Notation = 'typed' | 'quoted' | 'raw';

const SYMBOLS: Readonly<Record<number, string>> = {
  0: 'NUL',
  8: 'BS',
  9: 'TAB',
  10: 'LF',
  12: 'FF',
  13: 'CR',
  27: 'ESC',
  127: 'DEL',
};
const LETTER_CODES: Readonly<Record<string, number>> = { b: 8, t: 9, n: 10, f: 12, r: 13 };

/** Each pattern matches every escape, so that the second backslash of `\\` starts none. */
const JSON_ESCAPE = /\\(?:([bfnrt])|u([\da-fA-F]{4})|.)/g;
const CONSOLE_ESCAPE = /\\(?:([nrt])|u([\da-fA-F]{4})|x([0-7][\da-fA-F])|.)/g;
/** A string in double quotes, which may be truncated. A reply can also repeat a typed word in single quotes. */
const QUOTATION = /"(?:[^"\\]|\\.)*"?|(?<=^|[\s=])'[^']*'/g;
const CONTROL = /\p{Cc}/gu;

/** Returns the marks in the order of the text. */
export function controlMarks(text: string, notation: Notation): ControlMark[] {
  if (notation === 'raw')
    return Array.from(text.matchAll(CONTROL)).flatMap(({ index }) =>
      markOf(text.charCodeAt(index), index, 1),
    );
  if (!text.includes('\\')) return [];
  if (notation === 'quoted')
    return Array.from(text.matchAll(QUOTATION)).flatMap(({ 0: found, index: start }) =>
      found.startsWith('"') ? escapesIn(text, { start, end: start + found.length }, JSON_ESCAPE) : [],
    );
  const words = commandWords(text);
  const json = decodedJson(words);
  if (json !== undefined) return escapesIn(text, json, JSON_ESCAPE);
  return words
    .flatMap(spansOf)
    .flatMap((span) => (text[span.start] === '"' ? escapesIn(text, span, CONSOLE_ESCAPE) : []));
}

function escapesIn(text: string, { start, end }: Span, pattern: RegExp): ControlMark[] {
  return Array.from(text.slice(start, end).matchAll(pattern)).flatMap((match) => {
    const [found, letter = '', unit, byte] = match;
    const code = LETTER_CODES[letter] ?? Number.parseInt(unit ?? byte ?? '', 16);
    return markOf(code, start + match.index, found.length);
  });
}

/** Returns no mark unless `code` is that of a control character. */
function markOf(code: number, start: number, length: number): ControlMark[] {
  if (!(code < 0x20 || (code >= 0x7f && code < 0xa0))) return [];
  const symbol = SYMBOLS[code] ?? `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
  return [{ start, end: start + length, symbol }];
}
