// Connections between clients and simulated nodes: bytes arrive in their order, late and cut anywhere.

import type { ByteStream } from '../../../engine/platform/byte-stream.ts';
import type { Random } from '../../../engine/platform/random.ts';
import { byteStringFromText, writeByteString } from '../../../engine/protocol/bytes/byte-string.ts';

/** The process at one end. Events of the stream reach it only while it is alive. */
export interface Holder {
  later(delay: number, kind: string, run: () => void): void;
}

export interface Line {
  now: () => number;
  random: Pick<Random, 'below'>;
  /** Time that bytes take. */
  time: () => number;
}

type StreamEvent = 'connect' | 'end' | 'drain' | 'close' | 'error';

/** Less than any limit of the client port, as it is with real sockets. */
const HIGH_WATER_BYTES = 100;

export class SimulatedStream implements ByteStream {
  writableLength = 0;
  writableNeedDrain = false;
  writableEnded = false;
  /** Told of all that is written, as it is written. */
  onWritten: ((bytes: Uint8Array) => void) | null = null;
  readonly #line: Line;
  readonly #holder: Holder;
  /** Set right after both have been made. */
  #other = this as SimulatedStream;
  #onData: ((bytes: Uint8Array) => void)[] = [];
  readonly #listeners: Record<StreamEvent, ((error?: Error) => void)[]> = {
    connect: [],
    end: [],
    drain: [],
    close: [],
    error: [],
  };
  /** Arrived and not read. */
  #inbox: Uint8Array[] = [];
  #hasEnded = false;
  #isPaused = false;
  #isClosed = false;
  /** When the last bytes that were written arrive. */
  #lastArrival = 0;

  private constructor(line: Line, holder: Holder) {
    this.#line = line;
    this.#holder = holder;
  }

  static pair(line: Line, holders: readonly [Holder, Holder]): [SimulatedStream, SimulatedStream] {
    const ends: [SimulatedStream, SimulatedStream] = [
      new SimulatedStream(line, holders[0]),
      new SimulatedStream(line, holders[1]),
    ];
    ends[0].#other = ends[1];
    ends[1].#other = ends[0];
    return ends;
  }

  /** Emits `connect` to the holder of this end. */
  signalConnected(): void {
    this.#holder.later(0, 'connect', () => {
      if (!this.#isClosed) this.#emit('connect');
    });
  }

  /** Emits `error`, and then closes the connection. */
  fail(error: Error): void {
    this.#holder.later(0, 'error', () => this.#emit('error', error));
    this.destroy();
  }

  on(event: 'data', listener: (bytes: Uint8Array) => void): void;
  on(event: StreamEvent, listener: (error?: Error) => void): void;
  on(event: StreamEvent | 'data', listener: (value: never) => void): void {
    if (event === 'data') this.#onData.push(listener as (bytes: Uint8Array) => void);
    else this.#listeners[event].push(listener as () => void);
  }

  off(event: StreamEvent | 'data', listener: (value: never) => void): void {
    if (event === 'data') this.#onData = this.#onData.filter((each) => each !== listener);
    else this.#listeners[event] = this.#listeners[event].filter((each) => each !== listener);
  }

  write(data: string | Uint8Array, encoding: 'utf8' | 'latin1' = 'utf8'): void {
    if (this.#isClosed || this.writableEnded) return;
    const bytes = typeof data === 'string' ? encoded(data, encoding) : data.slice();
    this.onWritten?.(bytes);
    this.writableLength += bytes.length;
    this.writableNeedDrain ||= this.writableLength >= HIGH_WATER_BYTES;
    this.#tell('bytes', (other) => other.#receive(bytes));
  }

  /** Something arrives at the other end, behind all before it. */
  #tell(kind: string, arrive: (other: SimulatedStream) => void): void {
    const { now, time } = this.#line;
    const arrival = Math.max(now() + time(), this.#lastArrival);
    this.#lastArrival = arrival;
    const other = this.#other;
    other.#holder.later(arrival - now(), kind, () => {
      if (!other.#isClosed) arrive(other);
    });
  }

  #receive(bytes: Uint8Array): void {
    const cut = this.#line.random.below(bytes.length * 4);
    if (cut > 0 && cut < bytes.length) this.#inbox.push(bytes.subarray(0, cut), bytes.subarray(cut));
    else this.#inbox.push(bytes);
    this.#read();
  }

  #read(): void {
    while (!this.#isPaused && !this.#isClosed) {
      const bytes = this.#inbox.shift();
      if (bytes === undefined) break;
      this.#other.#taken(bytes.length);
      for (const listener of this.#onData) listener(bytes);
    }
    if (!this.#hasEnded || this.#inbox.length > 0 || this.#isPaused) return;
    this.#hasEnded = false;
    this.#emit('end');
  }

  #taken(bytes: number): void {
    this.writableLength -= bytes;
    if (!this.writableNeedDrain || this.writableLength > 0) return;
    this.#holder.later(0, 'drain', () => {
      if (!this.writableNeedDrain || this.writableLength > 0 || this.#isClosed) return;
      this.writableNeedDrain = false;
      this.#emit('drain');
    });
  }

  #emit(event: StreamEvent, error?: Error): void {
    for (const listener of [...this.#listeners[event]]) listener(error);
  }

  cork(): void {}

  uncork(): void {}

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#holder.later(0, 'bytes', () => this.#read());
  }

  unshift(bytes: Uint8Array): void {
    this.#inbox.unshift(bytes);
  }

  end(): void {
    if (this.writableEnded || this.#isClosed) return;
    this.writableEnded = true;
    this.#tell('end', (other) => {
      other.#hasEnded = true;
      other.#read();
    });
  }

  destroySoon(): void {
    this.#tell('close', (other) => other.#close());
    this.#close();
  }

  /** What was written and has not arrived is lost. */
  destroy(): void {
    if (this.#isClosed) return;
    this.writableEnded = true;
    const other = this.#other;
    other.#holder.later(this.#line.time(), 'close', () => other.#close());
    this.#close();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#inbox = [];
    this.#holder.later(0, 'close', () => this.#emit('close'));
  }
}

function encoded(text: string, encoding: 'utf8' | 'latin1'): Uint8Array {
  const value = encoding === 'utf8' ? byteStringFromText(text) : text;
  const bytes = new Uint8Array(value.length);
  writeByteString(bytes, 0, value);
  return bytes;
}
