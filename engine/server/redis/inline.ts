// Splits an inline command, a line such as a person types it, into arguments as Redis does: separated by white space; in
// "double quotes" with the escapes \n \r \t \b \a \xHH and \<any>; in 'single quotes' with \' only. After a closing quote
// there must be white space.
import { readByteString } from '../../protocol/bytes/byte-string.ts';

export interface InlineLine {
  /** The arguments, one after the other. */
  bytes: Uint8Array;
  /** Where each argument ends in `bytes`. */
  ends: number[];
}

const HTTP_VERSION_BYTES_MAX = 16;

const COLON = 0x3a;
const DOUBLE_QUOTE = 0x22;
const SINGLE_QUOTE = 0x27;
const BACKSLASH = 0x5c;
const LOWER_X = 0x78;

const ESCAPES = new Map([
  [0x6e, 0x0a],
  [0x72, 0x0d],
  [0x74, 0x09],
  [0x62, 0x08],
  [0x61, 0x07],
]);

function isSpace(byte: number): boolean {
  return byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);
}

/** A NUL too, because Redis is written in C. */
function endsWord(byte: number): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09 || byte === 0;
}

function hexDigit(byte: number | undefined): number {
  if (byte === undefined) return -1;
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const lower = byte | 0x20;
  return lower >= 0x61 && lower <= 0x66 ? lower - 0x57 : -1;
}

/** Splits the bytes from `start` to before `end`, which hold no line end. Null when quotes are unbalanced. */
export function splitInline(source: Uint8Array, start: number, end: number): InlineLine | null {
  // The arguments are never longer than their line.
  const bytes = new Uint8Array(end - start);
  const ends: number[] = [];
  let used = 0;
  let at = start;
  while (at < end) {
    if (isSpace(source[at] as number)) {
      at++;
      continue;
    }
    for (; at < end; ) {
      const byte = source[at] as number;
      if (endsWord(byte)) break;
      if (byte !== DOUBLE_QUOTE && byte !== SINGLE_QUOTE) {
        bytes[used++] = byte;
        at++;
        continue;
      }
      const quoted = byte === DOUBLE_QUOTE ? readDouble : readSingle;
      const after = quoted(source, at + 1, end, (value) => {
        bytes[used++] = value;
      });
      if (after === -1 || (after < end && !isSpace(source[after] as number))) return null;
      at = after;
      break;
    }
    ends.push(used);
    if (at < end && source[at] === 0) break;
  }
  return { bytes, ends };
}

/**
 * True when the line is the first one or a header of an HTTP request. Any web page can make a browser send a request to a
 * port of this machine, and choose most of what follows the first line. So nothing of it may run as a command.
 */
export function looksLikeHttp({ bytes, ends }: InlineLine): boolean {
  const end = ends.at(-1) ?? 0;
  const lastWord = readByteString(bytes, Math.max(ends.at(-2) ?? 0, end - HTTP_VERSION_BYTES_MAX), end);
  return /^HTTP\/[\d.]+$/i.test(lastWord) || bytes[(ends[0] ?? 0) - 1] === COLON;
}

/** Returns the position after the closing quote, or -1 when there is none. */
function readDouble(source: Uint8Array, begin: number, end: number, put: (byte: number) => void): number {
  for (let at = begin; at < end; at++) {
    const byte = source[at] as number;
    if (byte === DOUBLE_QUOTE) return at + 1;
    if (byte !== BACKSLASH || at + 1 >= end) {
      put(byte);
      continue;
    }
    const escaped = source[at + 1] as number;
    const high = at + 3 < end ? hexDigit(source[at + 2]) : -1;
    const low = at + 3 < end ? hexDigit(source[at + 3]) : -1;
    if (escaped === LOWER_X && high >= 0 && low >= 0) {
      put(high * 16 + low);
      at += 3;
    } else {
      put(ESCAPES.get(escaped) ?? escaped);
      at += 1;
    }
  }
  return -1;
}

function readSingle(source: Uint8Array, begin: number, end: number, put: (byte: number) => void): number {
  for (let at = begin; at < end; at++) {
    const byte = source[at] as number;
    if (byte === SINGLE_QUOTE) return at + 1;
    if (byte === BACKSLASH && at + 1 < end && source[at + 1] === SINGLE_QUOTE) {
      put(SINGLE_QUOTE);
      at++;
    } else {
      put(byte);
    }
  }
  return -1;
}

/** Returns the explanation for a rejected command that looks like JSON, or null for any other. */
export function jsonHint(command: string): string | null {
  if (!/^\s*[{[]/.test(command)) return null;
  return "this connection speaks the Redis protocol, because it did not begin with '{'; to use JSON, reconnect and send a JSON object first";
}
