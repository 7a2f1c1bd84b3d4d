// The bytes that a client sends, handed on unless its connection is paused. Many clients send a whole pipeline before they read
// any reply. Paused because they do not read, they would wait for ever: so their bytes can be taken meanwhile, and kept as they are.
import type { ByteStream } from '../../platform/byte-stream.ts';

export interface InflowOptions {
  onBytes(bytes: Uint8Array): void;
  /** After the last bytes. */
  onEnd(): void;
  /** More bytes are kept. False: take no more for now. */
  onKept(): boolean;
  /** The client has ended its side while bytes are read ahead. `onEnd` follows the kept bytes. */
  onEndAhead(): void;
  nextTurn(run: () => void): void;
}

export class Inflow {
  readonly #stream: ByteStream;
  readonly #options: InflowOptions;
  /** Null stands for the end. */
  readonly #kept: (Uint8Array | null)[] = [];
  #keptBytes = 0;
  #isPaused = false;
  #readsAhead = false;
  readonly #onData = (bytes: Uint8Array): void => this.#arrive(bytes);
  readonly #onEnd = (): void => this.#arrive(null);

  constructor(stream: ByteStream, options: InflowOptions) {
    this.#stream = stream;
    this.#options = options;
    stream.on('data', this.#onData);
    stream.on('end', this.#onEnd);
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  pause(): void {
    this.#isPaused = true;
    this.#readsAhead = false;
    this.#stream.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#readsAhead = false;
    if (this.#kept.length === 0) {
      this.#stream.resume();
      return;
    }
    this.#stream.pause();
    this.#options.nextTurn(() => this.#handOn());
  }

  /** While paused: takes what arrives, until `onKept` says otherwise. */
  readAhead(): void {
    if (!this.#isPaused) return;
    this.#readsAhead = true;
    this.#stream.resume();
  }

  /** Pauses. These bytes are the first to be handed on afterwards. */
  putBack(bytes: Uint8Array): void {
    this.pause();
    if (this.#kept.length === 0) {
      this.#stream.unshift(bytes);
      return;
    }
    this.#kept.unshift(bytes);
    this.#keptBytes += bytes.length;
  }

  /** Hands on nothing more. */
  detach(): void {
    this.#stream.off('data', this.#onData);
    this.#stream.off('end', this.#onEnd);
    this.#kept.length = 0;
    this.#keptBytes = 0;
  }

  #arrive(bytes: Uint8Array | null): void {
    if (!this.#readsAhead && this.#kept.length === 0) {
      this.#tell(bytes);
      return;
    }
    this.#kept.push(bytes);
    this.#keptBytes += bytes?.length ?? 0;
    if (bytes === null) this.#options.onEndAhead();
    if (!this.#options.onKept()) this.#stream.pause();
  }

  #handOn(): void {
    while (!this.#isPaused && this.#kept.length > 0) {
      const bytes = this.#kept.shift() ?? null;
      this.#keptBytes -= bytes?.length ?? 0;
      this.#tell(bytes);
    }
    if (!this.#isPaused) this.#stream.resume();
  }

  #tell(bytes: Uint8Array | null): void {
    if (bytes === null) this.#options.onEnd();
    else this.#options.onBytes(bytes);
  }
}

export function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}
