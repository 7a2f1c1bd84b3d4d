// Recognizes the protocol of a client's connection by its first bytes.
import { readByteString } from '../../protocol/bytes/byte-string.ts';

export type ClientProtocol = 'jsonLines' | 'http' | 'resp';

/** Reads one connection's requests and has them carried out. Created when the protocol is known. */
export interface ProtocolHandler {
  /** All bytes of the connection, from the first one on. */
  onBytes(bytes: Uint8Array): void;
  /** The client sends nothing more, but still expects its replies. */
  onEnd(): void;
  /** Size of the unfinished request that the handler keeps. */
  readonly bufferedBytes: number;
  /** Size of what it keeps between requests, such as commands that wait for EXEC. */
  readonly keptBytes: number;
}

/** A longer first line counts as RESP, whose parser refuses it when it looks like HTTP. */
const FIRST_LINE_BYTES_MAX = 8 * 1024;
const WHITESPACE_BYTES_MAX = 64;

const TAB = 0x09;
const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
const ASTERISK = 0x2a;
const DELETE = 0x7f;
const OPENING_BRACE = 0x7b;
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

/**
 * JSON lines begin with `{`, perhaps after a byte order mark and white space. HTTP has a first line that ends in `HTTP/…`;
 * the method does not matter, because a web page can send any, even `set`. Everything else is RESP, with its inline
 * commands such as `GET /key`. Null: more bytes are needed.
 */
export function recognizeProtocol(bytes: Uint8Array): ClientProtocol | null {
  const markBytes = byteOrderMarkBytes(bytes);
  let at = markBytes;
  while (at < bytes.length && isWhitespace(bytes[at] as number)) at++;
  if (at === bytes.length) return at > WHITESPACE_BYTES_MAX ? 'resp' : null;
  const first = bytes[at] as number;
  if (first === OPENING_BRACE) return 'jsonLines';
  if (markBytes > 0 || first === ASTERISK || first < SPACE || first >= DELETE) return 'resp';
  const end = bytes.indexOf(NEWLINE, at);
  if (end === -1) return bytes.length > FIRST_LINE_BYTES_MAX ? 'resp' : null;
  return /^\S+ \S+ HTTP\/[\d.]+\r?$/.test(readByteString(bytes, at, end)) ? 'http' : 'resp';
}

/** Returns the length of the leading UTF-8 byte order mark, or of the part that has arrived. Only JSON may skip it. */
export function byteOrderMarkBytes(bytes: Uint8Array): number {
  const start = bytes.subarray(0, BYTE_ORDER_MARK.length);
  return start.every((byte, at) => byte === BYTE_ORDER_MARK[at]) ? start.length : 0;
}

function isWhitespace(byte: number): boolean {
  return byte === SPACE || byte === TAB || byte === NEWLINE || byte === CARRIAGE_RETURN;
}
