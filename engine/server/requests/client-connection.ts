// One connection on the client port: reads with backpressure, sends replies in the order of the requests, and closes. Its
// ProtocolHandler reads the requests.
import type { ByteStream } from '../../platform/byte-stream.ts';
import type { Clock } from '../../platform/clock.ts';
import { byteStringFromText } from '../../protocol/bytes/byte-string.ts';
import type { ClientLimits } from './client-limits.ts';
import {
  byteOrderMarkBytes,
  type ClientProtocol,
  type ProtocolHandler,
  recognizeProtocol,
} from './client-protocol.ts';
import type { ConnectionHook } from './connection-hook.ts';
import { Inflow, joined } from './inflow.ts';
import type { GatedConnection, InputGate } from './input-gate.ts';
import type { ReadingTime } from './reading-time.ts';
import { type Reply, ReplyRing } from './reply-ring.ts';

/** Why this side closed a connection that the client had not ended. */
export type CutReason = 'slowReader' | 'memory' | 'protocolError' | 'shutdown';

/** What a connection needs of its ClientPort. */
export interface ConnectionHost {
  readonly limits: ClientLimits;
  readonly clock: Clock;
  readonly gate: InputGate;
  readonly readingTime: ReadingTime;
  /** Of all connections together. */
  readonly heldBytes: number;
  /** Returns the hook of a new connection, if the node has hooks. */
  createHook?: ((connection: ClientConnection, socket: ByteStream) => ConnectionHook) | undefined;
  /** The protocol is known. Returns null when the stream is to be handed to `released`. */
  recognized(connection: ClientConnection, protocol: ClientProtocol): ProtocolHandler | null;
  /** Takes over the stream: it is paused, has no listeners, and the bytes that were read are put back. */
  released(stream: ByteStream): void;
  /** There are replies to write: call `flush` soon. */
  needsFlush(connection: ClientConnection): void;
  /** The memory that the connection holds has changed by so much. */
  heldBytesChanged(deltaBytes: number): void;
  cut(connection: ClientConnection, reason: CutReason): void;
  closed(connection: ClientConnection): void;
}

/**
 * After a fatal error's reply, the client's bytes are read and ignored for so long. Closing at once would reset the
 * connection, and the client might never see the reply.
 */
const LINGER_MS = 1000;
/** Parsed between two looks at the clock. So many bytes can be thousands of wrong requests, which take some 25 ms. */
const PIECE_BYTES = 8 * 1024;

