// Connections to nodes over byte streams in memory. They flush in microtasks, without a timer.

import type { Dial } from './dial.ts';
import { plainReason } from './node-link.ts';

/** The part of a `ByteStream` that the client uses, and the `connect` event. */
export interface ClientStream {
  readonly writableNeedDrain: boolean;
  on(event: 'data', listener: (bytes: Uint8Array) => void): unknown;
  on(event: 'connect' | 'end' | 'drain' | 'close', listener: () => void): unknown;
  on(event: 'error', listener: (error?: Error) => void): unknown;
  write(data: string, encoding: 'utf8'): unknown;
  pause(): unknown;
  resume(): unknown;
  destroy(): unknown;
}

/** `open` returns a stream that later emits `connect`, or `error` if nothing listens at the address. */
export function streamDial(open: (address: string) => ClientStream): Dial {
  return (address, listener) => {
    const stream = open(address);
    let isPaused = false;
    stream.on('connect', () => listener.opened());
    stream.on('data', (bytes) => listener.received(bytes));
    stream.on('drain', () => listener.drained?.());
    stream.on('error', (error) => listener.closed(error ? plainReason(error) : 'connection reset'));
    stream.on('end', () => listener.closed('connection closed by the node'));
    stream.on('close', () => listener.closed('connection closed'));
    return {
      get needsDrain() {
        return stream.writableNeedDrain;
      },
      get isPaused() {
        return isPaused;
      },
      write: (text) => stream.write(text, 'utf8'),
      defer: (flush) => queueMicrotask(flush),
      pause() {
        isPaused = true;
        stream.pause();
      },
      resume() {
        isPaused = false;
        stream.resume();
      },
      destroy: () => stream.destroy(),
    };
  };
}
