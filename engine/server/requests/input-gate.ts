// Limits the memory that clients' requests take, without refusing any. While too many bytes wait for replies, or several
// long requests are arriving, other connections are not read: their requests wait in the sockets. First come, first served.

export interface GatedConnection {
  /** Size of an unfinished request. */
  readonly bufferedBytes: number;
  /** `admits` had refused the connection. Now it may read again. */
  resumeReading(): void;
}

export interface InputGateOptions {
  /** While whole requests of this size have no reply, all connections together, no further ones are read. */
  bytesMax: number;
  /** Beside the few long requests that have a place, others arrive up to this size together: those few may have slow senders. */
  spareBytesMax: number;
  /** Runs a function in the next turn of the event loop. */
  later: (run: () => void) => void;
}

/** Only unfinished requests longer than this are limited in number. Shorter ones arrive in a read or two. */
const SHORT_BYTES = 64 * 1024;
/** So many long requests may arrive at the same time: enough to keep the disks busy. */
const LONG_REQUESTS_MAX = 4;
/** Between two checks, a long request must grow by so much, or another one may come in its place. */
const PROGRESS_BYTES_MIN = 256 * 1024;
/** So many waiting connections may go on in one turn, since nobody knows how much each will bring. */
const RESUMED_AT_ONCE_MAX = 32;

export class InputGate {
  readonly #options: InputGateOptions;
  #requestBytes = 0;
  /** Connections that may go on with a long request, and how much of it had arrived at the last check. */
  readonly #longRequests = new Map<GatedConnection, number>();
  /** Long requests without a place, and their size. */
  readonly #spare = new Map<GatedConnection, number>();
  #spareBytes = 0;
  /** Connections that are not read now. */
  readonly #waiting = new Set<GatedConnection>();
  /**
   * Connections that have had to wait, oldest first, and how much of their request had arrived. A long request is read in many
   * goes, and keeps its turn until it is whole.
   */
  readonly #line = new Map<GatedConnection, number>();
  #isScheduled = false;

  constructor(options: InputGateOptions) {
    this.#options = options;
  }

  /** Number of connections that are not read now. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /** The size of whole requests without a reply has changed. */
  requestBytesChanged(deltaBytes: number): void {
    this.#requestBytes += deltaBytes;
    if (deltaBytes < 0) this.#resumeSoon();
  }