export class ClientConnection implements GatedConnection {
  /** Unique in the process. */
  readonly id: number;
  readonly remoteAddress: string;
  /** Encoding of replies that are strings. `latin1` writes one byte per character. Set by the protocol. */
  replyEncoding: 'utf8' | 'latin1' = 'utf8';
  /** Called when the client has read enough replies that there is room for more. Set by the protocol. */
  onDrained: (() => void) | null = null;
  /** The name that the client has given itself in either protocol, or an empty string. */
  name = '';
  /** Null if the node has no hooks, or if the client is the app without a name. */
  hook: ConnectionHook | null;
  #isFromApp = false;
  readonly #socket: ByteStream;
  /** The socket, or the hook's stream around it. */
  readonly #stream: ByteStream;
  readonly #inflow: Inflow;
  readonly #host: ConnectionHost;
  readonly #ring = new ReplyRing();
  #handler: ProtocolHandler | null = null;
  #firstBytes: Uint8Array | null = null;
  #heldBytes = 0;
  /** Size of whole requests without a reply, as last told to the gate. */
  #gatedBytes = 0;
  #flushAsked = false;
  /** More than `replyBytesMax` was unread, and the client has not read everything since. */
  #cancelCut: (() => void) | null = null;
  #closed = false;
  /** No more requests will be read: the client ended its side, or `endInput` was called. */
  #inputEnded = false;
  /** Whether the client has closed its side. After QUIT, the input has ended although the client still reads. */
  hasClientEnded = false;
  /** Bytes that still arrive are ignored. */
  #discarding = false;
  /** The protocol has asked to read nothing for now. */
  #held = false;
  /** Bytes were put back, because others have used up the time for reading. */
  #isPutOff = false;
  /** For so long it has been paused, and the client has not read its replies. */
  #stalledMs = 0;
  readonly #onDrain = (): void => {
    this.#stalledMs = 0;
    this.#readsWell();
    this.#updateFlow();
    this.onDrained?.();
  };
  readonly #onError = (): void => {};
  readonly #onClose = (): void => this.#markClosed();

  constructor(host: ConnectionHost, socket: ByteStream, id: number) {
    this.#host = host;
    this.#socket = socket;
    this.hook = host.createHook?.(this, socket) ?? null;
    const stream = this.hook?.stream ?? socket;
    this.#stream = stream;
    this.id = id;
    this.remoteAddress = `${stream.remoteAddress ?? ''}:${stream.remotePort ?? 0}`;
    this.#inflow = new Inflow(stream, {
      onBytes: (bytes) => this.#receive(bytes),
      onEnd: () => this.#receiveEnd(),
      onEndAhead: () => this.#noteClientEnd(),
      onKept: () => this.#hasRoomAhead(),
      nextTurn: host.clock.nextTurn,
    });
    stream.on('drain', this.#onDrain);
    // Errors need no handling, because `close` follows. Without a listener they would end the process.
    stream.on('error', this.#onError);
    stream.on('close', this.#onClose);
  }

  get clock(): Clock {
    return this.#host.clock;
  }

  /** Whether a client other than the app has sent a request, and may send more. */
  get isOutsideClient(): boolean {
    return this.#handler !== null && !this.#isFromApp && !this.#inputEnded && !this.hasClientEnded;
  }

  get isFromApp(): boolean {
    return this.#isFromApp;
  }

  /**
   * Notes that the client has identified itself as the app that manages the node. A connection that already has a name
   * belongs to a named client of the console, and keeps its hook.
   */
  markAsApp(): void {
    this.#isFromApp = true;
    if (this.name !== '') return;
    this.hook?.detached();
    this.hook = null;
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** No more requests will come: the client has ended its side, and may be gone. */
  get inputEnded(): boolean {
    return this.#inputEnded;
  }

  /** The client reads its replies too slowly. `onDrained` is called when there is room again. */
  get isFull(): boolean {
    const { writableNeedDrain, writableLength } = this.#stream;
    return writableNeedDrain && writableLength >= this.#host.limits.replyBytesPauseMax;
  }

  /**
   * Whether a reply for this slot can be made now: the client reads its replies, and no large ones wait here for an earlier
   * one. `onDrained` is called when the client has read more.
   */
  hasRoomFor(slot: number): boolean {
    if (this.isFull) return false;
    return slot === this.#ring.next || this.#ring.replyBytes < this.#host.limits.replyBytesPauseMax;
  }

  /** Memory held for the client: unfinished input, requests without reply, replies not yet sent, open transactions. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Bytes of replies that the client has not read. */
  get unreadBytes(): number {
    return this.#ring.replyBytes + this.#stream.writableLength;
  }

  get bufferedBytes(): number {
    return this.#handler?.bufferedBytes ?? 0;
  }

  resumeReading(): void {
    this.#updateFlow();
  }

  /** To be called every `intervalMs`. A client that has stopped reading may be waiting to send the rest of its pipeline. */
  watch(intervalMs: number): void {
    const isStalled = this.#inflow.isPaused && this.#stream.writableNeedDrain;
    this.#stalledMs = isStalled ? this.#stalledMs + intervalMs : 0;
    if (this.#stalledMs <= intervalMs) return;
    if (this.#hasRoomAhead()) this.#inflow.readAhead();
    else if (this.#stalledMs > this.#host.limits.replyMsMax) this.#host.cut(this, 'slowReader');
  }

  /** What is read ahead must not get anybody cut off for memory. */
  #hasRoomAhead(): boolean {
    this.#updateFlow();
    const { heldBytes, limits } = this.#host;
    return this.#inflow.keptBytes < limits.replyBytesMax && heldBytes < limits.heldBytesMax / 2;
  }

  /** Whether the protocol has received requests that it cannot execute yet. */
  get isInputHeld(): boolean {
    return this.#held;
  }

  /** The slot of the oldest reply that is not written yet. */
  get unwrittenSlot(): number {
    return this.#ring.next;
  }

  /** The slot that the next call of `reserve` returns. */
  get nextSlot(): number {
    return this.#ring.end;
  }

  /** Reserves a slot for the reply to the next request, which takes `requestBytes` of memory until then. */
  reserve(requestBytes = 0): number {
    return this.#ring.reserve(requestBytes);
  }

  /** Stops counting the memory of the request in the slot. */
  disown(slot: number): void {
    this.#ring.disown(slot);
  }

  /** Once for each reserved slot, in any order. The reply includes the end of its line. Ignored after the close. */
  reply(slot: number, given: string | Uint8Array): void {
    // The ring and the socket count the length of a string, so text is encoded first.
    const reply =
      typeof given === 'string' && this.replyEncoding === 'utf8' ? byteStringFromText(given) : given;
    this.hook?.replied(slot, reply);
    if (this.#closed) return;
    this.#ring.fill(slot, reply);
    // Also when an earlier reply is missing: the request takes no more memory, and others may be read.
    this.#askForFlush();
    if (this.#ring.replyBytes > this.#host.limits.replyBytesPauseMax) {
      this.flush();
      // A single reply may be of any size. What counts is what the client had not read before it.
      if (this.unreadBytes - reply.length > this.#host.limits.replyBytesMax) this.#tooMuchUnread();
    }
  }

  /** Many long replies may be made in one turn, in which the client can read nothing. */
  #tooMuchUnread(): void {
    const { clock, limits } = this.#host;
    this.#cancelCut ??= clock.after(limits.replyMsMax, () => {
      this.#cancelCut = null;
      if (this.unreadBytes > limits.replyBytesMax) this.#host.cut(this, 'slowReader');
    });
  }

  /** Writes all replies up to the first one that is missing. */
  flush(): void {
    this.#flushAsked = false;
    if (this.#closed) return;
    const chunks = this.#ring.take();
    if (chunks.length === 1) {
      this.#write(chunks[0] as Reply);
    } else if (chunks.length > 1) {
      this.#stream.cork();
      for (const chunk of chunks) this.#write(chunk);
      this.#stream.uncork();
    }
    this.hook?.flushed();
    const hasRequests = this.#held && !this.#discarding;
    if (this.#inputEnded && this.#ring.outstanding === 0 && !hasRequests) this.#finish();
    this.#updateFlow();
  }

  /** While true, nothing is read from the client. */
  holdInput(held: boolean): void {
    this.#held = held;
    this.#updateFlow();
    // The client may have ended its side meanwhile: then the connection is closed after the last reply.
    if (!held && (this.#inputEnded || this.hook !== null)) this.#askForFlush();
  }

  /** While the input is held, keeps the bytes that arrive, so that a close behind them is noticed. */
  readAhead(): void {
    this.#inflow.readAhead();
  }

  /** Reads no further request, sends the replies to those before, then closes. */
  endInput(): void {
    // Also after the client has ended its side: what the protocol still holds is not waited for.
    if (this.#discarding || this.#closed) return;
    this.#inputEnded = true;
    this.#discarding = true;
    this.#host.gate.forget(this);
    this.#inflow.resume();
    this.#askForFlush();
  }

  /** Sends the replies that are ready, then closes without waiting for the others. */
  close(): void {
    this.flush();
    this.#stream.destroySoon();
  }

  destroy(): void {
    this.#stream.destroy();
    this.#markClosed();
  }

  #receive(bytes: Uint8Array): void {
    if (this.#discarding) return;
    const whole = this.#handler === null ? this.#recognize(bytes) : bytes;
    if (whole === null) return;
    const { clock, readingTime } = this.#host;
    this.hook?.readBegins();
    for (let at = 0; at < whole.length && !this.#discarding && !this.#closed; at += PIECE_BYTES) {
      if (readingTime.isUp) {
        this.#putOff(whole.subarray(at), at > 0);
        break;
      }
      const startedAt = clock.now();
      this.#handler?.onBytes(whole.length <= PIECE_BYTES ? whole : whole.subarray(at, at + PIECE_BYTES));
      readingTime.spend(clock.now() - startedAt);
    }
    this.hook?.readEnds(this.#isPutOff);
    this.#updateFlow();
  }

  /** All bytes so far, once they tell a protocol that has a handler here; else null. */
  #recognize(bytes: Uint8Array): Uint8Array | null {
    const first = this.#firstBytes === null ? bytes : joined(this.#firstBytes, bytes);
    const protocol = recognizeProtocol(first);
    this.#firstBytes = protocol === null ? first : null;
    if (protocol === null) return null;
    this.#handler = this.#host.recognized(this, protocol);
    const start = protocol === 'jsonLines' ? byteOrderMarkBytes(first) : 0;
    if (this.#handler !== null) return first.subarray(start);
    this.#handOver(first);
    return null;
  }

  #putOff(bytes: Uint8Array, wasServed: boolean): void {
    this.#isPutOff = true;
    this.#inflow.putBack(bytes);
    this.#host.readingTime.wait(() => {
      this.#isPutOff = false;
      this.#updateFlow();
    }, wasServed);
  }

  #receiveEnd(): void {
    if (!this.#discarding) this.#handler?.onEnd();
    this.#noteClientEnd();
    this.#inputEnded = true;
    this.#askForFlush();
  }

  #noteClientEnd(): void {
    if (this.hasClientEnded) return;
    this.hasClientEnded = true;
    this.hook?.clientEnded();
  }

  #write(reply: Reply): void {
    if (typeof reply === 'string') this.#stream.write(reply, 'latin1');
    else this.#stream.write(reply);
  }

  #askForFlush(): void {
    if (this.#flushAsked) return;
    this.#flushAsked = true;
    this.#host.needsFlush(this);
  }

  #finish(): void {
    if (this.#stream.writableEnded) return;
    this.#stream.end();
    if (this.#discarding) this.#host.clock.after(LINGER_MS, () => this.destroy());
  }

  /** Backpressure: reads nothing while the client has too many requests without a reply, or does not read its replies. */
  #updateFlow(): void {
    if (this.#closed) return;
    const { limits } = this.#host;
    const replyBytes = this.unreadBytes;
    const requestBytes = this.#ring.requestBytes;
    // Requests of a client that does not read its replies may wait for ever, and must not keep others from being read.
    const gatedBytes = this.isFull ? 0 : requestBytes;
    if (gatedBytes !== this.#gatedBytes) {
      const deltaBytes = gatedBytes - this.#gatedBytes;
      this.#gatedBytes = gatedBytes;
      this.#host.gate.requestBytesChanged(deltaBytes);
    }
    const keptBytes = (this.#handler?.keptBytes ?? 0) + this.#inflow.keptBytes + (this.hook?.heldBytes ?? 0);
    const heldBytes = replyBytes + requestBytes + this.bufferedBytes + keptBytes;
    if (heldBytes !== this.#heldBytes) {
      const deltaBytes = heldBytes - this.#heldBytes;
      this.#heldBytes = heldBytes;
      this.#host.heldBytesChanged(deltaBytes);
      if (this.#closed) return;
    }
    if (this.#discarding) return;
    const { outstanding } = this.#ring;
    const isAdmitted = this.#isAdmitted(requestBytes);
    if (this.#inflow.isPaused) {
      // Goes on at half of each limit, so that a busy client does not stop and start with every request.
      if (
        isAdmitted &&
        !this.#held &&
        !this.#isPutOff &&
        outstanding <= limits.requestsOutstandingMax / 2 &&
        requestBytes <= limits.requestBytesMax / 2 &&
        replyBytes <= limits.replyBytesPauseMax / 2
      ) {
        this.#inflow.resume();
      }
    } else if (
      !isAdmitted ||
      this.#held ||
      outstanding >= limits.requestsOutstandingMax ||
      requestBytes >= limits.requestBytesMax ||
      replyBytes >= limits.replyBytesPauseMax
    ) {
      this.#inflow.pause();
    }
  }

  /** A connection without any request under way may always read, since its next one may be small. */
  #isAdmitted(requestBytes: number): boolean {
    const { gate } = this.#host;
    if (requestBytes > 0 || this.bufferedBytes > 0) return gate.admits(this);
    gate.forget(this);
    return true;
  }

  /** Hands the stream to `released`, with the bytes that were already read. */
  #handOver(bytes: Uint8Array): void {
    const stream = this.#stream;
    stream.off('drain', this.#onDrain);
    stream.off('error', this.#onError);
    stream.off('close', this.#onClose);
    stream.pause();
    stream.unshift(bytes);
    this.#markClosed();
    this.#host.released(this.#socket);
  }

  #readsWell(): void {
    this.#cancelCut?.();
    this.#cancelCut = null;
  }

  #markClosed(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.hook?.closed();
    this.#inflow.detach();
    this.#readsWell();
    this.#host.gate.requestBytesChanged(-this.#gatedBytes);
    this.#host.gate.forget(this);
    const heldBytes = this.#heldBytes;
    this.#heldBytes = 0;
    this.#host.heldBytesChanged(-heldBytes);
    this.#host.closed(this);
  }
}
