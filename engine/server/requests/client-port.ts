// All connections to a node's client port: their number, the memory that they take, and when their replies are written.
// The first bytes of a connection tell its protocol.
import type { ByteStream } from '../../platform/byte-stream.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/log.ts';
import { REDIS_CONNECTION_LIMIT } from '../../protocol/json-lines/client.ts';
import { ClientConnection, type ConnectionHost, type CutReason } from './client-connection.ts';
import { CLIENT_LIMITS_DEFAULT, type ClientLimits } from './client-limits.ts';
import { type ClientProtocol, type ProtocolHandler, recognizeProtocol } from './client-protocol.ts';
import { InputGate } from './input-gate.ts';
import { ReadingTime } from './reading-time.ts';

/** So many connections past the limit are kept open, so long, to learn their protocol. */
const TURNED_AWAY_MAX = 32;
const FIRST_BYTES_MS_MAX = 250;

export interface ClientPortOptions {
  clock: Clock;
  log: Logger;
  limits?: Partial<ClientLimits> | undefined;
  /** Serves the connection from now on. */
  serve(connection: ClientConnection, protocol: 'jsonLines' | 'resp'): ProtocolHandler;
  /** Serves the stream. It is paused, and the bytes that were read are put back. */
  serveHttp(stream: ByteStream): void;
  /** Replies to this connection are ignored from now on. */
  onClosed(connection: ClientConnection): void;
}

/** Counted since the port was opened. */
export interface ClientPortStatus {
  connections: number;
  httpConnections: number;
  heldBytes: number;
  acceptedTotal: number;
  /** Refused because of `connectionsMax` or `httpConnectionsMax`. */
  refusedTotal: number;
  slowReadersCutTotal: number;
  memoryCutTotal: number;
}

/** A client that sends nothing for so long in the middle of a long request makes room for others; one that reads nothing is read ahead. */
const WATCH_INTERVAL_MS = 1000;
/** When the port closes, clients have so long to read the last replies. */
const CLOSE_MS_MAX = 500;
/** The longest time for which new connections postpone the driver's work. */
const ACCEPTING_MS_MAX = 10;
const HTTP_UNAVAILABLE = 'HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Length: 0\r\n\r\n';

export class ClientPort implements ConnectionHost {
  readonly limits: ClientLimits;
  readonly clock: Clock;
  readonly gate: InputGate;
  readonly readingTime: ReadingTime;
  createHook: ConnectionHost['createHook'];
  readonly #options: ClientPortOptions;
  readonly #connections = new Set<ClientConnection>();
  readonly #httpStreams = new Set<ByteStream>();
  /** Sends the error to a connection past the limit whose protocol is not known yet. The oldest is first. */
  readonly #turnedAway = new Set<(protocol: ClientProtocol | null) => void>();
  readonly #stopWatch: () => void;
  #toFlush: ClientConnection[] = [];
  #flushScheduled = false;
  #isFlushExpected = false;
  /** Whether a connection was accepted since the last call of `isAccepting`. */
  #hasAccepted = false;
  #acceptingUntil: number | null = null;
  #nextId = 1;
  #heldBytes = 0;
  #acceptedTotal = 0;
  #refusedTotal = 0;
  #slowReadersCutTotal = 0;
  #memoryCutTotal = 0;

  constructor(options: ClientPortOptions) {
    const { clock } = options;
    this.limits = { ...CLIENT_LIMITS_DEFAULT, ...options.limits };
    this.clock = clock;
    this.gate = new InputGate({
      bytesMax: this.limits.requestBytesTotalMax,
      spareBytesMax: this.limits.heldBytesMax / 8,
      later: clock.nextTurn,
    });
    this.readingTime = new ReadingTime(clock.nextTurn);
    this.#options = options;
    this.#stopWatch = clock.every(WATCH_INTERVAL_MS, () => {
      this.gate.watch();
      for (const connection of this.#connections) connection.watch(WATCH_INTERVAL_MS);
    });
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  get connections(): ReadonlySet<ClientConnection> {
    return this.#connections;
  }

  status(): ClientPortStatus {
    return {
      connections: this.#connections.size + this.#httpStreams.size,
      httpConnections: this.#httpStreams.size,
      heldBytes: this.#heldBytes,
      acceptedTotal: this.#acceptedTotal,
      refusedTotal: this.#refusedTotal,
      slowReadersCutTotal: this.#slowReadersCutTotal,
      memoryCutTotal: this.#memoryCutTotal,
    };
  }

  /** A client has connected. */
  accept(stream: ByteStream): void {
    if (this.#connections.size + this.#httpStreams.size >= this.limits.connectionsMax) {
      this.#turnAway(stream);
      return;
    }
    this.#acceptedTotal++;
    this.#hasAccepted = true;
    this.#connections.add(new ClientConnection(this, stream, this.#nextId++));
  }

