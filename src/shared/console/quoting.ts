// Writes keys and values so that the console reads the same bytes when they are typed again.

import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { escapeInvisible } from '../../../engine/protocol/bytes/printable.ts';
import type { ReplyValue } from '../../../engine/protocol/json-lines/client-value.ts';
import { findHelp } from './command-help.ts';
import { curlyQuoteIn, longDashRefusal } from './copy-damage.ts';
import { OPERATION_COMMANDS } from './key-commands.ts';
import { isGarbledPath } from './windows-paths.ts';

/** The escapes of JSON that can also be a separator of a Windows path and the letter after it. */
const UNICODE_ESCAPES: Readonly<Record<string, string>> = {
  '\\b': '\\u0008',
  '\\f': '\\u000c',
  '\\n': '\\u000a',
  '\\r': '\\u000d',
  '\\t': '\\u0009',
};

export function shownValue(value: ReplyValue): string {
  if (value instanceof Uint8Array) return bytesText(value);
  if (value instanceof JsonText) return escapeInvisible(value.text);
  const json = escapeInvisible(JSON.stringify(value));
  // The console has no \b and \f, and rejects the other escapes in text that looks like a path.
  const isAmbiguous =
    typeof value === 'string' && (/[\b\f]/.test(value) || isGarbledPath(json.slice(1, -1), 'nrt'));
  return isAmbiguous ? json.replace(/\\./g, (found) => UNICODE_ESCAPES[found] ?? found) : json;
}

const HEX_DIGITS = '0123456789abcdef';
const BACKSLASH = 0x5c;
const LETTER_X = 0x78;

/** As redis-cli shows bytes: `"\\xff\\x00"`. */
function bytesText(bytes: Uint8Array): string {
  // Without a string for each byte: there may be millions.
  const text = new Uint8Array(4 * bytes.length);
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    text[4 * at] = BACKSLASH;
    text[4 * at + 1] = LETTER_X;
    text[4 * at + 2] = HEX_DIGITS.charCodeAt(byte >> 4);
    text[4 * at + 3] = HEX_DIGITS.charCodeAt(byte & 15);
  }
  return `"${new TextDecoder().decode(text)}"`;
}

export const CONDITION = /^((only-)?if(-.*)?|unless|when|where|[!=<>]?=)$/i;
const NO_FURTHER_KEY = /^(#|\/\/|--|;|[<>!&|]|(and|or|then|else)$)|=/i;

/** Matches an option or a redirection of the CLI's bulk-set. */
export const CLI_SYNTAX = /^(--|-[a-z]$|<$)/i;
/** Matches a key whose leading bracket, if it has one, closes within it, as in `{user}:1`. */
const PLAIN_KEY = /^([^\s"'[{]|[[{][\w.:-]*[\]}])[^\s"]*$/;

/** Returns whether a word without quotes begins a comment, an option, a condition or another command. */
export function isSyntax(word: string): boolean {
  return NO_FURTHER_KEY.test(word) || CONDITION.test(word) || findHelp(OPERATION_COMMANDS, word) !== null;
}

/** Quotes a key if it would otherwise be read as something else. */
export function shownKey(key: string | Uint8Array): string {
  if (key instanceof Uint8Array) return bytesText(key);
  const isPlain =
    PLAIN_KEY.test(key) &&
    !/;|[,']$|\('/.test(key) &&
    !CLI_SYNTAX.test(key) &&
    !isSyntax(key) &&
    escapeInvisible(key) === key;
  return isPlain && (curlyQuoteIn(key) ?? longDashRefusal(key)) === null ? key : shownValue(key);
}
