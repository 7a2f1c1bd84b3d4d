// How keys and values travel in JSON: text as it is, other JSON values as themselves, bytes that are no UTF-8 as base64.

import { type ByteString, byteStringFromText, textFromByteString } from '../bytes/byte-string.ts';
import { hasNumberLike } from '../bytes/json-source.ts';
import { type StoredValue, ValueKind } from './command.ts';

/** Numbers with so many digits, or with an exponent, may not survive JSON.parse and JSON.stringify. */
const RISKY_NUMBER = /[0-9.]{16}|[0-9][eE]/g;

/** Encodes a string as UTF-8. Returns null if it contains a lone surrogate. */
export function bytesOfText(text: string): ByteString | null {
  const bytes = byteStringFromText(text);
  return bytes.length !== text.length && !text.isWellFormed() ? null : bytes;
}

/** Decodes canonical, padded base64. Returns null for any other input. */
export function bytesOfBase64(text: string): ByteString | null {
  if (text.length % 4 !== 0) return null;
  try {
    const bytes = atob(text);
    return btoa(bytes) === text ? bytes : null;
  } catch {
    return null; // atob throws on exactly one thing: characters that are not base64.
  }
}

/** Returns whether JSON.parse and JSON.stringify may change a number in the valid JSON text. */
export function hasRiskyNumber(json: string): boolean {
  return hasNumberLike(json, RISKY_NUMBER);
}

/**
 * Returns the stored form of a non-string JSON value: its text without white space. `exact` is the text to preserve, if
 * any. `source` returns the original text, for values that JSON.stringify cannot serialize.
 */
export function storedFromJson(
  value: unknown,
  exact: string | null,
  source: () => string | null,
): StoredValue {
  const text = exact ?? stringify(value) ?? source();
  if (text === null) throw new TypeError('a JSON value without a text');
  return { value: byteStringFromText(text), kind: ValueKind.json };
}

/** Null when the value is nested deeper than the stack is. */
function stringify(value: unknown): string | null {
  try {
    return JSON.stringify(value);
  } catch {
    return null; // a parsed value has no cycles and no bigints, so that nothing else can go wrong
  }
}

/** Matches `"`, `\` and anything but printable ASCII. Without a match, bytes, text and JSON are spelled alike. */
const NOT_PLAIN = /[^ !#-[\]-~]/;

/** Returns the bytes as a JSON string, or null if they are not UTF-8. */
function jsonStringOfBytes(bytes: ByteString): string | null {
  if (!NOT_PLAIN.test(bytes)) return `"${bytes}"`;
  const text = textFromByteString(bytes);
  return text === null ? null : JSON.stringify(text);
}

/** Returns the reply fields for a value: `"value":…` and, for binary data, `,"encoding":"base64"`. */
export function valueMembers(stored: StoredValue): string {
  const { value, kind } = stored;
  const json = kind === ValueKind.json ? textFromByteString(value) : jsonStringOfBytes(value);
  return json === null ? `"value":"${btoa(value)}","encoding":"base64"` : `"value":${json}`;
}

/** Returns the reply fields for a key, like valueMembers. */
export function keyMembers(key: ByteString): string {
  const json = jsonStringOfBytes(key);
  return json === null ? `"key":"${btoa(key)}","key_encoding":"base64"` : `"key":${json}`;
}
