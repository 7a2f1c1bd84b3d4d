// Finds the largest items of a file while it is validated, so that a node's limits can be checked before the first write.
import { textBytes } from '../protocol/bytes/byte-string.ts';
import { compact, exceededParseLimit } from '../protocol/bytes/json-source.ts';
import { JsonText } from '../protocol/bytes/json-text.ts';
import type { ClientValue } from '../protocol/json-lines/client-value.ts';
import type { ItemLimits } from '../protocol/json-lines/line.ts';
import type { BulkItem } from './client-api.ts';
import { describeComplexValue, describeKey, itemJson } from './item-line.ts';

/** An upper bound of the fields that surround one item in a request, including a session. */
const REQUEST_FIELDS_BYTES = 256;
/** An upper bound of the fields that surround the key and the value in an item. */
const ITEM_FIELDS_BYTES = 128;
/** The lowest value of the setting `lineBytesMax`. */
const LINE_BYTES_MIN = 1024;
/** The bytes that one UTF-16 code unit takes at most in UTF-8, and in JSON. */
const UTF8_GROWTH = 3;
const JSON_GROWTH = 6;

const SUBJECTS = {
  keyBytesMax: 'the name',
  valueBytesMax: 'the value',
  lineBytesMax: 'the request',
} as const;
type Setting = keyof typeof SUBJECTS;

/** The item that comes closest to one limit. */
interface Largest {
  bytes: number;
  key: BulkItem[0];
  place: string;
}

/** Returns why no node accepts the item, whatever its settings are, or null. */
export function refusalOfItem([key, value]: BulkItem): string | null {
  const limit = value instanceof JsonText ? exceededParseLimit(value.text) : null;
  return limit === null ? null : describeComplexValue(describeKey(key), limit);
}

export class ItemSizes {
  readonly #placeOf: (line: number) => string;
  readonly #largest: Record<Setting, Largest> = {
    keyBytesMax: { bytes: 0, key: '', place: '' },
    valueBytesMax: { bytes: 0, key: '', place: '' },
    lineBytesMax: { bytes: LINE_BYTES_MIN, key: '', place: '' },
  };

  /** `placeOf` names a line of the input that is being read. */
  constructor(placeOf: (line: number) => string = (line) => `line ${line}`) {
    this.#placeOf = placeOf;
  }

  /** `json` is the item as it will be sent, if the caller has that text. Only an item that may be the largest is measured. */
  add(item: BulkItem, line: number, json?: string): void {
    const { 0: key, 1: value } = item;
    const { keyBytesMax, valueBytesMax, lineBytesMax } = this.#largest;
    const written = value instanceof Uint8Array ? value : String(value);
    const valueLength = written.length;
    if (UTF8_GROWTH * key.length > keyBytesMax.bytes) this.#record(keyBytesMax, bytesOf(key), key, line);
    if (UTF8_GROWTH * valueLength > valueBytesMax.bytes && bytesOf(written) > valueBytesMax.bytes)
      this.#record(valueBytesMax, bytesOf(storedForm(value)), key, line);
    const jsonBytesMax =
      json === undefined
        ? JSON_GROWTH * (key.length + valueLength) + ITEM_FIELDS_BYTES
        : UTF8_GROWTH * json.length;
    if (jsonBytesMax + REQUEST_FIELDS_BYTES > lineBytesMax.bytes)
      this.#record(lineBytesMax, bytesOf(json ?? itemJson(item)) + REQUEST_FIELDS_BYTES, key, line);
  }

  /** Returns a message with the line and the key of an item that exceeds the limits, or null. */
  refusal(limits: ItemLimits): string | null {
    for (const setting of Object.keys(SUBJECTS) as Setting[]) {
      const { bytes, key, place } = this.#largest[setting];
      if (bytes > limits[setting])
        return `${place}: ${SUBJECTS[setting]} of ${describeKey(key)} takes ${bytes} bytes, which is over the node's limit of ${limits[setting]}. Raise the setting ${setting}, or remove the item`;
    }
    return null;
  }

  #record(largest: Largest, bytes: number, key: BulkItem[0], line: number): void {
    if (bytes > largest.bytes) Object.assign(largest, { bytes, key, place: this.#placeOf(line) });
  }
}

/** A node stores JSON without its white space, and a JSON string as its text. */
function storedForm(value: ClientValue): string | Uint8Array {
  if (typeof value === 'string' || value instanceof Uint8Array) return value;
  const json = compact(String(value));
  return json.startsWith('"') ? JSON.parse(json) : json;
}

function bytesOf(data: string | Uint8Array): number {
  return typeof data === 'string' ? textBytes(data) : data.length;
}
