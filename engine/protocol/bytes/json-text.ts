/**
 * A JSON value as source text, for values that `JSON.parse` and `JSON.stringify` would change: all digits of a number
 * and the order of an object's members are kept. To be written as a value it must be valid JSON, or the node refuses it.
 */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }
}

/** A whole text that is a number of JSON. */
export const JSON_NUMBER = /^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?$/;
