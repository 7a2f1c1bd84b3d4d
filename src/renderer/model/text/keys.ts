// Keys and values as people read and write them: text, JSON and hex.
import {
  type ByteString,
  byteStringFromText,
  bytesFromByteString,
  textFromByteString,
} from '../../../../engine/protocol/bytes/byte-string.ts';
import { compact } from '../../../../engine/protocol/bytes/json-source.ts';
import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import { escapeInvisible } from '../../../../engine/protocol/bytes/printable.ts';
import { shownKey, shownValue } from '../../../shared/console/quoting.ts';
import type { KeyRecord, StoredBytes } from '../../../shared/key-view.ts';
import type { Notation } from './control-marks.ts';
import { duration } from './format.ts';

/** Deeper levels are not indented further: the text would grow with the square of the depth. */
const INDENTS_MAX = 20;

export type ValueForm = 'text' | 'json' | 'hex';

const HEX_BYTES_A_LINE = 16;

/** Of each end of a key. To lay out 64 KB in several scripts takes the browser seconds. */
const END_CHARACTERS_MAX = 250;

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** Returns the key as the console writes it, and a long key without its middle. */
export function keyWords(key: ByteString): string {
  const words = escapeLookAlikes(shownKey(textFromByteString(key) ?? bytesFromByteString(key)));
  if (words.length <= 2 * END_CHARACTERS_MAX) return words;
  return `${words.slice(0, END_CHARACTERS_MAX)} … ${words.slice(-END_CHARACTERS_MAX)}`;
}

/** Prepares a quoted key or value for a label. Right-to-left text is isolated, so that it cannot reorder its neighbors. */
export function inlineText(shown: string): string {
  const text = escapeLookAlikes(shown);
  return RIGHT_TO_LEFT.test(text) ? `\u2068${text}\u2069` : text;
}

/** Prepares a command in the notation of step mode, such as `x←3`, for a label. */
export function inlineCommand(command: string): string {
  return escapeInvisible(command).split('←').map(inlineText).join('←');
}

/** HTML and SVG collapse repeated spaces, and draw a letter with a combining mark like its composed form. */
function escapeLookAlikes(shown: string): string {
  const pattern = shown === shown.normalize() ? /(?<= ) /g : /(?<= ) |[\u0300-\u036f]/g;
  return shown.replace(pattern, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** How a value is shown at first. */
export function usualForm({ bytes, isJson }: StoredBytes): ValueForm {
  return isJson ? 'json' : textFromByteString(bytes) === null ? 'hex' : 'text';
}

/** Null: the value cannot be shown so. */
export function valueText({ bytes }: StoredBytes, form: ValueForm): string | null {
  if (form === 'hex') return hexLines(bytes);
  const text = textFromByteString(bytes);
  if (form === 'text' || text === null) return text;
  return parseJson(text) !== undefined ? indented(text) : null;
}

/** Returns a node's copy as escaped text, or else as hex. An ellipsis marks a value that the node truncated. */
export function copyText(record: KeyRecord): string {
  const text = valueText(record, 'text') ?? Array.from(record.bytes, hex).join(' ');
  const shown = inlineText(isLegible(text) ? text : shownValue(text));
  return record.bytes.length < record.valueBytes ? `${shown}…` : shown;
}

/** Returns how `copyText` writes the control characters of this copy. */
export function copyNotation(record: KeyRecord): Notation {
  return record.isJson || !isLegible(valueText(record, 'text') ?? '') ? 'quoted' : 'raw';
}

function isLegible(text: string): boolean {
  return !/^$|^ | $|[\t\n]/.test(text) && escapeInvisible(text) === text;
}

/**
 * What is to be stored for what a person wrote. A string says what is wrong with it. `isJson`: whether the key holds JSON, which
 * its form does not change; null: it is new, and the form decides.
 */
export function storedFrom(
  text: string,
  form: ValueForm,
  isJson: boolean | null = null,
): StoredBytes | string {
  const bytes = form === 'hex' ? bytesOfHex(text) : byteStringFromText(text);
  if (bytes === null) return 'Invalid hex. Use two digits per byte, from 00 to ff.';
  if (form !== 'json' && isJson !== true) return { bytes, isJson: false };
  const json = textFromByteString(bytes);
  if (json === null || parseJson(json) === undefined) {
    return form === 'json'
      ? 'The value is not valid JSON.'
      : 'This key stores JSON, but the value is not valid JSON.';
  }
  return { bytes: byteStringFromText(compact(json)), isJson: isJson ?? true };
}

/** `59 s`; null for a key without an end. `now`: milliseconds since 1970. */
export function endWords(expiresAt: number | null, now: number): string | null {
  if (expiresAt === null) return null;
  return expiresAt <= now ? 'expired' : duration(expiresAt - now);
}

function bytesOfHex(text: string): ByteString | null {
  const digits = text.replace(/\s+/g, '');
  if (!/^([0-9a-f]{2})*$/i.test(digits)) return null;
  return digits.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));
}

function hex(byte: string): string {
  return byte.charCodeAt(0).toString(16).padStart(2, '0');
}

function hexLines(bytes: ByteString): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += HEX_BYTES_A_LINE) {
    lines.push(Array.from(bytes.slice(at, at + HEX_BYTES_A_LINE), hex).join(' '));
  }
  return lines.join('\n');
}

/** JSON with a line for each member. JSON.parse and JSON.stringify would change long numbers. */
function indented(json: string): string {
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.min(depth, INDENTS_MAX))}`;
  return json.replace(/"(?:[^"\\]|\\.)*"|\s+|\[\s*\]|\{\s*\}|[[\]{},:]/g, (token) => {
    if (token.startsWith('"')) return token;
    if (token.trim() === '') return '';
    if (token === ',') return `,${line()}`;
    if (token === ':') return ': ';
    if (token.length > 1) return token.replace(/\s+/g, '');
    depth += token === '[' || token === '{' ? 1 : -1;
    return token === '[' || token === '{' ? `${token}${line()}` : `${line()}${token}`;
  });
}
