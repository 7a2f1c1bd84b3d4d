// One end of a connection, as far as a node uses it: the methods of a Node.js socket. The simulator has its own.

/** Connects to `host:port`. Bytes may be written at once; they are sent when the connection stands. */
export type Dial = (address: string) => ByteStream;

export interface ByteStream {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  /** Bytes that were written here and not sent yet. */
  readonly writableLength: number;
  /** The buffer is full: wait for `drain` before writing more. */
  readonly writableNeedDrain: boolean;
  readonly writableEnded: boolean;
  on(event: 'data', listener: (bytes: Uint8Array) => void): unknown;
  on(event: 'end' | 'drain' | 'close' | 'error', listener: () => void): unknown;
  off(event: 'data', listener: (bytes: Uint8Array) => void): unknown;
  off(event: 'end' | 'drain' | 'close' | 'error', listener: () => void): unknown;
  write(data: string, encoding: 'utf8' | 'latin1'): unknown;
  write(data: Uint8Array): unknown;
  /** Collects what is written until `uncork`, and sends it together. */
  cork(): void;
  uncork(): void;
  pause(): unknown;
  resume(): unknown;
  /** Puts back what was read, for the next reader. */
  unshift(bytes: Uint8Array): void;
  /** Ends this direction; the other end may still send. */
  end(): unknown;
  /** Closes both directions once everything written is sent. */
  destroySoon(): void;
  destroy(): unknown;
}
