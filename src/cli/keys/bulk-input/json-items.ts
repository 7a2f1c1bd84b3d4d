// Reads JSON items, each on one line or indented over several, or one object whose fields are the keys.
import { readItem } from '../../../../engine/client/item-line.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { TEXT_FORMATS } from '../../../shared/text/formats.ts';
import { describeJsonMistake, lineAt } from '../../common/json-document.ts';
import { rejectForeignJson } from './foreign-json.ts';
import { failAt, type ItemList, type ItemReader, quoted, refusalOfJson } from './item-list.ts';

const CHARACTERS_MAX = TEXT_FORMATS.rows.lineCharactersMax;
const INVALID_JSON = 'invalid JSON: ';
const ITEM_FORM = 'Write each item as {"key":"a","value":1} or ["a",1]';
const FROM_PANDAS = 'If pandas wrote the file, use to_json(orient="records")';

/** The source text of a field's name, with its quotes, and of its value. */
type FieldSource = [name: string, value: string];

export class JsonItems implements ItemReader {
  readonly #list: ItemList;
  readonly #isArray: boolean;
  /** The lines of the value that is being read. */
  #pending: string[] = [];
  #pendingCharacters = 0;
  #line = 0;
  #depth = 0;
  /** Whether the next value may be an object of keys, which must be the whole input. */
  #mayBeKeys: boolean;
  #keys: { line: number; fields: FieldSource[]; reason: string } | null = null;

  constructor(list: ItemList, isArray: boolean) {
    this.#list = list;
    this.#isArray = isArray;
    this.#mayBeKeys = !isArray;
  }

  push(text: string, line: number): void {
    if (this.#pending.length === 0 && text.trim() === '') return;
    if (this.#keys !== null) failAt(this.#keys.line, `${this.#keys.reason}. ${ITEM_FORM}`);
    if (this.#pending.push(text) === 1) this.#line = line;
    this.#pendingCharacters += text.length;
    if (this.#pendingCharacters > CHARACTERS_MAX)
      failAt(this.#line, `the JSON value has no end within ${counted(CHARACTERS_MAX, 'character')}`);
    this.#depth = scan(text, this.#depth);
    if (this.#depth <= 0) this.#readPending();
  }

  finish(): void {
    if (this.#pending.length > 0) this.#readPending();
    if (this.#keys === null) return;
    const { line, fields } = this.#keys;
    for (const [name, value] of fields) {
      const item = readItem(`[${name},${value}]`);
      if (typeof item === 'string') failAt(line, `field ${quoted(JSON.parse(name))}: ${item}`);
      this.#list.add(line, item);
    }
    this.#list.notice(line, 'the object has no "key" field, so each of its fields was read as a key');
  }

  #readPending(): void {
    const [json, line, mayBeKeys] = [this.#pending.join('\n'), this.#line, this.#mayBeKeys];
    [this.#pending, this.#pendingCharacters, this.#depth, this.#mayBeKeys] = [[], 0, 0, false];
    if (this.#list.count === 0 && refusalOfJson(json) === null) rejectForeignJson(json);
    const item = readItem(json);
    if (typeof item !== 'string') {
      this.#list.add(line, item);
      return;
    }
    const fields = fieldSources(json) ?? failAt(line, this.#locateMistake(json, line, item));
    const has = (name: RegExp): boolean => fields.some(([each]) => name.test(each));
    if (has(/^"key"$/i)) this.#readCapitalized(fields, line);
    else if (!mayBeKeys || has(/^"value"$/i)) failAt(line, `${item}. ${ITEM_FORM}`);
    else if (has(/^"data"$/) && has(/^"(columns|schema)"$/)) failAt(line, `${item}. ${FROM_PANDAS}`);
    else {
      const [name] = fields.find(([, value]) => /^\[\s*\{\s*"(key|value)"\s*:/i.test(value)) ?? [];
      if (name !== undefined)
        failAt(
          line,
          `the items are inside the field ${quoted(JSON.parse(name))}. Extract them with jq -c '.[${/^"\w+"$/.test(name) ? name : '"FIELD"'}][]'`,
        );
      this.#keys = { line, fields, reason: item };
    }
  }

  /** Returns `reason`, with the cause and the line if it is a syntax error. */
  #locateMistake(json: string, line: number, reason: string): string {
    if (!reason.startsWith(INVALID_JSON)) return reason;
    // The lines of an array's element arrive joined, so only its first line is known.
    const isJoined = this.#isArray && !json.includes('\n');
    const placeOf = (at: number): string => (isJoined ? 'the item' : `line ${line + lineAt(json, at) - 1}`);
    return INVALID_JSON + describeJsonMistake(json, reason.slice(INVALID_JSON.length), placeOf);
  }

  /** Reads an item with "Key" and "Value", as PowerShell and .NET write them. */
  #readCapitalized(fields: readonly FieldSource[], line: number): void {
    const known = /^"(key|value|ttl_ms|expires_at)"$/i;
    const renamed = fields.map(([name, value]) => `${known.test(name) ? name.toLowerCase() : name}:${value}`);
    const item = readItem(`{${renamed.join(',')}}`);
    const hasColumns = renamed.some((field) => /^"key":[[{]/.test(field));
    if (typeof item === 'string') failAt(line, hasColumns ? `${item}. ${FROM_PANDAS}` : item);
    this.#list.add(line, item);
  }
}

/** Returns the depth of brackets after `json`. `onSeparator` receives the offsets that delimit the outermost fields. */
function scan(json: string, depthBefore: number, onSeparator?: (offset: number) => void): number {
  let depth = depthBefore;
  for (let at = 0; at < json.length; at++) {
    const character = json[at];
    if (character === '"') {
      for (at++; at < json.length && json[at] !== '"'; at++) if (json[at] === '\\') at++;
      // A string cannot continue on the next line, so the value ends here.
      if (at >= json.length) return 0;
    } else if (character === '{' || character === '[') depth++;
    else if (character === '}' || character === ']') {
      if (--depth === 0) onSeparator?.(at);
    } else if (depth === 1 && (character === ',' || character === ':')) onSeparator?.(at);
  }
  return depth;
}

/** Returns null unless `json` is a valid object. Values keep their source text, so that no number is rounded. */
function fieldSources(json: string): FieldSource[] | null {
  if (!/^\s*\{/.test(json) || refusalOfJson(json) !== null) return null;
  try {
    JSON.parse(json);
  } catch {
    return null;
  }
  const fields: FieldSource[] = [];
  let [from, name] = [json.indexOf('{') + 1, ''];
  scan(json, 0, (offset) => {
    const text = json.slice(from, offset).trim();
    if (json[offset] === ':') name = text;
    else if (text !== '') fields.push([name, text]);
    from = offset + 1;
  });
  return fields;
}
