// Codecs put together from those of their parts: one description gives size, writer and reader of a value. For
// commands and results off the hot path; the hot ones are written out by hand.

import { type ByteReader, varintBytes, writeVarint } from '../bytes/byte-reader.ts';
import { type ByteString, writeByteString } from '../bytes/byte-string.ts';
import { readU53, writeU48, writeU53 } from '../bytes/little-endian.ts';

/** A codec in which each value has exactly one encoding. `read` throws DecodeError for any other input. */
export interface FieldCodec<Value> {
  bytes(value: Value): number;
  /** Writes the value and returns the offset after it. */
  write(bytes: Uint8Array, offset: number, value: Value): number;
  read(reader: ByteReader): Value;
}

/** A codec for each field, in encoding order. */
export type Layout<Shape> = { readonly [Name in keyof Shape]-?: FieldCodec<Shape[Name]> };

export const flag: FieldCodec<boolean> = {
  bytes: () => 1,
  write(bytes, offset, value) {
    bytes[offset] = value ? 1 : 0;
    return offset + 1;
  },
  read(reader) {
    const byte = reader.u8();
    return byte > 1 ? reader.fail(`invalid flag ${byte}`) : byte === 1;
  },
};

/** Encodes one of `words` as its position in the list. New words must be added at the end. */
export function choice<Word extends string>(words: readonly Word[]): FieldCodec<Word> {
  return {
    bytes: () => 1,
    write(bytes, offset, value) {
      bytes[offset] = words.indexOf(value);
      return offset + 1;
    },
    read(reader) {
      const byte = reader.u8();
      return words[byte] ?? reader.fail(`invalid value ${byte} for a field with ${words.length} choices`);
    },
  };
}

/** Encodes an unsigned integer below 2^32. */
export const varint: FieldCodec<number> = {
  bytes: varintBytes,
  write: writeVarint,
  read: (reader) => reader.varint(),
};

export const u48: FieldCodec<number> = {
  bytes: () => 6,
  write(bytes, offset, value) {
    writeU48(bytes, offset, value);
    return offset + 6;
  },
  read: (reader) => reader.u48(),
};

/** Encodes a safe integer as its magnitude and sign. */
export const signed: FieldCodec<number> = {
  bytes: () => 9,
  write(bytes, offset, value) {
    bytes[offset] = value < 0 ? 1 : 0;
    writeU53(bytes, offset + 1, Math.abs(value));
    return offset + 9;
  },
  read(reader) {
    const negative = flag.read(reader);
    const size = readU53(reader.bytes, reader.skip(8));
    if (!Number.isSafeInteger(size) || (negative && size === 0)) reader.fail('invalid integer');
    return negative ? -size : size;
  },
};

export const byteString: FieldCodec<ByteString> = {
  bytes: (value) => varintBytes(value.length) + value.length,
  write: (bytes, offset, value) => writeByteString(bytes, writeVarint(bytes, offset, value.length), value),
  read: (reader) => reader.lengthAndByteString(),
};

export function optional<Value>(codec: FieldCodec<Value>): FieldCodec<Value | null> {
  return {
    bytes: (value) => (value === null ? 1 : 1 + codec.bytes(value)),
    write(bytes, offset, value) {
      const at = flag.write(bytes, offset, value !== null);
      return value === null ? at : codec.write(bytes, at, value);
    },
    read: (reader) => (flag.read(reader) ? codec.read(reader) : null),
  };
}

/** Encodes a list. `bytesMin` is the minimum size of an item, which bounds the allocation for a corrupt count. */
export function list<Value>(codec: FieldCodec<Value>, bytesMin: number): FieldCodec<readonly Value[]> {
  return {
    bytes(values) {
      let bytes = varintBytes(values.length);
      for (const value of values) bytes += codec.bytes(value);
      return bytes;
    },
    write(bytes, offset, values) {
      let at = writeVarint(bytes, offset, values.length);
      for (const value of values) at = codec.write(bytes, at, value);
      return at;
    },
    read(reader) {
      const count = reader.varint();
      if (count * bytesMin > reader.left) reader.fail(`${count} items do not fit in ${reader.left} bytes`);
      const values: Value[] = [];
      for (let at = 0; at < count; at++) values.push(codec.read(reader));
      return values;
    },
  };
}

/** Encodes the fields of an object in sequence. */
export function fields<Shape extends object>(layout: Layout<Shape>): FieldCodec<Shape> {
  // Object.entries loses the type of each single field.
  const entries = Object.entries(layout) as [keyof Shape, FieldCodec<unknown>][];
  return {
    bytes(value) {
      let bytes = 0;
      for (const [name, codec] of entries) bytes += codec.bytes(value[name]);
      return bytes;
    },
    write(bytes, offset, value) {
      let at = offset;
      for (const [name, codec] of entries) at = codec.write(bytes, at, value[name]);
      return at;
    },
    read(reader) {
      const value: Partial<Record<keyof Shape, unknown>> = {};
      for (const [name, codec] of entries) value[name] = codec.read(reader);
      return value as Shape;
    },
  };
}

type Tagged = { type: string };
type FieldsOf<Union extends Tagged, Type extends Union['type']> = Omit<
  Extract<Union, { type: Type }>,
  'type'
>;

/** The permanent code and the field layout of each variant of a union. */
export type Alternatives<Union extends Tagged> = {
  readonly [Type in Union['type']]: { code: number; layout: Layout<FieldsOf<Union, Type>> };
};

/** Encodes a union discriminated by `type`: a one-byte code, then the fields. */
export function union<Union extends Tagged>(what: string, alternatives: Alternatives<Union>) {
  const byType = new Map<string, { code: number; codec: FieldCodec<object> }>();
  const byCode = new Map<number, { type: string; codec: FieldCodec<object> }>();
  for (const [type, { code, layout }] of Object.entries<{ code: number; layout: object }>(alternatives)) {
    const codec = fields(layout as Layout<object>);
    const other = byCode.get(code);
    if (other !== undefined)
      throw new Error(`${type} needs another code: ${code} of ${what} is ${other.type}`);
    byType.set(type, { code, codec });
    byCode.set(code, { type, codec });
  }
  const entryOf = (value: Union) => {
    const entry = byType.get(value.type);
    if (entry === undefined) throw new RangeError(`no encoding of ${what} ${value.type}`);
    return entry;
  };
  const codeOf = (value: Union): number => entryOf(value).code;
  /** The fields alone. */
  const fieldBytes = (value: Union): number => entryOf(value).codec.bytes(value);
  const writeFields = (bytes: Uint8Array, offset: number, value: Union): number =>
    entryOf(value).codec.write(bytes, offset, value);
  const readFields = (reader: ByteReader, code: number): Union => {
    const entry = byCode.get(code) ?? reader.fail(`unknown code ${code} of ${what}`);
    return { type: entry.type, ...entry.codec.read(reader) } as Union;
  };
  return {
    ...{ codeOf, fieldBytes, writeFields, readFields },
    bytes: (value: Union): number => 1 + fieldBytes(value),
    write(bytes: Uint8Array, offset: number, value: Union): number {
      bytes[offset] = codeOf(value);
      return writeFields(bytes, offset + 1, value);
    },
    read: (reader: ByteReader): Union => readFields(reader, reader.u8()),
  };
}
