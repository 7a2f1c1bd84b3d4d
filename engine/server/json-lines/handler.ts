// Reads the requests of one client connection that speaks JSON lines. All requests of one chunk of bytes are passed on
// together. Lines that cannot be parsed get their error reply here.

import { JsonLineSplitter, LINE_TOO_LONG, type SplitLine } from '../../protocol/bytes/json-line-splitter.ts';
import type { JsonLimits, Request } from '../../protocol/json-lines/line.ts';
import type { MemberRequest } from '../../protocol/json-lines/members.ts';
import { lineFaultReply } from '../../protocol/json-lines/reply.ts';
import { parseRequest } from '../../protocol/json-lines/request.ts';
import type { ClientConnection } from '../requests/client-connection.ts';
import type { ProtocolHandler } from '../requests/client-protocol.ts';

/** `slot`: the place of its reply among the connection's replies. */
export interface ClientRequest {
  slot: number;
  /** The length of its line. */
  bytes: number;
  request: Request | MemberRequest;
}

export interface JsonLinesOptions {
  limits: JsonLimits;
  /** False: the client has still to send the password, and may send nothing long before. */
  isAdmitted?(connection: ClientConnection): boolean;
  /** Memory of what its requests have left behind, such as watches. */
  keptBytes?(connection: ClientConnection): number;
  onRequests(connection: ClientConnection, requests: readonly ClientRequest[]): void;
}

const LINE_END = Uint8Array.of(0x0a);
/** Of a client that has not sent the password. As much as one read: the next request may come with it. */
const FIRST_LINE_BYTES_MAX = 64 * 1024;

export class JsonLinesHandler implements ProtocolHandler {
  readonly #connection: ClientConnection;
  readonly #options: JsonLinesOptions;
  #splitter: JsonLineSplitter;
  /** The splitter has kept the beginning of a line, and still holds the memory for it. */
  #splitterGrew = false;

  constructor(connection: ClientConnection, options: JsonLinesOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#splitter = new JsonLineSplitter(options.limits.lineBytesMax);
  }

  get #isAdmitted(): boolean {
    return this.#options.isAdmitted?.(this.#connection) ?? true;
  }

  get #lineBytesMax(): number {
    return this.#isAdmitted ? this.#options.limits.lineBytesMax : FIRST_LINE_BYTES_MAX;
  }

  get keptBytes(): number {
    return this.#options.keptBytes?.(this.#connection) ?? 0;
  }

  get bufferedBytes(): number {
    return this.#splitter.pendingBytes;
  }

  onBytes(bytes: Uint8Array): void {
    this.#splitter.lineBytesMax = this.#lineBytesMax;
    this.#handle(this.#splitter.push(bytes));
    if (this.#splitter.pendingBytes > 0) {
      this.#splitterGrew = true;
    } else if (this.#splitterGrew) {
      // A new one frees that memory, so that an idle connection stays cheap after a long line.
      this.#splitter = new JsonLineSplitter(this.#lineBytesMax);
      this.#splitterGrew = false;
    }
  }

  /** The client may have left out the `\n` of its last line. */
  onEnd(): void {
    if (this.#splitter.pendingBytes > 0) this.#handle(this.#splitter.push(LINE_END));
  }

  #handle(lines: readonly SplitLine[]): void {
    const requests: ClientRequest[] = [];
    for (const line of lines) {
      if (typeof line !== 'string') {
        this.#connection.reply(
          this.#connection.reserve(),
          lineFaultReply(line, this.#isAdmitted ? this.#options.limits.lineBytesMax : null),
        );
        if (line === LINE_TOO_LONG) this.#connection.endInput();
        continue;
      }
      const request = parseRequest(line, this.#options.limits);
      if (request.type === 'refused') {
        this.#connection.reply(this.#connection.reserve(), request.reply);
      } else {
        requests.push({ slot: this.#connection.reserve(line.length), bytes: line.length, request });
      }
    }
    // Replies to bad lines may have closed the connection, if the client reads too slowly.
    if (requests.length > 0 && !this.#connection.closed) this.#options.onRequests(this.#connection, requests);
  }
}
