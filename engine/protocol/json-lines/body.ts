// Reads and checks the members of a JSON request: keys, values, expiry and options. What is wrong throws a Refusal, of
// which request.ts makes the error reply.

import type { ByteString } from '../bytes/byte-string.ts';
import { compact, elementSources, memberSource, ParseBudget } from '../bytes/json-source.ts';
import { U48_MAX } from '../bytes/little-endian.ts';
import { parseJson } from '../bytes/parse-json.ts';
import type { Expiry, StoredValue } from '../operations/command.ts';
import { ValueKind } from '../operations/command.ts';
import { bytesOfBase64, bytesOfText, hasRiskyNumber, storedFromJson } from '../operations/json-value.ts';
import type { ErrorCode, JsonLimits } from './line.ts';

export type Body = Record<string, unknown>;

/** Thrown for an invalid request. `message` is returned to the client. */
export class Refusal extends Error {
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

export function invalid(message: string): never {
  throw new Refusal('INVALID_ARGUMENT', message);
}

export function tooLarge(what: string, size: string, limit: number, setting: keyof JsonLimits): never {
  throw new Refusal('TOO_LARGE', `${what} of ${size} is over the limit of ${limit} (setting ${setting})`);
}

/**
 * The limits and the source text of a parsed line or nested object. The text preserves numbers that JSON.parse would
 * round. It is searched lazily, and once for all items of an array.
 */
export class ParseContext {
  readonly limits: JsonLimits;
  readonly #text: () => string;
  readonly #line: ParseContext | null;
  #isSafe: boolean | null = null;
  #keepsSources = false;
  #budget: ParseBudget | null = null;
  #elements: Map<string, readonly string[]> | null = null;

  constructor(text: string | (() => string), limits: JsonLimits, line: ParseContext | null = null) {
    this.#text = typeof text === 'string' ? () => text : text;
    this.limits = limits;
    this.#line = line;
  }

