// An answer of the console, and values and keys as people read them in it.

import type { Receipt } from '../../../engine/client/call.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import type { ReplyValue } from '../../../engine/protocol/json-lines/client-value.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';

export interface Answer {
  lines: ConsoleLine[];
  receipt: Receipt | null;
  ok?: boolean;
}

export function shownValue(value: ReplyValue): string {
  if (value instanceof Uint8Array) return bytesText(value);
  return value instanceof JsonText ? value.text : JSON.stringify(value);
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

/** Quoted when it could be taken for something else. */
export function shownKey(key: string | Uint8Array): string {
  if (key instanceof Uint8Array) return bytesText(key);
  return /^[\x21\x23-\x7e\u00a1-\uffff]+$/.test(key) ? key : JSON.stringify(key);
}
