// Reads the commands of one client connection that speaks RESP, and passes them on one by one. While it is paused, commands
// that have arrived already wait, and nothing more is read from the socket.

import type { ClientConnection } from '../requests/client-connection.ts';
import type { ProtocolHandler } from '../requests/client-protocol.ts';
import { type RespArgs, type RespLimits, RespParser } from './parser.ts';
import { error } from './reply.ts';

/** Runs the commands of a connection. */
export interface RespSink {
  /** Size of what it keeps between commands. */
  readonly keptBytes: number;
  /** `args` is valid during the call only. */
  command(args: RespArgs): void;
  /** All commands that have arrived so far have been passed on. */
  batchEnded(): void;
  /** The client has sent something that is not RESP. The connection closes after the error reply. */
  refused(): void;
}

export class RespHandler implements ProtocolHandler {
  readonly #connection: ClientConnection;
  readonly #sink: RespSink;
  readonly #parser: RespParser;
  #blocked = false;
  #isSuspended = false;
  #reading = false;

  constructor(
    connection: ClientConnection,
    limits: RespLimits,
    createSink: (handler: RespHandler) => RespSink,
  ) {
    this.#connection = connection;
    this.#parser = new RespParser(limits);
    connection.replyEncoding = 'latin1';
    this.#sink = createSink(this);
  }

  get bufferedBytes(): number {
    return this.#parser.bufferedBytes;
  }

  get keptBytes(): number {
    return this.#sink.keptBytes;
  }

  onBytes(bytes: Uint8Array): void {
    this.#parser.feed(bytes);
    this.#read();
  }

  /** Nothing to do: the beginning of a command is not carried out. */
  onEnd(): void {}

  /** True: accepts only commands as small as those that authenticate. */
  restrict(restricted: boolean): void {
    this.#parser.restricted = restricted;
  }

  /** Passes on no further command before `resume`. */
  pause(): void {
    this.#blocked = true;
    this.#connection.holdInput(true);
  }

  /** Goes on in the next turn of the event loop, so that other connections are served first. */
  yieldTurn(): void {
    if (this.#blocked) return;
    this.pause();
    this.#connection.clock.nextTurn(() => this.resume());
  }

  resume(): void {
    if (!this.#blocked) return;
    this.#blocked = false;
    this.#continue();
  }

  /** Like `pause` and `resume`, but independent of them. For a deferred command. */
  setSuspended(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    if (isSuspended) this.#connection.holdInput(true);
    else this.#continue();
  }

  get #isWaiting(): boolean {
    return this.#blocked || this.#isSuspended;
  }

  #continue(): void {
    if (this.#connection.closed || this.#isWaiting) return;
    this.#connection.holdInput(false);
    if (!this.#reading) this.#read();
  }

  #read(): void {
    const parser = this.#parser;
    this.#reading = true;
    while (!this.#isWaiting && !this.#connection.closed && parser.next()) this.#sink.command(parser);
    this.#reading = false;
    this.#sink.batchEnded();
    if (parser.error === null || this.#isWaiting) return;
    this.#sink.refused();
    this.#connection.reply(this.#connection.reserve(), error(`ERR ${parser.error}`));
    this.#connection.endInput();
  }
}
