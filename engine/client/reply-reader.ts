// Splits the bytes that a node sends into replies. A reply is one line, and may announce further lines that belong to it.
import { type OkReply, parseReply, type Reply } from '../protocol/json-lines/client.ts';

const NEWLINE = 0x0a;
const REPLY_BYTES_MAX = 256 * 1024 * 1024;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** A page whose items are lines of a backup file. */
export interface LinesPage {
  /** UTF-8 text, in which each line ends with a line feed. */
  lines: Uint8Array;
  /** The number of lines. */
  keys: number;
  cursor: string | null;
}

export class ReplyReader {
  readonly #onReply: (reply: Reply) => boolean;
  /** The received parts of the next line, or of the lines of `#announced`. They are joined once. */
  #parts: Uint8Array[] = [];
  #partsBytes = 0;
  /** A reply whose lines are incomplete, and their length. */
  #announced: { reply: OkReply; bytes: number } | null = null;

  /** `onReply` returns false to discard the remaining bytes. */
  constructor(onReply: (reply: Reply) => boolean) {
    this.#onReply = onReply;
  }

  /** Returns the reason why the connection must be closed, or null. It retains `chunk`. */
  push(chunk: Uint8Array): string | null {
    for (let start = 0; start < chunk.length; ) {
      const announced = this.#announced;
      const end =
        announced === null ? chunk.indexOf(NEWLINE, start) + 1 : start + announced.bytes - this.#partsBytes;
      if (end === 0 || end > chunk.length) return this.#keep(chunk.subarray(start));
      const bytes = this.#join(chunk.subarray(start, end));
      start = end;
      this.#announced = null;
      const reply = announced === null ? this.#parse(bytes) : { ...announced.reply, lines: bytes };
      if (typeof reply === 'string') return reply;
      if (this.#announced === null && !this.#onReply(reply)) break;
    }
    return null;
  }

  #parse(bytes: Uint8Array): Reply | string {
    const line = decoder.decode(bytes);
    const reply = parseReply(line, 'text');
    if (reply === null)
      return `not a Quorumlab client port: the server replied ${JSON.stringify(line.slice(0, -1).slice(0, 80))}`;
    if (reply.status !== 'ok') return reply;
    const length = reply.fields.lines_bytes;
    if (typeof length !== 'number') return reply;
    if (length >= 1) this.#announced = { reply, bytes: Math.floor(length) };
    return { ...reply, lines: new Uint8Array(0) };
  }

  #keep(part: Uint8Array): string | null {
    this.#parts.push(part);
    this.#partsBytes += part.length;
    return this.#partsBytes > REPLY_BYTES_MAX ? `the reply exceeds ${REPLY_BYTES_MAX} bytes` : null;
  }

  #join(last: Uint8Array): Uint8Array {
    if (this.#partsBytes === 0) return last;
    const whole = new Uint8Array(this.#partsBytes + last.length);
    let at = 0;
    for (const part of [...this.#parts, last]) {
      whole.set(part, at);
      at += part.length;
    }
    this.#parts = [];
    this.#partsBytes = 0;
    return whole;
  }
}

/** Returns the page of a reply to a request with `lines`. */
export function linesPageOf({ lines, fields, cursor }: OkReply): LinesPage {
  if (lines === undefined) throw new TypeError('the reply lacks the requested lines');
  return { lines, keys: Number(fields.lines), cursor };
}
