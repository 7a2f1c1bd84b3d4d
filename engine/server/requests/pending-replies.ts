// Decides when a connection's next write must wait. The reply to a write is made when the write is applied, and so are the replies
// to all reads before it [R8], whether the client reads them or not. So while large ones are to come, the next write waits, and what
// follows on it.

/** What is needed of the connection. */
interface Receiver {
  /** The client reads its replies too slowly. */
  readonly isFull: boolean;
}

/** For one connection. `Read`: what the size of a read's reply is estimated from. */
export class OwedReplies<Read> {
  readonly #connection: Receiver;
  readonly #bytesMax: number;
  readonly #bytesOf: (read: Read, writtenBytes: number) => number;
  #unanswered = 0;
  #bytes = 0;
  #writtenBytes = 0;
  /** Reads whose replies are not counted yet: they matter only when a write follows. */
  readonly #reads: Read[] = [];

  /** `bytesMax`: see ClientLimits. `bytesOf`: bytes of a read's reply, estimated from the present values. */
  constructor(connection: Receiver, bytesMax: number, bytesOf: (read: Read, writtenBytes: number) => number) {
    this.#connection = connection;
    this.#bytesMax = bytesMax;
    this.#bytesOf = bytesOf;
  }

  /** A request will be answered. To be called before `add` and `wrote`. */
  asked(): void {
    this.#forget();
    this.#unanswered++;
  }

  /** It may leave a value of this size behind. */
  wrote(valueBytes: number): void {
    if (valueBytes > this.#writtenBytes) this.#writtenBytes = valueBytes;
  }

  /** Size of the longest value of writes that may not be applied yet. What follows may read it. */
  get writtenBytes(): number {
    this.#forget();
    return this.#writtenBytes;
  }

  /** One of them has its reply. */
  answered(): void {
    this.#unanswered--;
    // Runs with every write: clearing an empty array costs a twentieth of one.
    if (this.#unanswered === 0 && this.#reads.length > 0) this.#reads.length = 0;
  }

  /** Its reply comes in its turn. */
  addRead(read: Read): void {
    this.#reads.push(read);
    // Replies come in order, so the others have theirs.
    if (this.#reads.length > 2 * (this.#unanswered + 1)) this.#reads.splice(0, this.#reads.length / 2);
  }

  /** `replyBytes`: estimated, of a write, or of a read that may overtake others. */
  add(replyBytes: number): void {
    this.#bytes += replyBytes;
  }

  /** The client has everything. */
  #forget(): void {
    if (this.#unanswered > 0) return;
    this.#writtenBytes = 0;
    if (!this.#connection.isFull) this.#bytes = 0;
  }

  get isAnswered(): boolean {
    return this.#unanswered === 0;
  }

  /** The next write must wait until all requests before it are answered and the client has read. */
  get isOver(): boolean {
    this.#forget();
    if (this.#reads.length > 0) {
      for (const read of this.#reads.splice(0)) this.#bytes += this.#bytesOf(read, this.#writtenBytes);
    }
    return this.#bytes > this.#bytesMax;
  }
}
