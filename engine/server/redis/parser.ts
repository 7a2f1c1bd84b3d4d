// Parses RESP requests out of a byte stream: arrays of bulk strings, and inline commands. A command may come in any number
// of pieces, and is not parsed again from its beginning with each piece. Limits and error texts are Redis's.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { bytesFromByteString, readByteString } from '../../protocol/bytes/byte-string.ts';
import { jsonHint, looksLikeHttp, splitInline } from './inline.ts';

export interface RespLimits {
  /** Elements of one command's array. */
  elementsMax: number;
  /** Bytes of one command, its headers included. */
  requestBytesMax: number;
}

export const RESP_LIMITS_DEFAULT: RespLimits = {
  elementsMax: 1_048_576,
  requestBytesMax: 17 * 1024 * 1024,
};

/** The command that was parsed last. Valid until the parser is used again: copy what is kept. */
export interface RespArgs {
  /** Its name included; at least 1. */
  readonly argc: number;
  /** Where the bytes of the arguments are. */
  readonly source: Uint8Array;
  start(at: number): number;
  end(at: number): number;
  /** A copy. */
  text(at: number): ByteString;
  /** Bytes that the command took on the wire. */
  readonly requestBytes: number;
}

/** Copies the arguments out of the parser's buffer. With `name` given, the first one need not be copied. */
export function argvOf(args: RespArgs, name: string = args.text(0)): ByteString[] {
  const argv = new Array<ByteString>(args.argc);
  argv[0] = name;
  for (let at = 1; at < args.argc; at++) argv[at] = args.text(at);
  return argv;
}

/** Returns a command that stays valid when the parser is used again. */
export function keptArgs(argv: readonly ByteString[], requestBytes: number): RespArgs {
  const offsets = [0];
  for (const word of argv) offsets.push((offsets.at(-1) as number) + word.length);
  return {
    argc: argv.length,
    source: bytesFromByteString(argv.join('')),
    start: (at) => offsets[at] as number,
    end: (at) => offsets[at + 1] as number,
    text: (at) => argv[at] as ByteString,
    requestBytes,
  };
}

/** Longest inline command or header line. */
const LINE_BYTES_MAX = 64 * 1024;
/** Limits before a client has authenticated, as in Redis. */
const RESTRICTED_ELEMENTS_MAX = 10;
const RESTRICTED_BULK_BYTES_MAX = 16_384;
const OFFSETS_INITIAL = 16;
const OFFSETS_KEPT_MAX = 2048;
/** The buffer grows ahead to the announced end of a value, but by at most this factor, because the value may never arrive. */
const ANNOUNCED_FACTOR_MAX = 16;
const NOTHING = new Uint8Array(0);

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const DOLLAR = 0x24;
const ASTERISK = 0x2a;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;

const INCOMPLETE = -1;
const INVALID = -2;

export class RespParser implements RespArgs {
  argc = 0;
  source: Uint8Array = NOTHING;
  requestBytes = 0;
  /** Redis's error text without `ERR `, after which nothing more can be read from this stream. Null: no error. */
  error: string | null = null;
  /** The client has not authenticated, so it may send only small commands. */
  restricted = false;
  readonly #limits: RespLimits;
  /** Pairs of start and end in `source`. */
  #offsets = new Int32Array(OFFSETS_INITIAL);
  #buffer: Uint8Array = NOTHING;
  /** The buffer is this parser's own copy. Otherwise it belongs to the caller of `feed`. */
  #owned = false;
  /** Where the command that is being read begins in the buffer. */
  #commandStart = 0;
  #at = 0;
  #end = 0;
  /** Elements of the array that are still to come; 0 between commands. */
  #missing = 0;
  /** Bytes of the element whose header has been read, or -1. */
  #bulkBytes = -1;
  /** There is no line end before this position, so the next search begins here. */
  #searched = 0;
  #elements = 0;

  constructor(limits: RespLimits = RESP_LIMITS_DEFAULT) {
    this.#limits = limits;
  }

  /** Size of the commands that `next` has not returned yet. */
  get bufferedBytes(): number {
    return this.#end - this.#commandStart;
  }

  start(at: number): number {
    return this.#offsets[at * 2] as number;
  }

  end(at: number): number {
    return this.#offsets[at * 2 + 1] as number;
  }

