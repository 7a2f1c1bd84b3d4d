// Writes UTF-8 bytes as JSON without decoding them. The escapes are those of JSON.stringify.

const NOT_ASCII = 0;
const PLAIN = 1;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
/** The length of `\u0000`. */
export const ESCAPE_BYTES_MAX = 6;

const SPELLINGS = Array.from({ length: 0x80 }, (_, byte) =>
  JSON.stringify(String.fromCharCode(byte)).slice(1, -1),
);
/** For each byte, its length in the output, or NOT_ASCII. */
export const IN_STRING = Uint8Array.from(
  { length: 0x100 },
  (_, byte) => SPELLINGS[byte]?.length ?? NOT_ASCII,
);
export const VERBATIM = IN_STRING.map((length) => Math.min(length, PLAIN));
/** The last two characters of each escape. */
const BEFORE_LAST = Uint8Array.from(SPELLINGS, (spelling) => spelling.charCodeAt(spelling.length - 2));
const LAST = Uint8Array.from(SPELLINGS, (spelling) => spelling.charCodeAt(spelling.length - 1));

/** Shorter text is copied faster byte by byte than with `TypedArray.set`. */
const BLOCK_BYTES_MIN = 48;
const ONES = 0x01010101;
const HIGH_BITS = 0x80808080;

/** Returns the length that `copyText` writes for valid UTF-8. */
export function copiedLength(source: Uint8Array, start: number, end: number, lengths: Uint8Array): number {
  let total = 0;
  for (let from = start; from < end; from++) total += lengths[source[from] as number] || 1;
  return total;
}

/** Two views of the same memory. */
export interface TextTarget {
  bytes: Uint8Array;
  words: DataView;
}

export function textTarget(length: number): TextTarget {
  const bytes = new Uint8Array(length);
  return { bytes, words: new DataView(bytes.buffer) };
}

/**
 * Copies `source[start, end)` to `target`, which must have room. `lengths` is IN_STRING or VERBATIM. Returns the offset
 * after the copy, or -1 if the bytes are not UTF-8.
 */
export function copyText(
  source: Uint8Array,
  start: number,
  end: number,
  lengths: Uint8Array,
  text: TextTarget,
  offset: number,
): number {
  const target = text.bytes;
  let to = offset;
  if (end - start >= BLOCK_BYTES_MIN) {
    // Most text needs no change, so it is copied first and then checked.
    target.set(source.subarray(start, end), offset);
    to = endOfUnchanged(text, offset, offset + end - start, lengths);
  }
  for (let from = start + to - offset; from < end; ) {
    const byte = source[from] as number;
    const length = lengths[byte] as number;
    if (length === PLAIN) {
      target[to++] = byte;
      from++;
    } else if (length === NOT_ASCII) {
      const next = endOfCharacter(source, from, end);
      if (next < 0) return -1;
      while (from < next) target[to++] = source[from++] as number;
    } else {
      target[to++] = BACKSLASH;
      if (length === ESCAPE_BYTES_MAX) {
        target[to++] = 0x75; // u
        target[to++] = 0x30;
        target[to++] = 0x30;
        target[to++] = BEFORE_LAST[byte] as number;
      }
      target[to++] = LAST[byte] as number;
      from++;
    }
  }
  return to;
}

/** Returns the offset of the first character that needs an escape or is malformed, or else `end`. */
function endOfUnchanged(
  { bytes, words }: TextTarget,
  start: number,
  end: number,
  lengths: Uint8Array,
): number {
  let at = endOfPlainWords(words, start, end, lengths === IN_STRING);
  while (at < end) {
    const length = lengths[bytes[at] as number];
    const next = length === PLAIN ? at + 1 : length === NOT_ASCII ? endOfCharacter(bytes, at, end) : -1;
    if (next < 0) break;
    at = next;
  }
  return at;
}

/** Returns the offset of the first incomplete word, or of the first with a byte that is not ASCII or needs an escape. */
function endOfPlainWords(words: DataView, start: number, end: number, isInString: boolean): number {
  let at = start;
  for (; at + 4 <= end; at += 4) {
    const word = words.getInt32(at, true);
    // In a word of ASCII bytes, a subtraction sets a high bit only if a byte is below the subtracted one.
    const escapes =
      (word - 0x20 * ONES) | ((word ^ (QUOTE * ONES)) - ONES) | ((word ^ (BACKSLASH * ONES)) - ONES);
    if (((isInString ? word | escapes : word) & HIGH_BITS) !== 0) break;
  }
  return at;
}

/** Returns the offset after the multibyte character at `start`, or -1 if it is malformed (Unicode, table 3-7). */
function endOfCharacter(source: Uint8Array, start: number, end: number): number {
  const first = source[start] as number;
  const next = start + (first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4);
  if (first < 0xc2 || first > 0xf4 || next > end) return -1;
  // The range of the second byte excludes overlong forms, surrogates and code points above U+10FFFF.
  const second = source[start + 1] as number;
  if (second < (first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80)) return -1;
  if (second > (first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf)) return -1;
  for (let at = start + 2; at < next; at++) if (((source[at] as number) & 0xc0) !== 0x80) return -1;
  return next;
}
