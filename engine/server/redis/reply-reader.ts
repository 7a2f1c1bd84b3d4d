// Splits a byte stream into RESP replies without decoding them. For clients in simulations and tests.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { readByteString } from '../../protocol/bytes/byte-string.ts';

const NOTHING = new Uint8Array(0);
const CARRIAGE_RETURN = 0x0d;
const HEADER_BYTES_MAX = 64 * 1024;

const SIMPLE = new Set('+-:,(#_');
const BLOB = new Set('$=!');
const LIST = new Set('*~>');
const PAIRS = new Set('%|');

export class RespReplyReader {
  /** The stream is not RESP, or a reply is too large. Nothing more can be read from it. */
  broken = false;
  readonly #replyBytesMax: number;
  #buffer: Uint8Array = NOTHING;
  #start = 0;
  #at = 0;
  #end = 0;
  /** Values that are missing until the reply is complete; 0 between replies. */
  #missing = 0;

  constructor(replyBytesMax: number) {
    this.#replyBytesMax = replyBytesMax;
  }

  feed(bytes: Uint8Array): void {
    const held = this.#end - this.#start;
    if (held === 0) {
      this.#buffer = bytes;
      this.#start = this.#at = 0;
      this.#end = bytes.length;
      return;
    }
    if (this.#end + bytes.length > this.#buffer.length || this.#start > 0) {
      const buffer = new Uint8Array(Math.max(held + bytes.length, held * 2));
      buffer.set(this.#buffer.subarray(this.#start, this.#end));
      this.#buffer = buffer;
      this.#at -= this.#start;
      this.#start = 0;
      this.#end = held;
    }
    this.#buffer.set(bytes, this.#end);
    this.#end += bytes.length;
    if (this.#end > this.#replyBytesMax) this.broken = true;
  }

  /** The next whole reply, or null when more bytes are needed or the stream is broken. */
  next(): ByteString | null {
    if (this.broken || this.#at >= this.#end) return null;
    if (this.#missing === 0) this.#missing = 1;
    while (this.#missing > 0) {
      const end = this.#skipValue();
      if (end === -1) return null;
      this.#at = end;
    }
    const reply = readByteString(this.#buffer, this.#start, this.#at);
    this.#start = this.#at;
    return reply;
  }

  /** Returns the end of the value at `#at`, or of its header when it is an array or a map. -1: more bytes are needed. */
  #skipValue(): number {
    if (this.#at >= this.#end) return -1;
    const type = String.fromCharCode(this.#buffer[this.#at] as number);
    if (!SIMPLE.has(type) && !BLOB.has(type) && !LIST.has(type) && !PAIRS.has(type)) {
      this.broken = true;
      return -1;
    }
    const lineEnd = this.#buffer.indexOf(CARRIAGE_RETURN, this.#at);
    if (lineEnd === -1 || lineEnd + 1 >= this.#end) {
      this.broken ||= this.#end - this.#at > HEADER_BYTES_MAX;
      return -1;
    }
    const end = lineEnd + 2;
    if (SIMPLE.has(type)) {
      this.#missing--;
      return end;
    }
    const count = Number(readByteString(this.#buffer, this.#at + 1, lineEnd));
    if (!Number.isSafeInteger(count)) {
      this.broken = true;
      return -1;
    }
    if (BLOB.has(type)) {
      const blobEnd = count < 0 ? end : end + count + 2;
      if (blobEnd > this.#end) return -1;
      this.#missing--;
      return blobEnd;
    }
    // An attribute (`|`) is followed by the value that it describes, so it does not count as a value itself.
    this.#missing += Math.max(0, PAIRS.has(type) ? count * 2 : count) - (type === '|' ? 0 : 1);
    return end;
  }
}