  text(at: number): ByteString {
    return readByteString(this.source, this.#offsets[at * 2] as number, this.#offsets[at * 2 + 1] as number);
  }

  /** Takes more bytes of the stream. The caller must not change them before `next` has returned false. */
  feed(bytes: Uint8Array): void {
    if (this.error !== null || bytes.length === 0) return;
    if (this.#commandStart === this.#end) {
      this.#buffer = bytes;
      this.#owned = false;
      this.#commandStart = this.#at = this.#searched = 0;
      this.#end = bytes.length;
      return;
    }
    this.#makeRoom(bytes.length);
    this.#buffer.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  /**
   * Parses the next command. True: `argc`, `text` and the other members describe it. False: more bytes are needed, or
   * `error` is set.
   */
  next(): boolean {
    while (this.error === null && this.#at < this.#end) {
      const verdict = this.#missing > 0 ? this.#readElements() : this.#readBeginning();
      if (verdict === true) return true;
      if (verdict === false) break;
    }
    if (this.error !== null) {
      this.#forget();
    } else if (this.#commandStart === this.#end) {
      this.#buffer = this.source = NOTHING;
      this.#owned = false;
    } else {
      // The caller may reuse the bytes after this, so the unfinished command is copied.
      if (!this.#owned) this.#makeRoom(0);
    }
    return false;
  }

  /** True: a whole command. False: more bytes are needed, or an error. Null: go on reading. */
  #readBeginning(): boolean | null {
    this.#commandStart = this.#at;
    if (this.#offsets.length > OFFSETS_KEPT_MAX) this.#offsets = new Int32Array(OFFSETS_INITIAL);
    if (this.#buffer[this.#at] !== ASTERISK) return this.#readInline();
    const count = this.#readNumber('too big mbulk count string');
    if (count === INCOMPLETE) return false;
    if (count === INVALID || count > this.#limits.elementsMax) return this.#fail('invalid multibulk length');
    if (this.restricted && count > RESTRICTED_ELEMENTS_MAX) {
      return this.#fail('unauthenticated multibulk length');
    }
    this.#elements = 0;
    this.#bulkBytes = -1;
    // Like Redis, ignores an array without elements or with a negative length.
    this.#missing = Math.max(0, count);
    if (this.#missing === 0) this.#commandStart = this.#at;
    return null;
  }

  #readElements(): boolean {
    while (this.#missing > 0) {
      if (this.#bulkBytes < 0) {
        if (this.#at >= this.#end) return this.#checkSize();
        const first = this.#buffer[this.#at] as number;
        if (first !== DOLLAR) return this.#fail(`expected '$', got '${String.fromCharCode(first)}'`);
        const bytes = this.#readNumber('too big bulk count string');
        if (bytes === INCOMPLETE) return this.error === null ? this.#checkSize() : false;
        if (bytes < 0) return this.#fail('invalid bulk length');
        // All of them together, so that nobody without the password takes the place of a long request.
        const isLong = this.#at - this.#commandStart + bytes > 3 * RESTRICTED_BULK_BYTES_MAX;
        if (this.restricted && (bytes > RESTRICTED_BULK_BYTES_MAX || isLong)) {
          return this.#fail('unauthenticated bulk length');
        }
        if (this.#at - this.#commandStart + bytes > this.#limits.requestBytesMax)
          return this.#failSize('invalid bulk length');
        this.#bulkBytes = bytes;
      }
      // Like Redis, skips the two bytes after it without looking whether they are a line end.
      if (this.#end - this.#at < this.#bulkBytes + 2) return false;
      this.#addElement(this.#at, this.#at + this.#bulkBytes);
      this.#at += this.#bulkBytes + 2;
      this.#bulkBytes = -1;
      this.#missing--;
    }
    this.source = this.#buffer;
    return this.#finishCommand();
  }

  #readInline(): boolean | null {
    // TLS and STUN begin with such a byte. A web page can make a browser send either, with text and line ends of its choice
    // inside, and that text must not run as commands.
    if (isBinary(this.#buffer[this.#at] as number)) return this.#fail('expected a command, got binary data');
    const newline = this.#buffer.indexOf(NEWLINE, Math.max(this.#searched, this.#at));
    if (newline === -1 || newline >= this.#end) {
      this.#searched = this.#end;
      return this.#end - this.#at > LINE_BYTES_MAX ? this.#fail('too big inline request') : false;
    }
    if (newline - this.#at > LINE_BYTES_MAX) return this.#fail('too big inline request');
    const lineEnd =
      newline > this.#at && this.#buffer[newline - 1] === CARRIAGE_RETURN ? newline - 1 : newline;
    const line = splitInline(this.#buffer, this.#at, lineEnd);
    if (line === null) {
      const hint = jsonHint(readByteString(this.#buffer, this.#at, lineEnd));
      return this.#fail(hint ?? 'unbalanced quotes in request');
    }
    if (looksLikeHttp(line)) return this.#fail('expected a command, got an HTTP request');
    this.#at = newline + 1;
    if (line.ends.length === 0) {
      this.#commandStart = this.#at;
      return null;
    }
    this.#elements = 0;
    let start = 0;
    for (const end of line.ends) {
      this.#addElement(start, end);
      start = end;
    }
    this.source = line.bytes;
    return this.#finishCommand();
  }

  #finishCommand(): true {
    this.argc = this.#elements;
    this.requestBytes = this.#at - this.#commandStart;
    this.#commandStart = this.#searched = this.#at;
    return true;
  }

  #addElement(start: number, end: number): void {
    const at = this.#elements * 2;
    if (at === this.#offsets.length) {
      const offsets = new Int32Array(at * 2);
      offsets.set(this.#offsets);
      this.#offsets = offsets;
    }
    this.#offsets[at] = start;
    this.#offsets[at + 1] = end;
    this.#elements++;
  }

  /**
   * Reads the number of a header line and moves past the line. Returns INCOMPLETE or INVALID when that is not possible, and
   * 0 for a negative length of an array.
   */
  #readNumber(tooLong: string): number {
    const buffer = this.#buffer;
    const end = this.#end;
    const begin = this.#at + 1;
    let at = begin;
    let value = 0;
    for (; at < end; at++) {
      const byte = buffer[at] as number;
      if (byte < ZERO || byte > NINE) break;
      value = value * 10 + (byte - ZERO);
    }
    // Nearly all headers are digits and a line end. #readOddNumber does the others.
    if (at < end && buffer[at] === CARRIAGE_RETURN && at > begin) {
      if (at + 1 >= end) return INCOMPLETE;
      const canonical = buffer[begin] !== ZERO || at === begin + 1;
      if (!canonical || at - begin > 15) return INVALID;
      this.#at = at + 2;
      return value;
    }
    return this.#readOddNumber(begin, tooLong);
  }

  #readOddNumber(begin: number, tooLong: string): number {
    const lineEnd = this.#buffer.indexOf(CARRIAGE_RETURN, Math.max(begin, this.#searched));
    if (lineEnd === -1 || lineEnd >= this.#end) {
      this.#searched = this.#end;
      if (this.#end - begin > LINE_BYTES_MAX) this.#fail(tooLong);
      return INCOMPLETE;
    }
    if (lineEnd + 1 >= this.#end) return INCOMPLETE;
    if (this.#buffer[begin] !== MINUS || lineEnd - begin < 2 || lineEnd - begin > 16) return INVALID;
    for (let at = begin + 1; at < lineEnd; at++) {
      const byte = this.#buffer[at] as number;
      if (byte < ZERO || byte > NINE || (at === begin + 1 && byte === ZERO)) return INVALID;
    }
    // An array with a negative length counts as empty; for an element a negative length is an error.
    if (this.#buffer[begin - 1] !== ASTERISK) return INVALID;
    this.#at = lineEnd + 2;
    return 0;
  }

  #checkSize(): false {
    if (this.#end - this.#commandStart > this.#limits.requestBytesMax) this.#failSize('too big request');
    return false;
  }

  #failSize(what: string): false {
    return this.#fail(
      `${what} (the request size limit is ${this.#limits.requestBytesMax} bytes, setting lineBytesMax)`,
    );
  }

  #fail(message: string): false {
    this.error ??= `Protocol error: ${message}`;
    return false;
  }

  /** Makes sure that the unfinished command is in a buffer of this parser's own, with room for `bytes` more. */
  #makeRoom(bytes: number): void {
    const start = this.#commandStart;
    const held = this.#end - start;
    if (this.#owned && this.#end + bytes <= this.#buffer.length) return;
    const needed = held + bytes;
    // Doubling, so that a large value that comes in small pieces is not copied over and over.
    const doubled = this.#owned ? held * 2 : 64;
    const announced = this.#bulkBytes < 0 ? 0 : this.#at - start + this.#bulkBytes + 2;
    const capacity = Math.max(needed, doubled, Math.min(announced, needed * ANNOUNCED_FACTOR_MAX));
    const buffer = new Uint8Array(capacity);
    buffer.set(this.#buffer.subarray(start, this.#end));
    this.#buffer = buffer;
    this.#owned = true;
    this.#commandStart = 0;
    this.#at -= start;
    this.#end = held;
    this.#searched = Math.max(0, this.#searched - start);
    if (this.#missing > 0) {
      for (let at = 0; at < this.#elements * 2; at++)
        this.#offsets[at] = (this.#offsets[at] as number) - start;
    }
  }

  #forget(): void {
    this.#buffer = this.source = NOTHING;
    this.#offsets = new Int32Array(OFFSETS_INITIAL);
    this.#commandStart = this.#at = this.#end = 0;
  }
}

/** No inline command begins with such a byte. */
function isBinary(byte: number): boolean {
  return byte >= 0x7f || (byte < 0x20 && (byte < 0x09 || byte > NEWLINE) && byte !== CARRIAGE_RETURN);
}
