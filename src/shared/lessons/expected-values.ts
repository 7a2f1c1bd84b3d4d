// Reads the keys and values of expectations, which are quoted as in console commands.
import { escapeInvisible } from '../../../engine/protocol/bytes/printable.ts';
import { splitWords } from '../console/line.ts';
import { shownValue } from '../console/quoting.ts';

const KEY = String.raw`"(?:[^"\\]|\\.)*"|'[^']*'|\S+`;

/** Captures the node, then the key and the value, or the key that must be absent. */
export const STORES_PATTERN = new RegExp(`^(n\\d+) stores (?:(${KEY}) = (.+)|[Nn][Oo] (${KEY}))$`);

/** Returns the content of a text that is one quoted word. Any other text is returned unchanged. */
export function unquote(text: string): string {
  const [word] = splitWords(text, 1);
  const isOneWord = word?.quoted && word.end === text.length && text.length > 1 && text.at(-1) === text[0];
  return isOneWord ? word.text : text;
}

/** Returns whether the text of a reply is the expected value, which may be written with or without quotes. */
export function isExpectedReply(text: string, value: string): boolean {
  return [value, unquote(value)].some((each) =>
    [each, escapeInvisible(each), shownValue(each)].includes(text),
  );
}

/** Trims the text and replaces white space outside quotes with single spaces. */
export function normalizeSpaces(text: string): string {
  return splitWords(text)
    .map(({ start, end, error }, position, words) => {
      const space = start === words[position - 1]?.end ? '' : ' ';
      const written = text.slice(start, end);
      return space + (error === undefined ? written : written.replace(/\s+/g, ' '));
    })
    .join('')
    .trim();
}