  /**
   * Returns whether the driver should postpone its work to the next event-loop iteration, because more connections may
   * be waiting. Node.js accepts one per iteration, so under load the last of 200 would otherwise wait for 200 long ones.
   */
  isAccepting(now: number): boolean {
    this.#acceptingUntil = this.#hasAccepted ? (this.#acceptingUntil ?? now + ACCEPTING_MS_MAX) : null;
    this.#hasAccepted = false;
    if (this.#acceptingUntil !== null && now >= this.#acceptingUntil) this.#acceptingUntil = null;
    return this.#acceptingUntil !== null;
  }

  needsFlush(connection: ClientConnection): void {
    this.#toFlush.push(connection);
    if (this.#flushScheduled || this.#isFlushExpected) return;
    this.#flushScheduled = true;
    this.clock.nextTurn(() => {
      this.#flushScheduled = false;
      this.flush();
    });
  }

  /** Suspends the scheduling of flushes, because the caller will call `flush` before it returns to the event loop. */
  expectFlush(): void {
    this.#isFlushExpected = true;
  }

  /** Writes all replies that are ready. Runs by itself in the next turn; call it to write them earlier. */
  flush(): void {
    this.#isFlushExpected = false;
    if (this.#toFlush.length === 0) return;
    const connections = this.#toFlush;
    this.#toFlush = [];
    for (const connection of connections) connection.flush();
  }

  recognized(connection: ClientConnection, protocol: ClientProtocol): ProtocolHandler | null {
    return protocol === 'http' ? null : this.#options.serve(connection, protocol);
  }

  released(stream: ByteStream): void {
    if (this.#httpStreams.size >= this.limits.httpConnectionsMax) {
      this.#refuse(stream, HTTP_UNAVAILABLE);
      return;
    }
    this.#httpStreams.add(stream);
    stream.on('close', () => this.#httpStreams.delete(stream));
    this.#options.serveHttp(stream);
  }

  heldBytesChanged(deltaBytes: number): void {
    this.#heldBytes += deltaBytes;
    if (deltaBytes <= 0 || this.#heldBytes <= this.limits.heldBytesMax) return;
    let greediest: ClientConnection | null = null;
    for (const connection of this.#connections) {
      if (greediest === null || connection.heldBytes > greediest.heldBytes) greediest = connection;
    }
    if (greediest !== null) this.cut(greediest, 'memory');
  }

  cut(connection: ClientConnection, reason: CutReason): void {
    const { id, remoteAddress, heldBytes } = connection;
    if (reason === 'slowReader') this.#slowReadersCutTotal++;
    if (reason === 'memory') this.#memoryCutTotal++;
    this.#options.log.warn(
      { connection: id, remoteAddress, heldBytes, reason },
      `closed client connection: ${reason}`,
    );
    connection.destroy();
  }

  closed(connection: ClientConnection): void {
    this.#connections.delete(connection);
    this.#options.onClosed(connection);
  }

  /** Sends the replies that are ready, then closes all connections. */
  close(): void {
    this.#stopWatch();
    for (const connection of this.#connections) connection.close();
    for (const stream of this.#httpStreams) stream.destroy();
    // A client that does not read must not keep the node from stopping.
    this.clock.after(CLOSE_MS_MAX, () => {
      for (const connection of this.#connections) connection.destroy();
    });
  }

  /**
   * Rejects a connection in its own protocol. A client that stays silent gets Redis's error, because Redis clients open
   * idle connections for their pools, whereas the others connect in order to send a request.
   */
  #turnAway(stream: ByteStream): void {
    const message = `connection limit of ${this.limits.connectionsMax} reached (setting connectionsMax)`;
    const refusals: Record<ClientProtocol, string> = {
      jsonLines: `${JSON.stringify({ status: 'error', code: 'UNAVAILABLE', message, closing: true })}\n`,
      resp: `${REDIS_CONNECTION_LIMIT}\r\n`,
      http: HTTP_UNAVAILABLE,
    };
    if (this.#turnedAway.size >= TURNED_AWAY_MAX) this.#turnedAway.values().next().value?.(null);
    const reject = (protocol: ClientProtocol | null): void => {
      if (this.#turnedAway.delete(reject)) this.#refuse(stream, refusals[protocol ?? 'resp']);
    };
    this.#turnedAway.add(reject);
    stream.on('error', () => {});
    stream.on('data', (bytes) => reject(recognizeProtocol(bytes)));
    this.clock.after(FIRST_BYTES_MS_MAX, () => reject(null));
  }

  #refuse(stream: ByteStream, text: string): void {
    this.#refusedTotal++;
    stream.on('error', () => {});
    stream.write(text, 'utf8');
    stream.destroySoon();
  }
}
