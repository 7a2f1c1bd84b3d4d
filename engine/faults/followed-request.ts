// A request from its arrival to its reply, and the things that a fault can do to it.

import type {
  AppliedWrite,
  DeferredRequest,
  EntryPosition,
  ReceivedRequest,
  RequestProgress,
} from '../server/requests/connection-hook.ts';
import type { Reply } from '../server/requests/reply-ring.ts';
import type { DeferredMemory } from './deferred-memory.ts';
import type { ReportedRequest } from './reports/reported-request.ts';

/** The members of `FaultyConnection` that a request uses. */
interface RequestConnection {
  readonly connection: {
    readonly closed: boolean;
    readonly clock: { soon(run: () => void): void };
    readAhead(): void;
  };
  readonly parts: { memory: DeferredMemory };
  readonly isDiscarding: boolean;
  whenFlushed(lastSlot: number, run: () => void): void;
  discardFrom(slot: number): void;
  sever(slot: number, lastSlot: number): void;
}

interface WriteListener extends Partial<Omit<RequestProgress, 'served'>> {
  /** The write has its reply, which may be an error. */
  answered?(): void;
}

export class FollowedRequest implements RequestProgress {
  readonly report: ReportedRequest | undefined;
  /** Set by the armed kill or sweep. */
  listener: WriteListener | undefined;
  /** The node read it together with an earlier write. */
  isPipelined = false;
  isAnswered = false;
  isHeld = false;
  #bytes = 0;
  readonly #owner: RequestConnection;
  readonly #slot: number;
  readonly #isWrite: boolean;
  /** Present only during `offer`. */
  #received: ReceivedRequest | undefined;
  #deferred: DeferredRequest | undefined;
  /** `waiting`: deferred, and counted toward the memory limit. */
  #state: 'received' | 'waiting' | 'executed' | 'dropped' = 'received';
  #onEnded: (() => void)[] | undefined;

  constructor(owner: RequestConnection, slot: number, isWrite: boolean, report: ReportedRequest | undefined) {
    this.#owner = owner;
    this.#slot = slot;
    this.#isWrite = isWrite;
    this.report = report;
  }

  /** The memory that deferring the request would add. */
  get uncountedBytes(): number {
    return this.#state === 'waiting' ? 0 : this.#bytes;
  }

  /** Lets `strike` act on the request at its arrival. Returns whether that has deferred it. */
  offer(received: ReceivedRequest, isPipelined: boolean, strike: () => void): boolean {
    this.#received = received;
    this.#bytes = received.bytes;
    this.isPipelined = isPipelined;
    strike();
    this.#received = undefined;
    return this.#deferred !== undefined;
  }

  /** Executes the request with the others of its connection. */
  execute(): void {
    this.#start();
    this.#resume();
  }

  /**
   * Executes the request after the earlier ones of its connection have their results. The later ones, and the replies to
   * its read, wait until `afterResult` calls `resume`.
   */
  executeAlone(afterResult: (resume: () => void) => void = (resume) => resume()): void {
    this.#defer();
    this.whenEnded(() => afterResult(() => this.#resume()));
    this.#owner.whenFlushed(this.#slot - 1, () => this.#start());
  }

  /** Closes the connection without executing the request. */
  lose(): void {
    this.report?.struck('lose-request');
    this.#defer();
    this.disconnect();
    this.drop();
  }

  /** Closes the connection after the request's result. If the request has not been executed yet, no later one is. */
  loseReply(): void {
    this.report?.struck('lose-reply');
    if (this.#received !== undefined) this.#defer();
    this.#owner.sever(this.#slot, this.#slot);
  }

  discardReply(): void {
    this.#owner.discardFrom(this.#slot);
  }

  /** Defers the request until `release`. */
  hold(): void {
    this.isHeld = true;
    this.report?.struck('hold-request');
    this.#defer();
    // The node then notices if the client leaves.
    this.#owner.connection.readAhead();
  }

  release(): void {
    this.isHeld = false;
    this.report?.released();
  }

  /** Closes the connection of a deferred request when the earlier requests have their results. */
  disconnect(): void {
    this.#owner.sever(this.#slot, this.#slot - 1);
  }

  /** Discards a deferred request, which is never executed. */
  drop(): void {
    this.#leave('dropped');
    this.#end();
  }

  /** Calls `run` when the request has its result, or will never have one. */
  whenEnded(run: () => void): void {
    this.#onEnded ??= [];
    this.#onEnded.push(run);
  }

  forwarded(offset: number): void {
    this.listener?.forwarded?.(offset);
  }

  appended(entry: EntryPosition): void {
    this.report?.appended(entry);
    this.listener?.appended?.(entry);
  }

  applied(write: AppliedWrite): void {
    this.report?.applied(write);
    this.listener?.applied?.(write);
  }

  served(entry: EntryPosition): void {
    this.report?.served(entry);
  }

  answered(reply: Reply): void {
    this.isAnswered = true;
    if (!this.#owner.connection.closed) this.report?.answered(reply);
    this.listener?.answered?.();
    this.#end();
  }

  closed(): void {
    this.report?.closed();
    if (this.#state === 'executed') this.#endUnservedRead();
  }

  #defer(): void {
    if (this.#deferred !== undefined) return;
    this.#deferred = this.#received?.defer();
    this.#state = 'waiting';
    this.#owner.parts.memory.add(this.#bytes);
  }

  /** The protocol executes a request that was never deferred. */
  #start(): void {
    this.#leave('executed');
    this.#deferred?.execute();
    if (this.#owner.connection.closed) this.#endUnservedRead();
  }

  #leave(state: 'executed' | 'dropped'): void {
    if (this.#state === 'waiting') this.#owner.parts.memory.add(-this.#bytes);
    this.#state = state;
  }

  /** A node serves no read whose connection has closed. */
  #endUnservedRead(): void {
    if (!this.#isWrite) this.#end();
  }

  #resume(): void {
    if (!this.#owner.isDiscarding) this.#deferred?.resume();
  }

  /** The callbacks run later, because the node may be in the middle of making replies. */
  #end(): void {
    for (const run of this.#onEnded?.splice(0) ?? []) this.#owner.connection.clock.soon(run);
  }
}
