// Turns a client's keys and values into members of a request, and those of replies and events back: bytes travel as
// base64, and JSON numbers keep all their digits.
import { bytesFromByteString, readByteString } from '../bytes/byte-string.ts';
import { DECIMAL_MARK } from '../bytes/json-decimal.ts';
import { JsonText } from '../bytes/json-text.ts';
import { bytesOfBase64 } from '../operations/json-value.ts';
import { type ExactJson, exactDigits, parseExactJson, stringifyExactJson } from './exact-json.ts';
import type { JsonValue } from './line.ts';

type Fields = Record<string, unknown>;

function base64(bytes: Uint8Array): string {
  return btoa(readByteString(bytes));
}

function asBytes(given: unknown): Uint8Array | null {
  if (ArrayBuffer.isView(given)) return new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  // In Jest, `instanceof` is false for the buffers that Node.js creates.
  const isBuffer =
    typeof given === 'object' && Object.prototype.toString.call(given) === '[object ArrayBuffer]';
  return isBuffer ? new Uint8Array(given as ArrayBuffer) : null;
}

/** Shorter texts fit into a line whatever is in them. */
const LONG_TEXT_MIN = 1024 * 1024;

/** JSON writes a control character as six, so that a line could be too long though the value is not. */
function bytesIfUnwieldy(text: string): Uint8Array | null {
  const isUnwieldy = text.length >= LONG_TEXT_MIN && /[^\P{Cc}\t\n\r]/u.test(text) && !/\p{Cs}/u.test(text);
  return isUnwieldy ? new TextEncoder().encode(text) : null;
}

export function keyFields(key: ClientKey): { key: string; key_encoding?: 'base64' } {
  if (typeof key === 'string') return { key };
  const bytes = asBytes(key);
  // From JavaScript anything may come, and would pass for no bytes at all.
  if (bytes === null)
    throw new TypeError(`a key must be a string or a Uint8Array, but has type ${typeof key}`);
  return { key: base64(bytes), key_encoding: 'base64' };
}

/** Other objects, such as a Promise, a Map or a Blob, keep what they have where JSON does not look. */
const JSON_KINDS = ['Object', 'Array', 'Null'];

export function valueFields(value: ClientValue): { value: JsonValue; encoding?: 'base64' | 'json' } {
  const bytes = typeof value === 'string' ? bytesIfUnwieldy(value) : asBytes(value);
  if (bytes !== null) return { value: base64(bytes), encoding: 'base64' };
  const text = value instanceof JsonText ? String(value) : exactDigits(value);
  if (text !== null) return { value: text, encoding: 'json' };
  if (typeof value === 'object' && value !== null && checkFields(value).hasExactNumber)
    return { value: stringifyExactJson(value), encoding: 'json' };
  return { value: value as JsonValue };
}

/** Throws a TypeError if JSON cannot represent a part of `value`. */
function checkFields(value: object): { hasExactNumber: boolean } {
  let hasExactNumber = false;
  JSON.stringify(value, (name: string, field: unknown) => {
    if (exactDigits(field) === null) return refuseHollow(name, field);
    hasExactNumber = true;
    return null;
  });
  return { hasExactNumber };
}

/** A replacer for `JSON.stringify`, which has called `toJSON` already. */
function refuseHollow(member: string, value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value))
    throw new TypeError(`field "${member}" of the value is ${value}, which JSON cannot represent`);
  if (value === DECIMAL_MARK)
    throw new TypeError(
      'the value contains a copy of a JsonDecimal whose fields were changed; replace it with a number or a new JsonDecimal',
    );
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (typeof value !== 'object' || (JSON_KINDS.includes(kind) && !(value instanceof JsonText))) return value;
  if (member === '') throw new TypeError(`a ${kind} cannot be stored as JSON; convert it first`);
  const name = value instanceof JsonText ? 'JsonText' : kind;
  throw new TypeError(
    `field "${member}" of the value is a ${name}, which JSON cannot represent; convert it first`,
  );
}

/** Decodes the key of an item or an event. */
export function replyKey(fields: Fields): string | Uint8Array | null {
  return fields.key_encoding === 'base64'
    ? bytesOf(fields.key)
    : typeof fields.key === 'string'
      ? fields.key
      : null;
}

function bytesOf(text: unknown): Uint8Array | null {
  const bytes = typeof text === 'string' ? bytesOfBase64(text) : null;
  return bytes === null ? null : bytesFromByteString(bytes);
}

/** How JSON values are returned: parsed into ExactJson, or as JsonText. */
export type JsonForm = 'parsed' | 'text';

/** Decodes the value of a reply. `source` returns the value's source text and is called only if needed. */
export function replyValue(fields: Fields, source: () => string | null, form: JsonForm): ReplyValue {
  if (fields.encoding === 'base64') return bytesOf(fields.value);
  const value = (fields.value ?? null) as JsonValue;
  if (typeof value === 'string') return value;
  // A null without a revision stands for no such key.
  if (value === null && (fields.value !== null || typeof fields.revision !== 'number')) return null;
  const text = source() ?? JSON.stringify(value);
  return form === 'text' ? new JsonText(text) : parseExactJson(text);
}

/** A key: a string or binary data. */
export type ClientKey = string | Uint8Array;

/**
 * A value to store. Binary data is stored unchanged, a string as text, and any other value as its `JSON.stringify`
 * output, in which a bigint or a JsonDecimal keeps its digits. `object` admits interface types, and `then` excludes promises that were not awaited.
 */
export type ClientValue = ReplyValue | (object & { then?: undefined });

/** A value in a reply. Binary data is a Uint8Array, and a number that a double would round is a bigint or a JsonDecimal. */
export type ReplyValue = ExactJson | Uint8Array | JsonText;
