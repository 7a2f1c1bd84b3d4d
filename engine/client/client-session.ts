// Numbers the writes of a client's session, so that a write that is sent again is applied only once. Several writes may be
// under way at a time. The nodes keep the reply to each until a later write says, by `pending_from`, that it has arrived.
//
// When the outcome of a write stays unknown, the client goes on in a new session. The old one is left as it is, so that the
// caller can repeat the write in it for as long as the cluster remembers it.
import { SESSION_REPLIES_MAX } from '../protocol/operations/session-name.ts';
import type { WriteSession } from './client-error.ts';

/** The identity of a write. The client has received the replies to all writes with a `seq` below `pendingFrom`. */
export interface NextWrite extends WriteSession {
  pendingFrom?: number;
}

/** Assigns an identity to each write of a client. */
export interface WriteNumbering {
  /** False until a session has been opened. */
  readonly isOpen: boolean;
  /** Returns null while the next write must wait. */
  next(): NextWrite | null;
  settled(write: WriteSession, how: { isInDoubt: boolean }): void;
  opened?(id: string): void;
  leave?(id: string): void;
}

export class ClientSession implements WriteNumbering {
  readonly #writesMax: number;
  #id: string | null = null;
  #nextSeq = 1;
  readonly #pending = new Set<number>();
  /** The lowest pending `seq`, or lower. */
  #pendingFrom = 1;

  constructor({ writesMax }: { writesMax: number }) {
    this.#writesMax = writesMax;
  }

  get isOpen(): boolean {
    return this.#id !== null;
  }

  opened(id: string): void {
    this.#id = id;
    this.#nextSeq = 1;
    this.#pendingFrom = 1;
    this.#pending.clear();
  }

  /** Returns the identity of the next write, or null if no session is open or too many writes are in flight. */
  next(): NextWrite | null {
    if (this.#id === null || this.#pending.size >= this.#writesMax) return null;
    while (this.#pendingFrom < this.#nextSeq && !this.#pending.has(this.#pendingFrom)) this.#pendingFrom++;
    // The nodes keep only so many replies of a session. One more write, and they would forget the oldest that is pending.
    if (this.#nextSeq - this.#pendingFrom >= SESSION_REPLIES_MAX) return null;
    const seq = this.#nextSeq++;
    this.#pending.add(seq);
    return { id: this.#id, seq, pendingFrom: this.#pendingFrom };
  }

  /** Records that a write has completed. `isInDoubt` is true if its outcome is unknown. */
  settled({ id, seq }: WriteSession, { isInDoubt }: { isInDoubt: boolean }): void {
    if (isInDoubt) this.leave(id);
    else if (id === this.#id) this.#pending.delete(seq);
  }

  /** Abandons the session, so that the next write opens a new one. */
  leave(id: string): void {
    if (id === this.#id) this.#id = null;
  }
}
