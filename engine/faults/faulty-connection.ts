// The hook of one client connection. It follows the requests that are reported or that a fault may strike. While a fault
// is armed, it withholds the replies to the latest read, so that a strike can discard them. For a fault of a client's link,
// they wait until the connection's next flush. For a kill or a sweep, they wait until all writes of the read have results.

import type { ByteStream } from '../platform/byte-stream.ts';
import type { RejectedCommand } from '../server/redis/dispatcher.ts';
import type { ClientConnection } from '../server/requests/client-connection.ts';
import type { ConnectionHook } from '../server/requests/connection-hook.ts';
import type { Reply } from '../server/requests/reply-ring.ts';
import type { DeferredMemory } from './deferred-memory.ts';
import { FollowedRequest } from './followed-request.ts';
import { describeRejected, rejectedNameOf } from './reports/describe-resp.ts';
import {
  describe,
  detailsOf,
  isReported,
  type Received,
  type RequestDetails,
} from './reports/request-details.ts';
import type { DescribedRequest, RequestReporter } from './reports/request-reporter.ts';
import { WithholdingStream } from './withholding-stream.ts';

/** A client that does not read its last replies keeps a severed connection open for this long. */
const LINGER_MS = 1000;

export interface ConnectionParts {
  /** Null if the node reports no requests. */
  reporter: RequestReporter | null;
  memory: DeferredMemory;
  striker: {
    readonly isArmed: boolean;
    /** Whether a kill or a sweep is armed. */
    readonly followsWrites: boolean;
    take(request: FollowedRequest, details: RequestDetails): void;
    rejected(command: string): void;
  };
}

export class FaultyConnection implements ConnectionHook {
  readonly stream: WithholdingStream;
  readonly connection: ClientConnection;
  readonly parts: ConnectionParts;
  /** By slot, in ascending order: the followed requests whose reply is not reported as sent. */
  readonly #open = new Map<number, FollowedRequest>();
  /** The replies from this slot on do not leave. */
  #withheldFrom = Number.POSITIVE_INFINITY;
  #isDiscarding = false;
  /** The slot of the latest request on keys, or -1 during the client's handshake. */
  #lastSlot = -1;
  /** The slot of the last followed write of the latest read, or -1. */
  #lastWriteSlot = -1;
  #isReadPutOff = false;
  #latest: FollowedRequest | undefined;
  #waiters: { lastSlot: number; run(): void }[] = [];

  constructor(connection: ClientConnection, socket: ByteStream, parts: ConnectionParts) {
    this.connection = connection;
    this.parts = parts;
    this.stream = new WithholdingStream(socket, {
      sending: () => parts.reporter?.flush(),
      closing: () => this.#release(),
    });
  }

  get heldBytes(): number {
    return this.stream.withheldBytes;
  }

  /** Whether a fault has decided that the client receives no further reply. */
  get isDiscarding(): boolean {
    return this.#isDiscarding;
  }

