// Writes that wait for an identity from the client's own session: while the session is being opened, and while too many
// writes are under way in it.

import type { Operation, Settled } from './call.ts';
import type { ClientError, ClientErrorCode } from './client-error.ts';
import type { WriteNumbering } from './client-session.ts';

export interface SessionQueueHost {
  /** Requests a session from the leader. */
  openSession(resolve: (settled: Settled) => void, reject: (error: ClientError) => void): Operation;
  /** Sends a write that has been assigned its identity. */
  dispatch(operation: Operation): void;
  fail(operation: Operation, code: ClientErrorCode, message: string): void;
}

export class SessionQueue {
  readonly #session: WriteNumbering;
  readonly #host: SessionQueueHost;
  readonly #waiting = new Set<Operation>();
  #opening: Operation | null = null;

  constructor(session: WriteNumbering, host: SessionQueueHost) {
    this.#session = session;
    this.#host = host;
  }

  /** True while the client's own request to open a session is in flight. */
  get isOpening(): boolean {
    return this.#opening !== null;
  }

  /** The reason that no session has been opened yet. */
  get lastReason(): string | null {
    const { link = null, lastReason = null } = this.#opening ?? {};
    return link === null ? lastReason : `${link.address} has not opened a session yet`;
  }

  /** Returns true if the operation is queued because too many writes are in flight. */
  isHeldUp(operation: Operation): boolean {
    return this.#waiting.has(operation) && this.#session.isOpen;
  }

  add(operation: Operation): void {
    this.#waiting.add(operation);
    if (!this.#session.isOpen) operation.trace?.onSessionWait();
    if (this.#waiting.size === 1 || !this.#session.isOpen) this.#goOn();
  }

  /** Records that an operation has succeeded or failed. */
  settled(operation: Operation): void {
    this.#waiting.delete(operation);
    const { session, isSessionOwn, unknown } = operation;
    if (session === null || !isSessionOwn) return;
    this.#session.settled(session, { isInDoubt: unknown });
    if (this.#waiting.size > 0) this.#goOn();
  }

  /**
   * Handles the eviction of the operation's session. Returns true if the operation continues in a new session, or
   * false if an earlier attempt may have been applied.
   */
  forgotten(operation: Operation): boolean {
    const { session, unknown } = operation;
    if (session !== null) this.#session.leave?.(session.id);
    operation.session = null;
    if (!unknown) this.#waiting.add(operation);
    this.#goOn();
    return !unknown;
  }

  #goOn(): void {
    for (const next of this.#waiting) {
      const write = this.#session.next();
      if (write === null) break;
      this.#waiting.delete(next);
      next.joinClientSession(write);
      next.trace?.onSession();
      this.#host.dispatch(next);
    }
    if (this.#waiting.size === 0 || this.#session.isOpen || this.#opening !== null) return;
    this.#opening = this.#host.openSession(
      ({ reply }) => {
        this.#opening = null;
        this.#session.opened?.(String(reply.fields.session));
        this.#goOn();
      },
      ({ code, message }) => {
        this.#opening = null;
        // After these two, the next try may succeed, and the writes wait until their own deadlines. Other errors would come
        // again.
        if (code !== 'UNAVAILABLE' && code !== 'TIMEOUT') {
          for (const operation of this.#waiting) this.#host.fail(operation, code, message);
        }
        this.#goOn();
      },
    );
  }
}
