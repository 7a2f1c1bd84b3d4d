// Reads JSON items, each on one line or indented over several, or one object whose fields are the keys.
import type { BulkItem } from '../../../../engine/client/client.ts';
import { readItem } from '../../../../engine/client/item-line.ts';
import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import { isItemField } from '../../../../engine/protocol/json-lines/unknown-fields.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { TEXT_FORMATS } from '../../../shared/text/formats.ts';
import { describeJsonMistake, lineAt } from '../../common/json-document.ts';
import { rejectForeignJson } from './foreign-json.ts';
import { failAt, type ItemList, type ItemReader, quoted, refusalOfJson } from './item-list.ts';
import { endOfString, FieldSplitter, type JsonField } from './json-fields.ts';
import { addField, ITEM_FORM, READ_AS_KEYS } from './object-of-keys.ts';

const CHARACTERS_MAX = TEXT_FORMATS.rows.lineCharactersMax;
/** No object with more fields is within a node's limit on JSON values. */
const FIELDS_MAX = 100_000;
const FROM_PANDAS = 'If pandas wrote the file, use to_json(orient="records")';

interface JsonLayout {
  isArray: boolean;
  /** Whether the file's name declares that each object is an item. */
  isJsonLines: boolean;
}

export class JsonItems implements ItemReader {
  readonly #list: ItemList;
  readonly #isArray: boolean;
  readonly #isJsonLines: boolean;
  /** The lines of the value that is being read. */
  #pending: string[] = [];
  #pendingCharacters = 0;
  #line = 0;
  #depth = 0;
  /** Whether the next value may be an object of keys, which must be the whole input. */
  #mayBeKeys: boolean;
  #keys: { line: number; fields: JsonField[]; reason: string } | null = null;
  /** A field that was ignored in the only value so far, which may therefore be an object of keys and not an item. */
  #ignored: { line: number; name: string } | null = null;

  constructor(list: ItemList, { isArray, isJsonLines }: JsonLayout) {
    this.#list = list;
    this.#isArray = isArray;
    this.#isJsonLines = isJsonLines;
    this.#mayBeKeys = !isArray;
  }

  push(text: string, line: number): void {
    if (this.#pending.length === 0 && text.trim() === '') return;
    if (this.#keys !== null) failAt(this.#keys.line, `${this.#keys.reason}. ${ITEM_FORM}`);
    if (this.#pending.push(text) === 1) this.#line = line;
    this.#pendingCharacters += text.length;
    if (this.#pendingCharacters > CHARACTERS_MAX)
      failAt(this.#line, `the JSON value has no end within ${counted(CHARACTERS_MAX, 'character')}`);
    this.#depth = depthAfter(text, this.#depth);
    if (this.#depth <= 0) this.#readPending();
  }

  finish(): void {
    if (this.#pending.length > 0) this.#readPending();
    if (this.#ignored !== null) failAt(this.#ignored.line, describeBothReadings(this.#ignored.name));
    if (this.#keys === null) return;
    for (const field of this.#keys.fields) addField(this.#list, field);
    this.#list.notice(this.#keys.line, READ_AS_KEYS);
  }

  #readPending(): void {
    const [json, line, mayBeKeys] = [this.#pending.join('\n'), this.#line, this.#mayBeKeys];
    [this.#pending, this.#pendingCharacters, this.#depth, this.#mayBeKeys] = [[], 0, 0, false];
    this.#ignored = null;
    if (this.#list.count === 0 && refusalOfJson(json) === null) rejectForeignJson(json);
    const item = readItem(json);
    if (typeof item !== 'string') {
      this.#add(item, json, line, mayBeKeys);
      return;
    }
    const fields = fieldsOf(json, line) ?? failAt(line, this.#syntaxError(json, line) ?? item);
    const has = (pattern: RegExp): boolean => fields.some(({ name }) => pattern.test(name));
    if (has(/^"key"$/i)) this.#readCapitalized(fields, line, mayBeKeys);
    else if (!mayBeKeys || has(/^"value"$/i)) failAt(line, `${item}. ${ITEM_FORM}`);
    else if (has(/^"data"$/) && has(/^"(columns|schema)"$/)) failAt(line, `${item}. ${FROM_PANDAS}`);
    else this.#keys = { line, fields, reason: item };
  }

  /** Describes the syntax error with its line. Returns null if `json` is valid or too complex to parse. */
  #syntaxError(json: string, line: number): string | null {
    // The lines of an array's element arrive joined, so only its first line is known.
    const isJoined = this.#isArray && !json.includes('\n');
    const placeOf = (at: number): string => (isJoined ? 'the item' : `line ${line + lineAt(json, at) - 1}`);
    try {
      if (refusalOfJson(json) === null) JSON.parse(json);
      return null;
    } catch (error) {
      return `invalid JSON: ${describeJsonMistake(json, (error as Error).message, placeOf)}`;
    }
  }

  /** Reads an item with "Key" and "Value", as PowerShell and .NET write them. */
  #readCapitalized(fields: readonly JsonField[], line: number, mayBeKeys: boolean): void {
    const known = /^"(key|value|ttl_ms|expires_at)"$/i;
    const renamed = fields.map(
      ({ name, value }) => `${known.test(name) ? name.toLowerCase() : name}:${value}`,
    );
    const json = `{${renamed.join(',')}}`;
    const item = readItem(json);
    const hasColumns = renamed.some((field) => /^"key":[[{]/.test(field));
    if (typeof item === 'string') failAt(line, hasColumns ? `${item}. ${FROM_PANDAS}` : item);
    this.#add(item, json, line, mayBeKeys);
  }

  #add(item: BulkItem, json: string, line: number, mayBeKeys: boolean): void {
    this.#list.add(line, item);
    if (!mayBeKeys || this.#isJsonLines) return;
    const name = Object.keys(JSON.parse(json)).find((each) => !isItemField(each));
    if (name !== undefined) this.#ignored = { line, name };
  }
}

function describeBothReadings(name: string): string {
  return (
    `the object has "key" and "value", but also ${quoted(name)}, so it may be one item or an object of keys. ` +
    'To store one item and ignore its other fields, enclose the object in [ ], or name the file *.jsonl. ' +
    "To store each field as a key, use `jq -c 'to_entries[]' FILE | quorumlab bulk-set`"
  );
}

/** Returns the depth of brackets after `json`. */
function depthAfter(json: string, depthBefore: number): number {
  let depth = depthBefore;
  for (let at = 0; at < json.length; at++) {
    const character = json[at];
    if (character === '"') {
      at = endOfString(json, at);
      // A string cannot continue on the next line, so the value ends here.
      if (at >= json.length) return 0;
    } else if (character === '{' || character === '[') depth++;
    else if (character === '}' || character === ']') depth--;
  }
  return depth;
}

/** Returns null unless `json` is an object. If it is too large to parse, the caller must validate each field. */
function fieldsOf(json: string, firstLine: number): JsonField[] | null {
  if (!/^\s*\{/.test(json) || (refusalOfJson(json) === null && parseJson(json) === undefined)) return null;
  const splitter = new FieldSplitter();
  const fields: JsonField[] = [];
  for (const [at, text] of json.split('\n').entries())
    for (const field of splitter.push(text, firstLine + at)) if (fields.push(field) > FIELDS_MAX) return null;
  return splitter.state === 'closed' ? fields : null;
}
