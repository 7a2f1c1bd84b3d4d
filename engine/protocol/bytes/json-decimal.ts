import { brandClass } from './class-brand.ts';
import { JSON_NUMBER } from './json-text.ts';

/**
 * A JSON number that a double would round. The client compares and writes it with all its digits. In arithmetic and in
 * `JSON.stringify`, it converts to the nearest double.
 */
export class JsonDecimal extends Number {
  readonly text: string;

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