  /**
   * Returns the source text of a value that JSON.parse may have rounded, or null. Equal values are stored identically,
   * regardless of the rest of the line.
   */
  exactText(source: () => string | null): string | null {
    if (this.#line !== null) return this.#line.exactText(source);
    if (this.#keepsSources) return source();
    this.#isSafe ??= !hasRiskyNumber(this.#text());
    const text = this.#isSafe ? null : source();
    return text !== null && hasRiskyNumber(text) ? text : null;
  }

  /** Makes every JSON value of the line keep its source text, as the values of a file do. */
  keepSources(): this {
    this.#keepsSources = true;
    return this;
  }

  /** The parse budget for this line's values that have the encoding "json". */
  get budget(): ParseBudget {
    this.#budget ??= this.#line?.budget ?? new ParseBudget();
    return this.#budget;
  }

  /** Returns the source text of a field's value, or null if the field is absent. */
  member(name: string): string | null {
    return memberSource(this.#text(), name);
  }

  /** Returns the context of element `at` of the array in field `name`. */
  element(name: string, at: number): ParseContext {
    return new ParseContext(() => this.#elementText(name, at), this.limits, this.#line ?? this);
  }

  #elementText(name: string, at: number): string {
    this.#elements ??= new Map();
    let elements = this.#elements.get(name);
    if (elements === undefined) {
      elements = elementSources(this.#text(), name);
      this.#elements.set(name, elements);
    }
    return elements[at] ?? '';
  }

  /** Returns the source text of the second element, if this is an array. */
  second(): string | null {
    const second = elementSources(this.#text())[1];
    return second === undefined ? null : compact(second);
  }
}

/** Decodes a string field to bytes, as UTF-8 if `encoding` is undefined. `name` is used in errors. */
export function stringBytes(text: unknown, encoding: unknown, name: string): ByteString {
  if (typeof text !== 'string') invalid(`"${name}" must be a string`);
  if (encoding === undefined || encoding === 'text') {
    return (
      bytesOfText(text) ??
      invalid(`"${name}" contains an unpaired surrogate, which cannot be encoded as UTF-8`)
    );
  }
  if (encoding !== 'base64') invalid('the encoding must be "base64", "text" or, for a value, "json"');
  return bytesOfBase64(text) ?? invalid(`"${name}" is not valid base64`);
}

export function keyOf(body: Body, { limits }: ParseContext): ByteString {
  if (body.key === undefined) invalid('"key" is missing');
  return boundedKey(stringBytes(body.key, body.key_encoding, 'key'), limits);
}

export function boundedKey(key: ByteString, limits: JsonLimits): ByteString {
  if (key.length > limits.keyBytesMax) {
    tooLarge('a key', `${key.length} bytes`, limits.keyBytesMax, 'keyBytesMax');
  }
  return key;
}

interface ValueSource {
  name: string;
  encoding: unknown;
  context: ParseContext;
  /** Returns the value's source text. The default is the text of field `name`. */
  source?: () => string | null;
}

export function storedOf(value: unknown, { name, encoding, context, source }: ValueSource): StoredValue {
  if (value === undefined) invalid(`"${name}" is missing`);
  let stored: StoredValue;
  if (encoding === 'json') {
    stored = storedFromText(value, name, context.budget);
  } else if (typeof value === 'string') {
    stored = { value: stringBytes(value, encoding, name), kind: ValueKind.bytes };
  } else if (encoding !== undefined) {
    invalid(`"${name}" must be a string when an encoding is given`);
  } else {
    const text = source ?? (() => context.member(name));
    stored = storedFromJson(value, context.exactText(text), text);
  }
  if (stored.value.length > context.limits.valueBytesMax) {
    tooLarge('a value', `${stored.value.length} bytes`, context.limits.valueBytesMax, 'valueBytesMax');
  }
  return stored;
}

/** With `"encoding":"json"` a value comes as JSON text in a string, so that no client's parser can round its numbers. */
function storedFromText(text: unknown, name: string, budget: ParseBudget): StoredValue {
  if (typeof text !== 'string') invalid(`"${name}" must be a string when an encoding is given`);
  const refusal = budget.refusal(text);
  if (refusal !== null) throw new Refusal('TOO_LARGE', refusal);
  const value = parseJson(text);
  if (value === undefined) invalid(`"${name}" must contain valid JSON when its encoding is "json"`);
  if (typeof value === 'string') return { value: stringBytes(value, undefined, name), kind: ValueKind.bytes };
  return { value: stringBytes(compact(text), undefined, name), kind: ValueKind.json };
}

/** Returns the form in which the JSON value that `text` spells is stored, or '' for a JSON string or invalid JSON. */
export function jsonFormOf(text: string, { budget }: ParseContext): ByteString {
  // Long prose must not be rejected for the cost of parsing it.
  if (!/^\s*(?:[-0-9[{]|true|false|null)/.test(text)) return '';
  const refusal = budget.refusal(text);
  if (refusal !== null) throw new Refusal('TOO_LARGE', refusal);
  const value = parseJson(text);
  if (value === undefined) return '';
  return storedFromJson(value, hasRiskyNumber(text) ? compact(text) : null, () => compact(text)).value;
}

function millisecondsOf(value: unknown, name: string, least: number): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < least || value > U48_MAX) {
    invalid(`"${name}" must be an integer number of milliseconds from ${least} to 2^48 - 1`);
  }
  return value;
}

/** Parses `ttl_ms`, `expires_at` or `keep_ttl`, of which at most one is allowed. Returns null if none is present. */
export function expiryOf(body: Body): Expiry | null {
  const { ttl_ms: ttlMs, expires_at: expiresAt, keep_ttl: keeps } = body;
  if (ttlMs === undefined && expiresAt === undefined && keeps === undefined) return null;
  const given = [ttlMs ?? null, expiresAt ?? null, keeps === true ? keeps : null].filter(
    (each) => each !== null,
  );
  if (given.length > 1) invalid('specify only one of "ttl_ms", "expires_at" and "keep_ttl"');
  if (keeps !== undefined && typeof keeps !== 'boolean') invalid('"keep_ttl" must be true or false');
  if (keeps === true) return { type: 'keep' };
  if (ttlMs !== undefined && ttlMs !== null) return { type: 'after', ms: millisecondsOf(ttlMs, 'ttl_ms', 1) };
  if (expiresAt === undefined || expiresAt === null) return null;
  return { type: 'at', ms: millisecondsOf(expiresAt, 'expires_at', 0) };
}

export function flagOf(body: Body, name: string): boolean {
  const value = body[name];
  if (value === undefined) return false;
  return typeof value === 'boolean' ? value : invalid(`"${name}" must be true or false`);
}

/** Parses a field that must be one of `words`. The default is the first. */
export function wordOf<Word extends string>(
  body: Body,
  name: string,
  words: readonly [Word, ...Word[]],
): Word {
  const value = body[name];
  if (value === undefined || value === null) return words[0];
  const word = words.find((each) => each === value);
  return word ?? invalid(`"${name}" must be one of ${words.map((each) => `"${each}"`).join(', ')}`);
}
