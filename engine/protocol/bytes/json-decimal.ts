import { brandClass } from './class-brand.ts';
import { JSON_NUMBER } from './json-text.ts';

/** Identifies a copy of a JsonDecimal's fields. JSON cannot hold a symbol, so no stored object has this value. */
export const DECIMAL_MARK: symbol = Symbol.for('quorumlab.JsonDecimal');

/**
 * A JSON number that a double would round. The client compares and writes it with all its digits. In arithmetic and in
 * `JSON.stringify`, it converts to the nearest double.
 */
export class JsonDecimal extends Number {
  readonly text: string;
  /** Is enumerable, so that the client still writes a number after a spread or a recursive copy. */
  readonly mark: symbol = DECIMAL_MARK;

  constructor(text: string) {
    super(text);
    this.text = String(text);
    if (!JSON_NUMBER.test(this.text)) throw new TypeError(`"${text}" is not a JSON number, such as 0.1`);
  }

  /** Returns all digits, or with a radix, the digits of the double. */
  override toString(radix?: number): string {
    return radix === undefined ? this.text : super.toString(radix);
  }
}
brandClass(JsonDecimal, 'JsonDecimal');

/** Returns whether `value` is a JsonDecimal, or a copy of one that has no other fields. */
export function isDecimalOrCopy(value: unknown): value is Pick<JsonDecimal, 'text' | 'mark'> {
  if (value instanceof JsonDecimal) return true;
  const copy = value as Partial<JsonDecimal> | null | undefined;
  if (copy?.mark !== DECIMAL_MARK) return false;
  return typeof copy.text === 'string' && JSON_NUMBER.test(copy.text) && Object.keys(copy).length === 2;
}
