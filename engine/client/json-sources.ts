// Parsing loses how a JSON value is spelled: 10.0 becomes 10, and a long fraction is rounded. A node compares values by their
// text, and other programs distinguish 10.0 from 10. The client therefore remembers the text of such values by key, and uses
// it when the caller compares or writes what it has read.
import { readByteString } from '../protocol/bytes/byte-string.ts';
import { JsonText } from '../protocol/bytes/json-text.ts';
import { withBigIntegers } from '../protocol/json-lines/big-integers.ts';
import type { TransactionOperation, TransactionRequest } from '../protocol/json-lines/client-operation.ts';
import {
  type ClientKey,
  type ClientValue,
  type ReplyValue,
  valueFields,
} from '../protocol/json-lines/client-value.ts';

const KEYS_MAX = 10_000;
const CHARACTERS_MAX = 16 * 1024 * 1024;
/** Prefixes a key for the text that was written after its last read. A lone surrogate starts no valid key. */
const WRITTEN = '\udc00';
const TOKEN = /\\.|["{}[\],:]|-?\d[\d.eE+-]*/g;

export class JsonSources {
  /** Only texts that encoding their parsed value would not reproduce, the oldest first. */
  readonly #texts = new Map<string, string>();
  #characters = 0;

  /** Parses a value of a reply. Without a key, its text is not remembered. */
  parse(key: ClientKey | undefined, value: ReplyValue): ReplyValue {
    if (!(value instanceof JsonText)) return value;
    const parsed = withBigIntegers(JSON.parse(value.text), () => value.text);
    if (key === undefined) return parsed;
    const name = nameOf(key);
    this.#evict(WRITTEN + name);
    if (encoded(parsed) === value.text) this.#evict(name);
    else this.#remember(name, value.text);
    return parsed;
  }

  /** Returns the operation with its expected value as it was read, and with the unchanged numbers of its new values. */
  operation<Operation extends TransactionOperation>(operation: Operation): Operation {
    if (this.#texts.size === 0) return operation;
    const given: TransactionOperation = operation;
    if (given.command === 'bulk_set')
      return { ...operation, items: given.items.map((item) => ({ ...item, value: this.#written(item) })) };
    if (given.command === 'set') return { ...operation, value: this.#written(given) };
    if (given.command !== 'cas') return operation;
    return { ...operation, expected: this.#compared(given.key, given.expected), value: this.#written(given) };
  }

  transaction(request: TransactionRequest): TransactionRequest {
    if (this.#texts.size === 0) return request;
    const compare = request.compare?.map((condition) =>
      'value' in condition
        ? { ...condition, value: this.#compared(condition.key, condition.value) }
        : condition,
    );
    const [success, failure] = [request.success, request.failure].map((list) =>
      list?.map((each) => this.operation(each)),
    );
    return { ...request, compare, success, failure };
  }

  #compared(key: ClientKey, value: ClientValue): ClientValue {
    const name = nameOf(key);
    const texts = [this.#texts.get(name), this.#texts.get(WRITTEN + name)];
    const text = texts.find((each) => each !== undefined && spells(each, value));
    return text === undefined ? value : new JsonText(text);
  }

  #written({ key, value }: { key: ClientKey; value: ClientValue }): ClientValue {
    const name = nameOf(key);
    const source = this.#texts.get(name);
    const text = source === undefined || typeof value !== 'object' ? null : encoded(value);
    if (source === undefined || text === null) return value;
    const result = withSpellings(text, source);
    if (result === text) return value;
    this.#remember(WRITTEN + name, result);
    return new JsonText(result);
  }

  #remember(name: string, text: string): void {
    this.#evict(name);
    // A copy, because a slice would retain the whole reply.
    this.#texts.set(name, JSON.parse(JSON.stringify(text)));
    this.#characters += name.length + text.length;
    for (const oldest of this.#texts.keys()) {
      if (oldest === name || (this.#texts.size <= KEYS_MAX && this.#characters <= CHARACTERS_MAX)) break;
      this.#evict(oldest);
    }
  }

  #evict(name: string): void {
    const text = this.#texts.get(name);
    if (text !== undefined) this.#characters -= name.length + text.length;
    this.#texts.delete(name);
  }
}

/** Returns whether parsing the JSON text yields `value`. */
export function spells(text: string, value: ClientValue): boolean {
  const given = encoded(value);
  return given !== null && given === encoded(withBigIntegers(JSON.parse(text), () => text));
}

/** Returns the JSON `text` with each number spelled as in `source`, if that has the same number in the same place. */
function withSpellings(text: string, source: string): string {
  const spellings = new Map(Array.from(numbersIn(source), ({ path, token }) => [path, token]));
  let [result, end] = ['', 0];
  for (const { path, token, index } of numbersIn(text)) {
    const spelling = spellings.get(path);
    if (spelling === undefined || JSON.stringify(Number(spelling)) !== token || isLongInteger(spelling))
      continue;
    result += text.slice(end, index) + spelling;
    end = index + token.length;
  }
  return result + text.slice(end);
}

function nameOf(key: ClientKey): string {
  if (typeof key === 'string') return key;
  // A lone surrogate starts no valid key.
  return key instanceof Uint8Array ? `\ud800${readByteString(key)}` : '\ud800';
}

/** Returns the JSON that a node would store, or null for text, bytes, JsonText, null and what JSON cannot represent. */
function encoded(value: ClientValue): string | null {
  if (value === null || typeof value === 'string' || value instanceof JsonText) return null;
  try {
    const fields = valueFields(value);
    if (fields.encoding === undefined) return JSON.stringify(fields.value) ?? null;
    return fields.encoding === 'json' ? String(fields.value) : null;
  } catch {
    return null; // Encoding the request reports the error.
  }
}

/** Such an integer was returned as a bigint, so a double in its place is a new value. */
function isLongInteger(token: string): boolean {
  return /^-?\d{16,}$/.test(token);
}

/** Yields the numbers of compact JSON, each with the field names and indexes that lead to it. */
function* numbersIn(json: string): Generator<{ path: string; token: string; index: number }> {
  const steps: (string | number)[] = [];
  let [stringStart, lastString] = [-1, '""'];
  for (const { 0: token, index } of json.matchAll(TOKEN)) {
    if (token === '"') {
      if (stringStart >= 0) lastString = json.slice(stringStart, index + 1);
      stringStart = stringStart < 0 ? index : -1;
    } else if (stringStart >= 0) continue;
    else if (token === '{' || token === '[') steps.push(token === '[' ? 0 : '');
    else if (token === '}' || token === ']') steps.pop();
    else if (token === ':') steps[steps.length - 1] = JSON.parse(lastString);
    else if (token !== ',') yield { path: JSON.stringify(steps), token, index };
    else if (typeof steps.at(-1) === 'number') steps.push(Number(steps.pop()) + 1);
  }
}
