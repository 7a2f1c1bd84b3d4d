// Reads one JSON object whose fields are the keys. A large one is streamed, because it may not fit in memory.
import { readItem } from '../../../../engine/client/item-line.ts';
import { counted } from '../../../analysis/model/counted.ts';
import type { LineBatches } from '../../../shared/text/read-text.ts';
import { failAt, HELD_CHARACTERS_MAX, type ItemList, quoted } from './item-list.ts';
import { FieldSplitter, type JsonField, LINE_OVERHEAD_CHARACTERS } from './json-fields.ts';

export const ITEM_FORM = 'Write each item as {"key":"a","value":1} or ["a",1]';
export const READ_AS_KEYS = 'the object has no "key" field, so each of its fields was read as a key';
/** An object with such a field is an item. */
const ITEM_FIELD = /^"(key|value)"$/i;
/** An object is large with this many fields, or with a few long ones. The files of other tools have fewer. */
const MANY_FIELDS = 1000;
const FEW_FIELDS = 8;
const LONG_CHARACTERS = 8 * 1024 * 1024;

export function addField(list: ItemList, { line, name, value }: JsonField): void {
  if (/^\[\s*\{\s*"(key|value)"\s*:/i.test(value))
    failAt(
      line,
      `the items are inside the field ${quotedName(name)}. Extract them with jq -c '.[${/^"\w+"$/.test(name) ? name : '"FIELD"'}][]'`,
    );
  if (ITEM_FIELD.test(name)) failAt(line, `an object of keys cannot have the field ${name}. ${ITEM_FORM}`);
  if (name === '' && value === '')
    failAt(line, 'invalid JSON: a comma has no field after it. Remove the comma');
  if (value === '') failAt(line, `invalid JSON: expected "name": value, but found ${quoted(name)}`);
  const item = readItem(`{"key":${name},"value":${value}}`);
  if (typeof item === 'string')
    failAt(line, `field ${quotedName(name)}: ${item.replace(/( in JSON)? at position \d+.*/, '')}`);
  list.add(line, item);
}

function quotedName(name: string): string {
  return quoted(name.replace(/^"|"$/g, ''));
}

/**
 * Yields the lines unchanged, unless they start a large object of keys. Then it adds the fields to `list`, and yields an
 * empty batch whenever the caller should take them.
 */
export async function* withoutLargeObject(batches: LineBatches, list: ItemList): LineBatches {
  let object: LargeObject | null | undefined;
  let number = 0;
  for await (const lines of batches) {
    if (object === null) {
      yield lines;
      continue;
    }
    for (const [at, text] of lines.entries()) {
      number++;
      if (object === undefined && text.trim() === '') {
        yield [text];
        continue;
      }
      object ??= /^\s*\{/.test(text) ? new LargeObject(list, number) : null;
      for (const _ of object?.push(text, number) ?? []) yield [];
      if (object !== null && !object.isRuledOut) continue;
      yield (object?.heldLines ?? [text]).concat(lines.slice(at + 1));
      object = null;
      break;
    }
    if (object?.isLarge) yield [];
  }
  if (object?.isLarge) object.finish();
  else if (object) yield object.heldLines;
}

/** The first object of the input. Its lines are held until it is known to be a large object of keys, or not to be one. */
class LargeObject {
  readonly heldLines: string[] = [];
  isLarge = false;
  isRuledOut = false;
  readonly #list: ItemList;
  readonly #firstLine: number;
  readonly #splitter = new FieldSplitter();
  readonly #heldFields: JsonField[] = [];
  #heldCharacters = 0;

  constructor(list: ItemList, firstLine: number) {
    this.#list = list;
    this.#firstLine = firstLine;
  }

  /** Pauses after each group of fields, because one line may hold millions. */
  *push(text: string, line: number): Generator<void, void, undefined> {
    if (!this.isLarge) this.heldLines.push(text);
    this.#heldCharacters += text.length + LINE_OVERHEAD_CHARACTERS;
    for (const field of this.#splitter.push(text, line)) {
      if (this.isLarge) addField(this.#list, field);
      else this.#hold(field);
      if (this.isRuledOut) return;
      if (this.#list.items.length >= MANY_FIELDS) yield;
    }
    const { state, fieldLine, heldCharacters } = this.#splitter;
    if (!this.isLarge) this.isRuledOut = state !== 'open' || this.#heldCharacters > HELD_CHARACTERS_MAX;
    else if (state === 'broken') failAt(line, 'invalid JSON: a string or a bracket is not closed properly');
    else if (state === 'followed') failAt(line, `text follows the object of keys. ${ITEM_FORM}`);
    else if (heldCharacters > HELD_CHARACTERS_MAX)
      failAt(fieldLine, `the field has no end within ${counted(HELD_CHARACTERS_MAX, 'character')}`);
  }

  finish(): void {
    if (this.#splitter.state === 'open')
      failAt(this.#firstLine, 'the JSON object has no closing brace, so the file may be truncated');
    this.#list.notice(this.#firstLine, READ_AS_KEYS);
  }

  #hold(field: JsonField): void {
    const fields = this.#heldFields.push(field);
    this.isRuledOut = ITEM_FIELD.test(field.name);
    const fieldsMin = this.#heldCharacters > LONG_CHARACTERS ? FEW_FIELDS : MANY_FIELDS;
    if (this.isRuledOut || fields < fieldsMin) return;
    this.isLarge = true;
    this.heldLines.length = 0;
    for (const each of this.#heldFields.splice(0)) addField(this.#list, each);
  }
}
