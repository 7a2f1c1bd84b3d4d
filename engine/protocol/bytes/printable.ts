// Finds and escapes the characters of a file, a key or a peer's text that could control a terminal or mislead a reader.

/** Control characters, and the characters that reorder bidirectional text. */
const UNPRINTABLE = /[\p{Cc}\p{Bidi_Control}]/gu;
const UNPRINTABLE_IN_LINES = /(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu;

const BLANK_LETTERS = String.raw`\u115f\u1160\u3164\uffa0`;
const VISIBLE_BEYOND_ASCII = String.raw`[^\0-\x7f\p{C}\p{Z}${BLANK_LETTERS}]`;
const TAG = String.raw`[\u{e0020}-\u{e007f}]`;
/** A joiner inside an emoji or a word, and the tags of a flag, are part of what the reader sees. */
const JOINING = String.raw`(?<=${VISIBLE_BEYOND_ASCII})\p{Join_Control}${VISIBLE_BEYOND_ASCII}|(?<=\u{1f3f4}${TAG}{0,7})${TAG}`;
const BLANK = String.raw`(?! )[\p{Zs}${BLANK_LETTERS}]`;
const INVISIBLE = String.raw`(?=[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}])(?![\t\n]|\r\n|${JOINING}).`;

/** Built at their first use, because their character classes would delay the start of every process. */
let invisible: RegExp | undefined;
let blank: RegExp | undefined;
const invisiblePattern = (): RegExp => (invisible ??= new RegExp(INVISIBLE, 'gsu'));
const blankPattern = (): RegExp => (blank ??= new RegExp(BLANK, 'gu'));

/** Returns the position and the code point, such as `U+200B`, of the first character that a reader cannot see. */
export function findInvisible(text: string): { position: number; name: string } | null {
  const position = text.search(invisiblePattern());
  if (position < 0) return null;
  return { position, name: `U+${text.codePointAt(position)?.toString(16).toUpperCase().padStart(4, '0')}` };
}

/** Replaces the characters of `findInvisible`, and those that look like a space, with escapes such as `\u200b`. */
export function escapeInvisible(text: string): string {
  const escapeAll = (found: string): string => found.split('').map(unicodeEscape).join('');
  return text.replaceAll(invisiblePattern(), escapeAll).replaceAll(blankPattern(), escapeAll);
}

function unicodeEscape(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function escaped(character: string): string {
  return character < ' ' ? JSON.stringify(character).slice(1, -1) : unicodeEscape(character);
}

export function isPrintable(text: string): boolean {
  return text.search(UNPRINTABLE) < 0;
}

/**
 * Replaces every control character, including line endings, with an escape sequence such as `\n` or `\u001b`. The
 * sequences are those of JSON, so compact JSON keeps its value.
 */
export function printable(text: string): string {
  return text.replaceAll(UNPRINTABLE, escaped);
}

/** As `printable`, but keeps line feeds and tabs. */
export function printableLines(text: string): string {
  return text.replaceAll(UNPRINTABLE_IN_LINES, escaped);
}

/** Cuts the text after `lengthMax` UTF-16 units, and marks the cut with an ellipsis. It never splits a surrogate pair. */
export function shortened(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax).replace(/[\ud800-\udbff]$/, '')}…` : text;
}

/** Returns the first line of the text, shortened. An ellipsis marks any omission. */
export function firstLine(text: string, lengthMax: number): string {
  return shortened(text, lengthMax).replace(/[\n\r].*/s, '…');
}
