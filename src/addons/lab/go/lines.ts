// Splits a stream of untrusted bytes into lines of bounded length.
import { StringDecoder } from 'node:string_decoder';

export class LineSplitter {
  readonly #decoder = new StringDecoder('utf8');
  readonly #lengthMax: number;
  #rest = '';

  /** A line that grows past `lengthMax` is returned in several parts. */
  constructor(lengthMax: number) {
    this.#lengthMax = lengthMax;
  }

  push(chunk: Buffer): string[] {
    const lines = (this.#rest + this.#decoder.write(chunk)).split('\n');
    this.#rest = lines.pop() ?? '';
    if (this.#rest.length > this.#lengthMax) lines.push(...this.end());
    return lines;
  }

  /** Returns the unterminated last line, if there is one. */
  end(): string[] {
    const rest = this.#rest;
    this.#rest = '';
    return rest === '' ? [] : [rest];
  }
}
