// Reads the EDN histories of Jepsen and Knossos. The edn-data package parses each operation. It reports no line numbers
// and accepts unbalanced brackets, so EdnSplitter first finds the operations and checks their structure.
import { parseEDNString } from 'edn-data';
import { groupDigits } from '../../../../engine/protocol/bytes/group-digits.ts';
import { isRecord } from '../../../analysis/model/message-body.ts';
import { canonicalJson, type JsonValue } from '../../../checkers/linearizability/json-values.ts';
import { type Fields, LineError, type Source } from './entries.ts';
import { restoreExactTimes } from './spelling.ts';

const DEPTH_MAX = 200;
const OPERATION_CHARACTERS_MAX = 4 * 1024 * 1024;
/** The parser's time grows with the square of the length of a number, keyword or symbol. */
const ATOM_CHARACTERS_MAX = 1000;
const CLOSERS: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };
const ATOM = /[^\s,;"\\()[\]{}]+/y;
const FIELDS = new Set(['process', 'type', 'f', 'key', 'value', 'time', 'valid?', 'k', 'register']);

/** Splits lines into operations: maps that stand alone or in a vector or list. Throws a LineError. */
export class EdnSplitter {
  /** The closing brackets that the current operation still needs. */
  readonly #closers: string[] = [];
  #outerCloser: string | null = null;
  #isInString = false;
  #isDiscarded = false;
  #text = '';
  #line = 0;
  #startLine = 0;
  #lastNumber = 0;

  *push(row: string, line: number): Generator<Source, void, undefined> {
    this.#line = line;
    let [from, at] = [0, 0];
    for (; at < row.length; at++) {
      const character = row[at] as string;
      if (this.#isInString) {
        if (character === '\\') at++;
        else if (character === '"') this.#isInString = false;
      } else if (character === ';') break;
      else if (character === ' ' || character === ',' || character === '\t') continue;
      else if (this.#closers.length === 0 && character !== '{') at = this.#between(row, at);
      else if (character === '"') this.#isInString = true;
      else if (character === '\\') {
        // The parser takes the character literals \( and \" for delimiters, so they are rewritten as \uXXXX.
        if (/\w/.test(row[++at] ?? '')) continue;
        const code = (row[at] ?? '\n').charCodeAt(0).toString(16).padStart(4, '0');
        this.#text += `${row.slice(from, at)}u${code}`;
        from = at + 1;
      } else if (character === '{' || character === '[' || character === '(') {
        if (this.#closers.length === 0) [from, this.#startLine] = [at, line];
        if (this.#closers.push(CLOSERS[character] as string) > DEPTH_MAX)
          this.#fail(`the operation is nested deeper than the limit of ${DEPTH_MAX} levels`);
      } else if (character === '}' || character === ']' || character === ')') {
        const expected = this.#closers.pop();
        if (character !== expected) this.#fail(`invalid EDN: expected "${expected}", got "${character}"`);
        if (this.#closers.length === 0) yield* this.#endOperation(row.slice(from, at + 1));
      } else at += this.#atomAt(row, at).length - 1;
    }
    if (this.#closers.length > 0) this.#keep(`${row.slice(from, at)}\n`);
  }

  finish(): void {
    const closer = this.#isInString ? '"' : (this.#closers.at(-1) ?? this.#outerCloser);
    if (closer === null) return;
    const line = this.#closers.length > 0 ? this.#startLine : this.#line;
    throw new LineError(line, `invalid EDN: a closing ${closer} is missing, so the text may be truncated`);
  }

  /** Reads one token outside the operations and returns the index of its last character. */
  #between(row: string, at: number): number {
    const token = this.#atomAt(row, at);
    if (this.#outerCloser === null && (token === '[' || token === '('))
      this.#outerCloser = CLOSERS[token] as string;
    else if (token === this.#outerCloser) this.#outerCloser = null;
    else if (token === '#_') this.#isDiscarded = true;
    // Jepsen writes the tag #jepsen.history.Op before each map.
    else if (!/^#[a-z]/i.test(token))
      this.#fail(`expected an EDN map such as {:process 0, :type :invoke, …}, got ${row.slice(at, at + 60)}`);
    return at + token.length - 1;
  }

  #atomAt(row: string, at: number): string {
    ATOM.lastIndex = at;
    const atom = ATOM.exec(row)?.[0] ?? (row[at] as string);
    if (atom.length <= ATOM_CHARACTERS_MAX) return atom;
    return this.#fail(
      `a number or name is longer than the limit of ${groupDigits(ATOM_CHARACTERS_MAX)} characters`,
    );
  }

  *#endOperation(tail: string): Generator<Source, void, undefined> {
    this.#keep(tail);
    if (!this.#isDiscarded) {
      // A line number identifies an operation, so operations that share a line get consecutive numbers.
      this.#lastNumber = Math.max(this.#startLine, this.#lastNumber + 1);
      yield { line: this.#lastNumber, text: this.#text };
    }
    [this.#text, this.#isDiscarded] = ['', false];
  }

  #keep(text: string): void {
    this.#text += text;
    if (this.#text.length <= OPERATION_CHARACTERS_MAX) return;
    const limit = groupDigits(OPERATION_CHARACTERS_MAX);
    throw new LineError(this.#startLine, `the operation is longer than the limit of ${limit} characters`);
  }

  #fail(message: string): never {
    throw new LineError(this.#line, message);
  }
}

/** Parses a map from EdnSplitter. Throws a LineError. */
export function parseEdnOperation({ line, text }: Source): Fields {
  const fields: Fields = {};
  try {
    const { map } = parseEDNString(text) as { map: [unknown, unknown][] };
    for (const [key, value] of map) {
      const name = isRecord(key) ? key.key : key;
      if (typeof name !== 'string' || !FIELDS.has(name)) continue;
      if (name in fields) throw new Error(`:${name} appears twice`);
      fields[name] = name === 'time' && typeof value === 'bigint' ? value : jsonOf(value);
    }
  } catch (error) {
    throw new LineError(line, `invalid EDN: ${(error as Error).message}`);
  }
  return restoreExactTimes(fields, () => timeSource(text, fields.time));
}

/** The parser reports no positions, so this finds the integer after `:time` that rounds to the parsed time. */
function timeSource(text: string, time: unknown): string | null {
  const sources = Array.from(text.matchAll(/:time[\s,]+(-?\d+)(?![\d.eE])/g), ([, digits]) => digits);
  return sources.find((digits) => Number(digits) === time) ?? null;
}

/** Converts the parser's output so that different EDN values stay different. */
function jsonOf(value: unknown): JsonValue {
  // The parser builds a string character by character. A copy needs a fraction of the memory.
  if (typeof value === 'string') return structuredClone(value);
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : `${value}N`;
  if (Array.isArray(value)) return value.map(jsonOf);
  if (value instanceof Date) return { '#inst': value.toISOString() };
  if (!isRecord(value)) return value as JsonValue;
  if ('key' in value) return `:${value.key}`;
  if ('list' in value) return jsonOf(value.list);
  if ('tag' in value) return { [`#${value.tag}`]: jsonOf(value.val) };
  if ('set' in value) {
    const members = new Map((value.set as unknown[]).map(jsonOf).map((each) => [canonicalJson(each), each]));
    return { '#set': [...members.keys()].sort().map((name) => members.get(name) ?? null) };
  }
  if (!('map' in value)) return value as JsonValue;
  return Object.fromEntries(
    (value.map as [unknown, unknown][]).map(([key, each]) => [
      isRecord(key) && 'key' in key ? `:${key.key}` : flatKey(jsonOf(key)),
      jsonOf(each),
    ]),
  );
}

/** Without quotes, whose escapes would double with each level of maps that are used as keys. */
function flatKey(key: JsonValue): string {
  return canonicalJson(key).replaceAll('"', "'");
}
