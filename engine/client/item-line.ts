// Reads and writes one item of a backup or bulk-set file as JSON.
import { bytesFromByteString, textFromByteString } from '../protocol/bytes/byte-string.ts';
import { compact, ParseBudget } from '../protocol/bytes/json-source.ts';
import { JsonText } from '../protocol/bytes/json-text.ts';
import { parseJson } from '../protocol/bytes/parse-json.ts';
import { printable, shortened } from '../protocol/bytes/printable.ts';
import { ParseContext, Refusal } from '../protocol/json-lines/body.ts';
import type { SetOptions } from '../protocol/json-lines/client-operation.ts';
import { type ClientKey, keyFields, valueFields } from '../protocol/json-lines/client-value.ts';
import { DEFAULT_JSON_LIMITS } from '../protocol/json-lines/line.ts';
import { itemOf } from '../protocol/json-lines/operation.ts';
import { ValueKind } from '../protocol/operations/command.ts';
import type { BulkItem } from './client-api.ts';

/** A longer line must be within a node's limit on JSON values, because parsing it could exhaust the memory. */
const UNCHECKED_CHARS_MAX = 4 * 1024 * 1024;
/** The fields of an item do not count toward that limit, so that every value that a node accepted can be read back. */
const ITEM_FIELDS_MAX = 5;
/** Only the cluster knows its limits on keys and values. */
const NO_LIMITS = { ...DEFAULT_JSON_LIMITS, keyBytesMax: Infinity, valueBytesMax: Infinity };

const PLAIN_TEXT = String.raw`"([^"\\\0-\x1f]*)"`;
const OTHER_VALUE = String.raw`("[^"\\]*(?:\\.[^"\\]*)*"|[[{].*[\]}]|[-+.\w]+)`;
/** Matches most lines that a node writes. It captures the key, a text without escapes or else JSON, and the expiry. */
const USUAL_LINE = new RegExp(
  String.raw`^\{"key":${PLAIN_TEXT},"value":(?:${PLAIN_TEXT}|${OTHER_VALUE})(?:,"expires_at":([1-9]\d{0,13}))?\}$`,
  's',
);
/** Bounds the stack that matching takes. */
const USUAL_CHARS_MAX = 65_536;

/** A longer JSON value is sent as a string, so that the fields around it do not count toward a node's limit on values. */
const INLINE_CHARACTERS_MAX = 100_000;
const STRING_VALUE = /^\{"key":"[^"\\]*",(?:"key_encoding":"base64",)?"value":"/;
const SHOWN_KEY_CHARACTERS_MAX = 80;
/** Captures the source text of a short key at the start of an item. */
const LEADING_KEY = /^\s*(?:\{\s*"key"\s*:|\[)\s*("(?:[^"\\]|\\.){0,1000}")/;

export function describeKey(key: ClientKey): string {
  if (typeof key !== 'string') return 'a binary key';
  return `the key ${printable(JSON.stringify(shortened(key, SHOWN_KEY_CHARACTERS_MAX)))}`;
}

/** Returns the error message for a value that exceeds a fixed limit of parsing. */
export function describeComplexValue(owner: string, limit: string): string {
  return `the value of ${owner} is over the limit of ${limit}; store it as a string`;
}

/** Returns the JSON in which a valid line is sent. `read` returns the line's item. */
export function requestJson(line: string, read: () => BulkItem): string {
  // Text with many control characters is shorter in base64.
  const isInline =
    line.length <= INLINE_CHARACTERS_MAX || (STRING_VALUE.test(line) && !line.includes('\\u00'));
  return isInline ? line : itemJson(read());
}

/** Encodes an item for a request. */
export function itemJson([key, value, expiry]: BulkItem): string {
  const ofKey = keyFields(key);
  const ofValue = valueFields(value);
  // An object of one fixed shape is several times faster to build and encode than one that is spread together.
  return JSON.stringify({
    key: ofKey.key,
    key_encoding: ofKey.key_encoding,
    value: ofValue.value,
    encoding: ofValue.encoding,
    ttl_ms: expiry?.ttlMs,
    expires_at: expiry?.expiresAt,
    // The node rejects this option, which an argument can have.
    keep_ttl: (expiry as SetOptions | undefined)?.keepTtl,
  });
}

/** Returns the item, or the reason why `bulk_set` would not accept the line. */
export function readItem(line: string): BulkItem | string {
  return readUsualItem(line) ?? parseItem(line);
}

function readUsualItem(line: string): BulkItem | undefined {
  const parts = line.length <= USUAL_CHARS_MAX && line.isWellFormed() ? USUAL_LINE.exec(line) : null;
  if (parts === null) return undefined;
  const { 1: key = '', 2: text, 3: json = '', 4: expiresAt } = parts;
  const value = text ?? readValue(json);
  return value === undefined
    ? undefined
    : [key, value, expiresAt === undefined ? {} : { expiresAt: Number(expiresAt) }];
}

/** Returns undefined unless `json` is one value that can be stored. */
function readValue(json: string): string | JsonText | undefined {
  const value = parseJson(json);
  if (typeof value === 'string') return value.isWellFormed() ? value : undefined;
  return value === undefined ? undefined : new JsonText(compact(json));
}

function parseItem(line: string): BulkItem | string {
  const limit =
    line.length > UNCHECKED_CHARS_MAX ? new ParseBudget(ITEM_FIELDS_MAX).exceededLimit(line) : null;
  if (limit !== null) {
    const key = parseJson(LEADING_KEY.exec(line)?.[1] ?? '');
    return describeComplexValue(typeof key === 'string' ? describeKey(key) : 'the item', limit);
  }
  try {
    const parsed: unknown = JSON.parse(line);
    const { key, value, kind, expiry } = itemOf(
      parsed,
      'the item',
      new ParseContext(line, NO_LIMITS).keepSources(),
    );
    if (expiry.type === 'keep') return '"keep_ttl" is not supported here; use "expires_at"';
    const ends = 'ms' in expiry ? { [expiry.type === 'at' ? 'expiresAt' : 'ttlMs']: expiry.ms } : {};
    const text = (parsed as { encoding?: unknown }).encoding === 'base64' ? null : textFromByteString(value);
    const given =
      text === null ? bytesFromByteString(value) : kind === ValueKind.json ? new JsonText(text) : text;
    return [textFromByteString(key) ?? bytesFromByteString(key), given, ends];
  } catch (error) {
    if (error instanceof Refusal) return printable(error.message.slice(0, 500));
    if (error instanceof SyntaxError) return `invalid JSON: ${printable(error.message.slice(0, 200))}`;
    throw error;
  }
}
