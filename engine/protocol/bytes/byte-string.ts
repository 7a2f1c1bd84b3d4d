// Byte strings: conversions from and to text and Uint8Array. All of it is plain JavaScript; Node.js installs faster
// versions of what works on many bytes at a time.

/** Each char code is one byte, from 0 to 255. */
export type ByteString = string;

/** A platform-specific implementation of the byte string conversions. */
export interface ByteStringCodec {
  /** Returns whether every char code is below 0x80. */
  isAscii(text: string): boolean;
  /** Returns the length of `text` in UTF-8. */
  textBytes(text: string): number;
  /** Encodes `text` as UTF-8. A lone surrogate becomes U+FFFD. */
  fromText(text: string): ByteString;
  /** Decodes UTF-8, keeping a leading U+FEFF. Returns null for invalid UTF-8. */
  toText(value: ByteString): string | null;
  /** Writes one byte per character at `offset`. The caller must ensure that they fit. */
  write(target: Uint8Array, offset: number, value: ByteString): void;
  /** Copies the bytes `[start, end)` into a string that retains no other memory. */
  read(source: Uint8Array, start: number, end: number): ByteString;
}

// For strings up to these lengths, a loop in JavaScript is faster than a call to the host's function.
const SHORT_ASCII_CHECK = 8;
const SHORT_WRITE = 16;
const SHORT_READ = 8;
/** Arguments of one String.fromCharCode call. The JavaScript engine takes some 100,000 at most. */
const READ_SLICE = 4096;

const encoder = new TextEncoder();
// ignoreBOM keeps U+FEFF: a value must come back byte for byte.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function isAsciiLoop(text: string): boolean {
  for (let at = 0; at < text.length; at++) {
    if (text.charCodeAt(at) > 0x7f) return false;
  }
  return true;
}

function writeLoop(target: Uint8Array, offset: number, value: ByteString): void {
  for (let at = 0; at < value.length; at++) target[offset + at] = value.charCodeAt(at);
}

/** For up to SHORT_READ bytes: four at a time, which is faster than `readSlices`. */
function readShort(source: Uint8Array, start: number, end: number): ByteString {
  let text = '';
  let at = start;
  for (; at + 4 <= end; at += 4) {
    text += String.fromCharCode(
      source[at] as number,
      source[at + 1] as number,
      source[at + 2] as number,
      source[at + 3] as number,
    );
  }
  for (; at < end; at++) text += String.fromCharCode(source[at] as number);
  return text;
}

function readSlices(source: Uint8Array, start: number, end: number): ByteString {
  if (end - start <= READ_SLICE) {
    return String.fromCharCode.apply(null, source.subarray(start, end) as unknown as number[]);
  }
  const slices: string[] = [];
  for (let at = start; at < end; at += READ_SLICE) {
    const slice = source.subarray(at, Math.min(end, at + READ_SLICE));
    slices.push(String.fromCharCode.apply(null, slice as unknown as number[]));
  }
  return slices.join('');
}

function toTextPure(value: ByteString): string | null {
  const bytes = new Uint8Array(value.length);
  writeLoop(bytes, 0, value);
  return decodeUtf8(bytes);
}

/** Returns null if the bytes are not UTF-8. A leading U+FEFF is kept. */
export function decodeUtf8(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes);
  } catch {
    return null; // `fatal` throws on exactly one thing: bytes that are not UTF-8.
  }
}

export const PURE_BYTE_STRING_CODEC: ByteStringCodec = {
  isAscii: isAsciiLoop,
  textBytes: (text) => encoder.encode(text).length,
  fromText(text) {
    const bytes = encoder.encode(text);
    return readSlices(bytes, 0, bytes.length);
  },
  toText: toTextPure,
  write: writeLoop,
  read: readSlices,
};

let codec = PURE_BYTE_STRING_CODEC;

/** Installs a faster codec. Call it once at process startup. */
export function installByteStringCodec(faster: ByteStringCodec): void {
  codec = faster;
}

function isAscii(text: string): boolean {
  return text.length <= SHORT_ASCII_CHECK ? isAsciiLoop(text) : codec.isAscii(text);
}

/** Encodes `text` as UTF-8. A lone surrogate becomes U+FFFD; check `text.isWellFormed()` first to prevent that. */
export function byteStringFromText(text: string): ByteString {
  return isAscii(text) ? text : codec.fromText(text);
}

/** Returns the length of `text` in UTF-8. */
export function textBytes(text: string): number {
  return codec.textBytes(text);
}

/** Decodes UTF-8. Returns null for invalid UTF-8. */
export function textFromByteString(value: ByteString): string | null {
  return isAscii(value) ? value : codec.toText(value);
}

/** Writes the bytes at `offset` and returns the offset after them. Throws RangeError when they do not fit. */
export function writeByteString(target: Uint8Array, offset: number, value: ByteString): number {
  const end = offset + value.length;
  if (end > target.length) throw new RangeError(`${value.length} bytes at ${offset} of ${target.length}`);
  if (value.length <= SHORT_WRITE) writeLoop(target, offset, value);
  else codec.write(target, offset, value);
  return end;
}

/** Returns the bytes `[start, end)` as a byte string. Throws RangeError if the range is outside `source`. */
export function readByteString(source: Uint8Array, start = 0, end = source.length): ByteString {
  if (start < 0 || start > end || end > source.length) {
    throw new RangeError(`[${start}, ${end}) of ${source.length} bytes`);
  }
  return end - start <= SHORT_READ ? readShort(source, start, end) : codec.read(source, start, end);
}

/** Copies the bytes into a new array. */
export function bytesFromByteString(value: ByteString): Uint8Array {
  const bytes = new Uint8Array(value.length);
  writeByteString(bytes, 0, value);
  return bytes;
}

/** Returns at most `bytesMax` leading bytes, without splitting a UTF-8 character. */
export function truncateBytes(bytes: ByteString, bytesMax: number): ByteString {
  let end = bytesMax;
  while (end > Math.max(0, bytesMax - 3) && /[\x80-\xbf]/.test(bytes.charAt(end))) end -= 1;
  return bytes.slice(0, end);
}