  readBegins(): void {
    if (this.#isReadPutOff) return;
    const { connection } = this;
    this.#lastWriteSlot = -1;
    this.#release();
    if (!this.parts.striker.isArmed || this.#isDiscarding) return;
    this.#withholdFrom(connection.nextSlot, connection.unreadBytes - this.stream.writableLength);
  }

  readEnds(isPutOff: boolean): void {
    this.#isReadPutOff = isPutOff;
    this.releaseDueReplies();
  }

  received(received: Received): boolean {
    if (!isReported(received)) return false;
    const { striker, reporter } = this.parts;
    const { name } = this.connection;
    this.#lastSlot = received.slot;
    const number = reporter?.admit() ?? null;
    const details = striker.isArmed ? detailsOf(received, name) : null;
    if (number === null && details === null) return false;
    const request = this.#follow(received.slot, number, details?.description ?? describe(received, name));
    if (details === null) return false;
    const isPipelined = this.#lastWriteSlot >= 0;
    if (details.description.isWrite) this.#lastWriteSlot = received.slot;
    this.#latest = request;
    return request.offer(received, isPipelined, () => striker.take(request, details));
  }

  rejected(command: RejectedCommand): void {
    const name = rejectedNameOf(command);
    this.parts.striker.rejected(name);
    // Client libraries probe subcommands of CLIENT on each new connection, and ignore the errors.
    const isHandshake = name === 'client' && this.#lastSlot < 0;
    if (isHandshake || command.slot === this.#lastSlot) return;
    const number = this.parts.reporter?.admit() ?? null;
    if (number !== null) this.#follow(command.slot, number, describeRejected(command));
  }

  progressOf(slot: number): FollowedRequest | undefined {
    return this.#open.size === 0 ? undefined : this.#open.get(slot);
  }

  replied(slot: number, reply: Reply): void {
    if (slot < this.#withheldFrom) this.stream.allow(reply.length);
    const request = this.progressOf(slot);
    if (request === undefined) return;
    request.answered(reply);
    if (this.connection.closed) this.#open.delete(slot);
    else this.#reportReplies();
  }

  flushed(): void {
    if (this.#waiters.length > 0) this.#runWaiters(this.connection.unwrittenSlot - 1);
    this.releaseDueReplies();
  }

  clientEnded(): void {
    for (const { report } of this.#open.values()) report?.clientEnded();
  }

  /** The open requests stay, because their writes can still be appended and applied. */
  closed(): void {
    this.#isDiscarding = true;
    this.stream.discard();
    for (const request of this.#open.values()) request.closed();
    if (this.#waiters.length > 0)
      this.connection.clock.soon(() => this.#runWaiters(Number.POSITIVE_INFINITY));
  }

  detached(): void {
    this.#release();
  }

  /** Calls `run` when the replies up to the slot are written or withheld, or when the connection has closed. */
  whenFlushed(lastSlot: number, run: () => void): void {
    if (this.connection.closed || lastSlot < this.connection.unwrittenSlot) run();
    else this.#waiters.push({ lastSlot, run });
  }

  /** Lets the withheld replies leave that need not wait any longer. */
  releaseDueReplies(): void {
    if (this.#isDiscarding || this.#withheldFrom === Number.POSITIVE_INFINITY) return;
    const { isInputHeld, unwrittenSlot } = this.connection;
    // A held request stands for one that arrives later, so the earlier replies do not wait for it.
    const awaitsWrites = this.parts.striker.followsWrites && !this.#latest?.isHeld;
    if (isInputHeld || this.#isReadPutOff) {
      if (awaitsWrites || unwrittenSlot <= this.#withheldFrom) return;
      this.#withheldFrom = unwrittenSlot;
      this.#reportReplies();
      this.stream.release();
      this.stream.withholdAfter(0);
    } else if (!awaitsWrites || unwrittenSlot > this.#lastWriteSlot) {
      this.#release();
    }
  }

  /** Discards the replies from the slot on, and the withheld ones to the earlier requests of its read. */
  discardFrom(slot: number): void {
    if (slot < this.#withheldFrom) {
      // The replies that are ready have been reported as sent.
      this.connection.flush();
      this.#withholdFrom(this.connection.unwrittenSlot, 0);
    }
    this.#isDiscarding = true;
    this.stream.discard();
  }

  /** Discards the replies from the slot on, and closes the connection when the requests up to `lastSlot` have results. */
  sever(slot: number, lastSlot: number): void {
    const { connection } = this;
    this.discardFrom(slot);
    // A socket that closes with unread input is reset, and its client can lose the earlier replies.
    connection.readAhead();
    this.whenFlushed(lastSlot, () => {
      // The client may react to the close at once, so the reports leave first.
      for (const { report } of this.#open.values()) report?.closed();
      this.parts.reporter?.flush();
      this.stream.destroySoon();
      connection.clock.after(LINGER_MS, () => connection.destroy());
    });
  }

  #follow(slot: number, number: number | null, description: DescribedRequest): FollowedRequest {
    const report =
      number === null ? undefined : this.parts.reporter?.begin(number, description, this.connection);
    const request = new FollowedRequest(this, slot, description.isWrite, report);
    this.#open.set(slot, request);
    return request;
  }

  /** `earlierBytes` is the size of the earlier replies that are ready and not yet written. */
  #withholdFrom(slot: number, earlierBytes: number): void {
    this.#withheldFrom = slot;
    this.stream.withholdAfter(earlierBytes);
  }

  /** Lets the withheld replies leave, unless they are discarded. */
  #release(): void {
    if (this.#isDiscarding || this.#withheldFrom === Number.POSITIVE_INFINITY) return;
    this.#withheldFrom = Number.POSITIVE_INFINITY;
    this.#reportReplies();
    this.stream.release();
  }

  /** Reports the replies that wait for no earlier one, and are not withheld. */
  #reportReplies(): void {
    for (const [slot, request] of this.#open) {
      if (!request.isAnswered || slot >= this.#withheldFrom) return;
      this.#open.delete(slot);
      request.report?.sent(this.connection.hasClientEnded);
    }
  }

  #runWaiters(flushedSlot: number): void {
    const due = this.#waiters.filter(({ lastSlot }) => lastSlot <= flushedSlot);
    this.#waiters = this.#waiters.filter(({ lastSlot }) => lastSlot > flushedSlot);
    for (const { run } of due) run();
  }
}
