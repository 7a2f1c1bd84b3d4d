// Wraps the stream of a client's connection, and can withhold what the node writes to it. Withheld bytes cause no
// backpressure, because they are not part of `writableLength`.

import type { ByteStream } from '../platform/byte-stream.ts';
import type { Reply } from '../server/requests/reply-ring.ts';

type DataListener = (bytes: Uint8Array) => void;
type StreamEvent = 'end' | 'drain' | 'close' | 'error';

interface StreamListener {
  /** Called before bytes leave. */
  sending(): void;
  /** Called before the node closes the stream gracefully. */
  closing(): void;
}

export class WithholdingStream implements ByteStream {
  readonly #socket: ByteStream;
  readonly #listener: StreamListener;
  /** The bytes that may still leave. */
  #allowedBytes = Number.POSITIVE_INFINITY;
  #withheld: Reply[] = [];
  #withheldBytes = 0;
  #isDiscarding = false;

  constructor(socket: ByteStream, listener: StreamListener) {
    this.#socket = socket;
    this.#listener = listener;
  }

  get withheldBytes(): number {
    return this.#withheldBytes;
  }

  /** Withholds everything that is written after this many more bytes. */
  withholdAfter(bytes: number): void {
    this.#allowedBytes = bytes;
  }

  allow(bytes: number): void {
    this.#allowedBytes += bytes;
  }

  /** Sends the withheld bytes, and withholds no more. */
  release(): void {
    this.#allowedBytes = Number.POSITIVE_INFINITY;
    if (this.#withheld.length === 0) return;
    this.#withheldBytes = 0;
    this.#socket.cork();
    for (const data of this.#withheld.splice(0)) this.#send(data);
    this.#socket.uncork();
  }

  /** Drops the bytes that are withheld, now and later. */
  discard(): void {
    this.#isDiscarding = true;
    this.#withheld = [];
    this.#withheldBytes = 0;
  }

  /** A string has one byte for each character. */
  write(data: Reply): void {
    const sentBytes = Math.min(data.length, this.#allowedBytes);
    this.#allowedBytes -= sentBytes;
    if (sentBytes > 0) this.#send(sentBytes === data.length ? data : data.slice(0, sentBytes));
    if (sentBytes === data.length || this.#isDiscarding) return;
    this.#withheld.push(sentBytes === 0 ? data : data.slice(sentBytes));
    this.#withheldBytes += data.length - sentBytes;
  }

  #send(data: Reply): void {
    this.#listener.sending();
    if (typeof data === 'string') this.#socket.write(data, 'latin1');
    else this.#socket.write(data);
  }

  on(event: 'data', listener: DataListener): void;
  on(event: StreamEvent, listener: () => void): void;
  on(event: 'data' | StreamEvent, listener: DataListener): void {
    this.#socket.on(event as 'data', listener);
  }

  off(event: 'data', listener: DataListener): void;
  off(event: StreamEvent, listener: () => void): void;
  off(event: 'data' | StreamEvent, listener: DataListener): void {
    this.#socket.off(event as 'data', listener);
  }

  unshift(bytes: Uint8Array): void {
    this.#socket.unshift(bytes);
  }

  end(): void {
    this.#listener.closing();
    this.#socket.end();
  }

  destroySoon(): void {
    this.#listener.closing();
    this.#socket.destroySoon();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  cork(): void {
    this.#socket.cork();
  }

  uncork(): void {
    this.#socket.uncork();
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  get remoteAddress(): string | undefined {
    return this.#socket.remoteAddress;
  }

  get remotePort(): number | undefined {
    return this.#socket.remotePort;
  }

  get writableLength(): number {
    return this.#socket.writableLength;
  }

  get writableNeedDrain(): boolean {
    return this.#socket.writableNeedDrain;
  }

  get writableEnded(): boolean {
    return this.#socket.writableEnded;
  }
}
