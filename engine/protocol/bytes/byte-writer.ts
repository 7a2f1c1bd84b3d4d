// A growing buffer for binary encoders that do not know beforehand how many bytes they will write.

import { varintBytes, writeVarint } from './byte-reader.ts';
import type { ByteString } from './byte-string.ts';
import { writeByteString } from './byte-string.ts';
import { writeU32, writeU48, writeU53 } from './little-endian.ts';

export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;

  constructor(bytesExpected: number) {
    this.#bytes = new Uint8Array(bytesExpected);
  }

  get length(): number {
    return this.#length;
  }

  /** Makes room for `count` more bytes and returns where they begin. May replace `#bytes`: call it before using that. */
  #grow(count: number): number {
    const start = this.#length;
    const length = start + count;
    if (length > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(length, this.#bytes.length * 2));
      grown.set(this.#bytes.subarray(0, start));
      this.#bytes = grown;
    }
    this.#length = length;
    return start;
  }

  u8(value: number): void {
    const at = this.#grow(1);
    this.#bytes[at] = value;
  }

  u32(value: number): void {
    const at = this.#grow(4);
    writeU32(this.#bytes, at, value);
  }

  u48(value: number): void {
    const at = this.#grow(6);
    writeU48(this.#bytes, at, value);
  }

  u53(value: number): void {
    const at = this.#grow(8);
    writeU53(this.#bytes, at, value);
  }

  varint(value: number): void {
    const at = this.#grow(varintBytes(value));
    writeVarint(this.#bytes, at, value);
  }

  byteString(value: ByteString): void {
    const at = this.#grow(value.length);
    writeByteString(this.#bytes, at, value);
  }

  /** A varint length, then as many bytes: what ByteReader.lengthAndByteString reads. */
  lengthAndByteString(value: ByteString): void {
    this.varint(value.length);
    this.byteString(value);
  }

  /** Appends the bytes `source[start, end)`. */
  raw(source: Uint8Array, start: number, end: number): void {
    const at = this.#grow(end - start);
    this.#bytes.set(source.subarray(start, end), at);
  }

  /** Appends `value` as `codec` writes it: `codec.bytes` tells how many bytes that takes. */
  field<Value>(
    codec: { bytes(value: Value): number; write(into: Uint8Array, offset: number, value: Value): unknown },
    value: Value,
  ): void {
    const at = this.#grow(codec.bytes(value));
    codec.write(this.#bytes, at, value);
  }

  /** Starts again at the beginning of the same buffer: the bytes that `take` returned are overwritten. */
  clear(): void {
    this.#length = 0;
  }

  /** What was written, as a view that is valid until the writer is used again. */
  take(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }
}