  /**
   * Whether a connection with an unfinished or unanswered request may be read. If not, its `resumeReading` is called as
   * soon as it may.
   */
  admits(connection: GatedConnection): boolean {
    if (this.#isIdle && this.#hasRoom && connection.bufferedBytes <= SHORT_BYTES) return true;
    if (this.#waiting.has(connection)) return false;
    const overtakes = this.#overtakes(connection);
    this.#keepTurn(connection);
    if (overtakes) {
      this.#countSpare(connection, connection.bufferedBytes > SHORT_BYTES ? connection.bufferedBytes : 0);
      this.#resumeSoon();
    } else if (connection.bufferedBytes > SHORT_BYTES) {
      if (this.#longRequests.has(connection)) return true;
      if (this.#longRequests.size < LONG_REQUESTS_MAX && this.#hasRoom) {
        this.#longRequests.set(connection, Number.NEGATIVE_INFINITY);
        this.#countSpare(connection, 0);
        return true;
      }
      this.#countSpare(connection, connection.bufferedBytes);
      if (this.#hasRoom && this.#hasSpare) return true;
    } else {
      this.#countSpare(connection, 0);
      if (this.#longRequests.delete(connection)) this.#resumeSoon();
      if (this.#hasRoom) return true;
    }
    this.#waiting.add(connection);
    this.#line.set(connection, connection.bufferedBytes);
    return false;
  }

  /** Whether reading the rest of the connection's request now would pass over connections that have waited for longer. */
  #overtakes(connection: GatedConnection): boolean {
    if (this.#waiting.size === 0 || connection.bufferedBytes === 0) return false;
    return !this.#line.has(connection) && !this.#longRequests.has(connection);
  }

  #keepTurn(connection: GatedConnection): void {
    const before = this.#line.get(connection);
    if (before === undefined) return;
    const { bufferedBytes } = connection;
    if (bufferedBytes > 0 && bufferedBytes >= before) this.#line.set(connection, bufferedBytes);
    else this.#line.delete(connection);
  }

  /** The connection is closed, or has no request under way. */
  forget(connection: GatedConnection): void {
    if (this.#isIdle) return;
    const had = this.#longRequests.delete(connection);
    this.#waiting.delete(connection);
    this.#line.delete(connection);
    this.#countSpare(connection, 0);
    if (had) this.#resumeSoon();
  }

  /** Called about once a second, so that clients that send a long request slowly, or not to its end, do not block others. */
  watch(): void {
    for (const connection of this.#longRequests.keys()) this.#checkProgress(connection, PROGRESS_BYTES_MIN);
    this.#resumeSoon();
  }

  /** A connection that has sent less than `bytesMin` since the last check loses its place and its turn. */
  #checkProgress(connection: GatedConnection, bytesMin: number): void {
    const before = this.#longRequests.get(connection);
    if (before === undefined) return;
    const { bufferedBytes } = connection;
    // Fewer than before are those of the next request.
    const isSlow = bufferedBytes >= before && bufferedBytes < before + bytesMin;
    if (!isSlow) {
      this.#longRequests.set(connection, bufferedBytes);
      return;
    }
    this.#longRequests.delete(connection);
    this.#line.delete(connection);
  }

  /** Whether no connection is waiting or sending a long request, which is the usual case. */
  get #isIdle(): boolean {
    return this.#waiting.size + this.#line.size + this.#longRequests.size + this.#spare.size === 0;
  }

  get #hasRoom(): boolean {
    return this.#requestBytes < this.#options.bytesMax;
  }

  get #hasSpare(): boolean {
    return this.#spareBytes < this.#options.spareBytesMax;
  }

  #countSpare(connection: GatedConnection, bytes: number): void {
    const before = this.#spare.get(connection) ?? 0;
    if (bytes === before) return;
    this.#spareBytes += bytes - before;
    if (bytes === 0) this.#spare.delete(connection);
    else this.#spare.set(connection, bytes);
    if (bytes < before) this.#resumeSoon();
  }

  #resumeSoon(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    this.#options.later(() => {
      this.#isScheduled = false;
      this.#resumeWaiting();
    });
  }

  #resumeWaiting(): void {
    let count = 0;
    const long: GatedConnection[] = [];
    for (const connection of this.#line.keys()) {
      if (!this.#hasRoom) break;
      if (!this.#waiting.has(connection)) continue;
      const isLong = connection.bufferedBytes > SHORT_BYTES;
      const hasPlace = this.#longRequests.size < LONG_REQUESTS_MAX;
      if (isLong && !hasPlace && !this.#hasSpare) continue;
      if (count++ === RESUMED_AT_ONCE_MAX) break;
      this.#waiting.delete(connection);
      if (isLong && hasPlace) {
        this.#longRequests.set(connection, connection.bufferedBytes);
        this.#countSpare(connection, 0);
        long.push(connection);
      }
      connection.resumeReading();
    }
    if (count > RESUMED_AT_ONCE_MAX) this.#resumeSoon();
    if (long.length > 0) this.#checkProgressSoon(long);
  }

  /**
   * Bytes that arrived while a connection waited are read in the next turn. If there were none, the connection makes room
   * for others after that.
   */
  #checkProgressSoon(connections: readonly GatedConnection[]): void {
    this.#options.later(() =>
      this.#options.later(() => {
        for (const connection of connections) this.#checkProgress(connection, 1);
        this.#resumeSoon();
      }),
    );
  }
}
